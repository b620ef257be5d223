/** `promote`: deploys the image that runs in one namespace or context to another. */

import { bodyOf } from '@windlass/api-client';
import { formatIdentifier, routeRoles, shortName } from '@windlass/team-model';
import { parseNamespace } from '../../config.ts';
import { Failure, orNull, toFailure } from '../../failure.ts';
import { type Session, withSession } from '../../session.ts';
import { commandLine } from '../../text/next-steps.ts';
import { defined, fetchRequest, inNamespace, notFound, resolveName, withId } from '../names.ts';
import { checkDeploy, deploy } from './deployments.ts';
import { findRevision } from './find-revision.ts';
import type { SoakOptions } from './soak.ts';

export type PromoteOptions = SoakOptions & {
  readonly from?: string;
  readonly fromContext?: string;
  readonly to?: string;
};

export type Source = { readonly url: string; readonly name: string; readonly image: string };

/** Unlike a default namespace, --from can't be overridden by the name. */
function select(session: Session, namespace: string | undefined): Session {
  if (namespace === undefined) return session;
  return { ...inNamespace(session, parseNamespace(namespace)), hasNamespaceOption: true };
}

export function findSource(
  session: Session,
  text: string,
  options: PromoteOptions,
): Promise<Source> {
  const { from, fromContext: context } = options;
  if (session.preview !== null) return findSourceForPreview(session, text, options);
  if (context === undefined && options.to === undefined && session.namespace === null)
    throw new Failure('usage', 'The target is missing. Add --to NAMESPACE.');
  if (context === undefined) return readSource(select(session, from), text);
  const namespace = session.hasNamespaceOption ? (session.namespace ?? undefined) : undefined;
  return withSession(session.io, { context, ...defined({ namespace }) }, (source) =>
    readSource(select(source, from), text),
  ).catch((error: unknown) => {
    throw toFailure(error, null).at(`context ${context}`);
  });
}

/** The preview is the target. Its own session can't read another namespace. */
function findSourceForPreview(
  { io, endpoint }: Session,
  text: string,
  { from, fromContext, to }: PromoteOptions,
): Promise<Source> {
  if (from === undefined || to !== undefined)
    throw new Failure('usage', '--preview is the target. Use it with --from, and without --to.');
  const context = fromContext ?? endpoint.context ?? undefined;
  return withSession(io, defined({ context, namespace: from }), (source) =>
    readSource(source, text),
  );
}

/** During or after a failed rollout, the newest image is not the one that serves requests. */
async function readSource(session: Session, text: string): Promise<Source> {
  const { api, endpoint } = session;
  const name = await resolveName(session, 'deployment', text, 'reader');
  const request = await fetchRequest(session, name);
  if (request === null) throw notFound('deployment', text, session.namespace);
  const live = await orNull(bodyOf(api.GET('/api/v1/deployments/{id}', withId(name))));
  const isCurrent = live !== null && live.revision >= request.revision;
  // Minor drift, such as a suspended job, says nothing about the image.
  const [drift] = live?.drift ?? [];
  const hasMinorDrift =
    drift?.isCritical === false && drift.reason === live?.healthReason && live.replicas > 0;
  if (isCurrent && (live.health === 'Healthy' || hasMinorDrift))
    return { url: endpoint.url, name, image: live.image };
  if (isCurrent && live.health === 'Progressing' && live.readyReplicas > 0) {
    // An autoscaler may only be adding pods to a revision that has worked.
    const last = await findRevision(
      api,
      name,
      ({ healthy, operation }) => healthy || operation !== 'SCALE',
    );
    if (last?.healthy && [live.image, live.image.split('@')[0]].includes(last.spec.image))
      return { url: endpoint.url, name, image: live.image };
  }
  const state = isCurrent
    ? `its health is ${live.health}`
    : `revision ${request.revision} is not applied`;
  const notes = [`next: ${commandLine(endpoint, 'why', { kind: 'deployment', name })}`];
  throw new Failure('conflict', `Cannot promote ${formatIdentifier(name)}: ${state}.`, { notes });
}

/** Changes nothing. @throws Failure if the user's role in the target doesn't allow `promote` */
export function checkPromote(
  session: Session,
  text: string,
  { to }: PromoteOptions,
): Promise<void> {
  return checkDeploy(select(session, to), to === undefined ? text : shortName(text));
}

export async function promote(
  session: Session,
  text: string,
  source: Source,
  options: PromoteOptions,
): Promise<void> {
  const target = select(session, options.to);
  // With --to, a namespace in the name, as -o name prints it, is that of the source.
  const targetText = options.to === undefined ? text : shortName(source.name);
  const name = await resolveName(
    target,
    'deployment',
    targetText,
    routeRoles.updateDeploymentRequest,
  );
  if (name === source.name && target.endpoint.url === source.url) {
    const detail = `The source and the target are both ${formatIdentifier(name)}. Use --from and --to.`;
    throw new Failure('usage', detail);
  }
  // A new deployment would have the image, but none of its variables or ports.
  if ((await fetchRequest(target, name)) === null) {
    const detail = `Deployment ${formatIdentifier(name)} not found. Create it with \`windlass apply\` first.`;
    throw new Failure('not-found', detail);
  }
  target.out.note(`Promoting ${source.image} to ${formatIdentifier(name)}.`);
  await deploy(target, targetText, { ...options, image: source.image });
}
