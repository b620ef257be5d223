/** Decides which lines of a diagnosis its card shows, and which it folds. */
import type { Schemas } from '@windlass/api-client';

type Texts = Pick<Schemas['Diagnosis'], 'title' | 'summary' | 'causes' | 'advice'> &
  Partial<Record<'dependency' | 'dependants', { readonly text: string }>> & {
    readonly suspect?: { readonly text: string; readonly fields: readonly unknown[] };
  };

type IssueLines = {
  /** At most two lines about the cause, the more important one first. */
  readonly lead: readonly string[];
  /** Who is affected, and what to do. */
  readonly notes: readonly string[];
  readonly folded: readonly string[];
};

/** Each line is in exactly one list, unless it repeats the title. */
export function arrangeLines(diagnosis: Texts): IssueLines {
  const { title, summary, causes, advice, dependants } = diagnosis;
  const lines = [...new Set([summary, ...causes])].filter((line) => line !== '' && line !== title);
  const notes = lines.filter((line) => line === dependants?.text || line === advice);
  const others = lines.filter((line) => !notes.includes(line));
  const lead = chooseLead(diagnosis, others).filter((line) => others.includes(line));
  return { lead, notes, folded: others.filter((line) => !lead.includes(line)) };
}

function chooseLead({ summary, suspect, dependency }: Texts, lines: readonly string[]): string[] {
  if (dependency) return [dependency.text];
  if (suspect === undefined) return lines.slice(0, 2);
  // The changed fields say more than Kubernetes' own reason.
  return suspect.fields.length > 0 ? [suspect.text, summary] : [summary, suspect.text];
}
