/** The tour of roles: each member of the example team `shop` does what their role allows. */
import { type ApiClient, ApiProblem } from '@windlass/api-client';
import { shopTeam, toMemberAnnotations } from '../components/example-teams.ts';
import { createTourApi, TourFailure } from './api.ts';
import { removeRequest, type TourContext, tourImage, until, untilSuccess } from './steps.ts';

const identifier = 'tour-roles';
const params = { path: { id: identifier } };
const namespace = shopTeam.name;
const [reader] = shopTeam.members.reader;
const [responder] = shopTeam.members.responder;
const [deployer] = shopTeam.members.deployer;
const [owner] = shopTeam.members.owner;

/** False if the user has changed the team's members, or removed the team. */
export async function hasExampleMembers({ cluster }: TourContext): Promise<boolean> {
  const text = await cluster.run('get', 'namespace', namespace, '--ignore-not-found', '-o', 'json');
  if (text === '') return false;
  const { labels = {}, annotations = {} } = JSON.parse(text).metadata;
  const expected = Object.entries(toMemberAnnotations(shopTeam));
  const isTeam = 'windlass.dev/team' in labels;
  return isTeam && expected.every(([key, value]) => annotations[key] === value);
}

/** The API must accept any user's name. A deployment that an earlier tour has left is reused. */
export async function tourRoles(
  context: TourContext,
  apiUrl: string,
  show: (step: Promise<string>) => Promise<void>,
): Promise<void> {
  const actAs = (userId: string) => {
    return { ...context, namespace, api: createTourApi(apiUrl, { userId }) };
  };
  const deployed = deploy(actAs(deployer));
  await show(deployed.then(() => `${deployer}, a deployer, created ${identifier} in ${namespace}`));
  const id = await deployed;
  await show(expectDenial(`${reader} can't restart it`, restart(actAs(reader).api)));
  const { api } = actAs(responder);
  await show(restart(api).then(() => `${responder}, a responder, restarted it`));
  const deletion = api.DELETE('/api/v1/deployments/{id}', { params });
  await show(expectDenial(`${responder} can't delete it`, deletion));
  const removed = removeRequest(actAs(owner), id, identifier);
  await show(removed.then(() => `${owner}, an owner, deleted it`));
}

/** Returns the ID of the request, once it is applied. */
async function deploy(context: TourContext): Promise<string> {
  const { api } = context;
  await until(context, `the API doesn't list ${deployer} as a member of ${namespace}`, async () => {
    const { namespaces } = await api.me();
    return namespaces.some(({ name, team }) => name === namespace && team !== null);
  });
  const { request } = await api.putDeployment(identifier, { image: tourImage, namespace });
  await untilSuccess(context, request.id);
  return request.id;
}

function restart(api: ApiClient): Promise<unknown> {
  return api.POST('/api/v1/deployments/{id}/restart', { params, body: {} });
}

/** Returns the statement, followed by the API's reason. */
async function expectDenial(statement: string, call: Promise<unknown>): Promise<string> {
  try {
    await call;
  } catch (error) {
    const isDenied = error instanceof ApiProblem && error.code === 'forbidden';
    if (isDenied) return `${statement}: "${error.detail}"`;
    throw error;
  }
  throw new TourFailure(`expected that ${statement}, but the API has allowed it`);
}
