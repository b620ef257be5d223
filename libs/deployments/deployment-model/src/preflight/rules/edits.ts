import type { Comparison, Finding } from '../comparison.ts';

/** Somebody has deleted or edited an object with another tool, and the change undoes that. */
export function findUndoneEdits({ undoneEdits }: Comparison): Finding[] {
  return undoneEdits.flatMap(({ kind, name, edit }) => {
    const subject = { code: 'edit-undone', field: `${kind}/${name}` } as const;
    if (edit !== null) return { ...subject, message: `${edit}. This change undoes that.` };
    // `findLostClaims` reports these, with their risk.
    if (kind === 'PersistentVolumeClaim') return [];
    const deleted = kind === 'HTTPRoute' ? 'HTTPRoute or Ingress' : kind;
    const message = `The ${deleted} ${name} was deleted outside of Windlass. This change creates it again.`;
    return { ...subject, message };
  });
}
