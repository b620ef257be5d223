/** Sets the image of the main container, and of the other containers that have the same image. */

import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatIdentifier } from '@windlass/team-model';
import { Failure, orNull } from '../../failure.ts';
import type { Session } from '../../session.ts';
import { commandLine } from '../../text/next-steps.ts';
import { withId } from '../names.ts';
import type { Change } from './rollout.ts';

type Request = Schemas['DeploymentRequest'];
type Patch = Pick<Request['spec'], 'image' | 'initContainers' | 'containers'>;

const lists = ['initContainers', 'containers'] as const;
const nouns = { initContainers: 'init container', containers: 'sidecar' };
const POD = 'spec.template.spec';

function findSameImage(spec: Patch) {
  return lists.flatMap((list) =>
    (spec[list] ?? [])
      .filter(({ image }) => image === spec.image)
      .map(({ name }) => ({ list, name })),
  );
}

export async function patchImage(
  { api, out, risk: query }: Session,
  known: Request,
  body: { readonly image: string },
): Promise<Request | Schemas['DryRun']> {
  const path = '/api/v1/deployments/requests/{id}';
  if (findSameImage(known.spec).length === 0) {
    return bodyOf(api.PATCH(path, { params: { path: { id: known.id }, query }, body }));
  }
  // A patch sets whole lists, so they must not change between the read and the write.
  const read = api.GET(path, withId(known.id));
  const { spec } = await bodyOf(read);
  const header = { 'If-Match': (await read).response.headers.get('etag') ?? '*' };
  const moved = findSameImage(spec);
  const patch: Patch = { ...body };
  for (const { list } of moved) {
    patch[list] = (spec[list] ?? []).map((each) =>
      each.image === spec.image ? { ...each, image: body.image } : each,
    );
  }
  const expected = moved.map(({ list, name }) => `${POD}.${list}[name=${name}].image`);
  await rejectLostEdits(api, known, patch, expected);
  const params = { path: { id: known.id }, header, query };
  const response = await bodyOf(api.PATCH(path, { params, body: patch }));
  for (const { list, name } of moved) {
    out.note(`Also updating ${nouns[list]} ${name} to ${body.image}.`);
  }
  return response;
}

/** If nothing has changed, the user may have pushed a new image with the same tag. */
export function suggestRestart({ out, endpoint }: Session, changes: readonly Change[]): void {
  if (changes.some(({ changed }) => changed)) return;
  const commands = changes
    .filter(({ request }) => !request.spec.image.includes('@'))
    .map(({ request: { identifier: name, namespace } }) =>
      commandLine({ ...endpoint, namespace }, 'restart', { name }),
    );
  if (commands.length === 0) return;
  out.note(
    `If you pushed the same tag again, run \`${commands.join('`, `')}\`. That needs imagePullPolicy: Always, which is the default in a team's namespace.`,
  );
}

/** @throws Failure if the lists in the patch would undo changes made with kubectl */
async function rejectLostEdits(
  api: Session['api'],
  { id, identifier }: Request,
  body: Patch,
  expected: readonly string[],
): Promise<void> {
  // The main container is in `containers` too, so compare names and not whole lists.
  const items = lists.flatMap((list) =>
    (body[list] ?? []).map(({ name }) => `${POD}.${list}[name=${name}]`),
  );
  const isInPatch = (path: string) => items.some((item) => path.startsWith(item));
  const live = await orNull(bodyOf(api.GET('/api/v1/deployments/{id}', withId(identifier))));
  const edited = live?.outsideChanges.flatMap(({ fields }) => fields) ?? [];
  if (!edited.some((field) => field.startsWith(POD))) return;
  const params = { path: { id }, query: { dryRun: 'server' } } as const;
  const dryRun = await bodyOf(api.PATCH('/api/v1/deployments/requests/{id}', { params, body }));
  const lost = ('diff' in dryRun ? dryRun.diff : [])
    .map(({ path }) => path)
    .filter((path) => isInPatch(path) && !expected.includes(path));
  if (lost.length === 0) return;
  const text = `Updating the other containers of ${formatIdentifier(identifier)} would undo changes made with kubectl.`;
  const advice = 'Add these changes and the new image to its YAML file, then run `windlass apply`.';
  throw new Failure('conflict', text, { notes: [...lost, advice] });
}
