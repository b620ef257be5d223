/** What is wrong, why, and what to do. The API provides the wording, and this file the layout. */
import type { Schemas } from '@windlass/api-client';
import { mayChange } from '../data/permissions.ts';
import { useReturnToRow } from '../data/scroll-restoration.ts';
import { useSteadyRows } from '../data/steady-rows.ts';
import { getPagePath, getStepTarget } from '../data/steps.ts';
import { DialogLink } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';
import { PageLink, Quiet, RunbookLink, State } from './text.tsx';

type Diagnosis = Schemas['Diagnosis'];

type ExplanationProps = {
  readonly diagnosis: Diagnosis;
  /** The action that leads to the page that is already open. */
  readonly here?: Schemas['NextStep']['action'] | undefined;
  /** Labels a warning, because the heading above it may show "healthy". */
  readonly warns?: boolean;
};

/** Older APIs send no title. */
function getTitle({ title, summary }: { title?: string; summary: string }): string {
  return title ?? summary;
}

export function Explanation({ diagnosis, here, warns }: ExplanationProps) {
  const { me } = useSession();
  const { summary, causes, stillWorks, next } = diagnosis;
  const title = getTitle(diagnosis);
  const details = [summary, ...causes, stillWorks].filter(
    (line) => line !== null && line !== title,
  );
  const steps = next.map((step) => {
    const { label, action } = step;
    const target = getStepTarget(diagnosis, step);
    if (target === null || action === here) return null;
    if (target.kind === 'page')
      return (
        <PageLink key={label} to={target.path}>
          {label}
        </PageLink>
      );
    if (target.kind === 'runbook') {
      return (
        <RunbookLink key={label} path={target.path}>
          {label}
        </RunbookLink>
      );
    }
    if (action !== 'compare' && !mayChange(me, diagnosis)) return null;
    return (
      <DialogLink key={label} dialog={target.dialog}>
        {label}
      </DialogLink>
    );
  });
  return (
    <div className="prose">
      <div>
        {warns && diagnosis.severity === 'warning' && <b data-tone="warning">Warning: </b>}
        {title}
      </div>
      {details.map((line) => (
        <div key={line} data-tone="quiet">
          {line}
        </div>
      ))}
      <div className="steps">{steps}</div>
    </div>
  );
}

export function Problems(props: Pick<ExplanationProps, 'here'> & { readonly of: Diagnosis[] }) {
  const { rows, listProps } = useSteadyRows(props.of, ({ kind, name }) => `${kind}/${name}`);
  const returnProps = useReturnToRow<HTMLUListElement>('Problems', rows);
  if (rows.length === 0) return null;
  return (
    <ul className="problems" aria-label="Problems" {...listProps} {...returnProps}>
      {rows.map(({ key, item, isGone }) => (
        <li key={key} className="problem" data-gone={isGone || undefined}>
          <b>
            <State of={item.severity} />
          </b>
          <div>
            <b>
              <PageLink to={props.here ? null : getPagePath(item)}>{item.name}</PageLink>
            </b>{' '}
            {['deployment', 'database', 'stream'].includes(item.kind) && <Quiet>{item.kind}</Quiet>}
          </div>
          <Explanation diagnosis={item} here={props.here} />
        </li>
      ))}
    </ul>
  );
}
