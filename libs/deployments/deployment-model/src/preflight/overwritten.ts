/** The edits of others that a change undoes: its repairs, and the list items that it drops. */
import { formatNames } from '@windlass/base';
import type { Deployment, KubeObject } from '@windlass/kube-model';
import { findDrift, listEditedFields } from '../changes/drift.ts';
import { listDependents } from '../changes/plan-dependents.ts';
import { find } from '../policy/paths.ts';
import { applyMergePatch } from '../spec/index.ts';
import type { Finding, Proposal } from './types.ts';

export function findOverwritten({ change, state, calls }: Proposal, next: Deployment): Finding[] {
  if (change.applied === null) return [];
  const { deployment } = state;
  const before = { ...change, spec: change.applied.spec };
  const [drift, dependents] = [findDrift(before, state), listDependents(before, state, deployment)];
  return calls.flatMap((call) => {
    const { kind, name } = call;
    const field = `${kind}/${name}`;
    const report = (text: string) => [{ field, message: `The ${kind} ${name} ${text}.` }];
    const found = drift.find((each) => each.kind === kind && each.name === name);
    // data.ts reports volume claims.
    if (
      call.verb === 'create' &&
      (found || kind === 'Deployment') &&
      kind !== 'PersistentVolumeClaim'
    )
      return report('was deleted outside of Windlass. This change creates it again');
    if (call.verb !== 'patch') return [];
    const { live = deployment, desired = null } =
      dependents.find((each) => each.row.kind === kind && each.name === name) ?? {};
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a call keeps the shape
    const patched = applyMergePatch(live, call.patch) as KubeObject;
    const after = { deployment: next, dependents: { [kind]: [patched] } };
    if (found && !findDrift(change, after).some(({ message }) => message === found.message))
      return [{ field, message: `${found.message}. This change undoes that.` }];
    const [present, expected] =
      kind === 'Deployment' && deployment
        ? [listEditedFields(before, deployment), listEditedFields(change, next)]
        : [listItems(live), [desired, patched].flatMap(listItems)];
    const undone = new Set(present.filter((each) => !expected.includes(each)));
    if (undone.size === 0) return [];
    return report(
      `was changed outside of Windlass: ${formatNames([...undone])}. This change undoes that`,
    );
  });
}

/** A patch replaces these lists of a Service or an Ingress as a whole. */
function listItems(value: KubeObject | null): readonly string[] {
  const paths = ['spec.ports|rules.*.port|host', 'spec.rules.*.http.paths.*.path'];
  const found = paths.flatMap((each) => find({ path: [], value }, each));
  return found.map((each) => `${each.path.at(-1)} ${String(each.value)}`);
}
