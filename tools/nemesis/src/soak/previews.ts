/** Pipelines. Each opens a preview with a new name, deploys into it, and closes it or lets it expire. */
import { pause } from '@windlass/base';
import { type Clients, createClients } from './clients.ts';
import { type Api, isRolledOut, logIn } from './login.ts';
import { groups, pool, previewLifetimeMs } from './team.ts';

type Preview = {
  readonly id: string;
  readonly name: string;
  readonly namespace: string;
  readonly host: string;
  readonly state: string;
};

type Pipeline = { readonly api: Api; readonly name: string; readonly signal: AbortSignal };

/** About four previews in a round. */
const pace = { clientsCount: 2, intervalMs: 20_000 };
/** Of this many previews, the first expires. A later one might not have the time in its round. */
const expiryPeriod = 4;
const pollMs = 1_000;
/** Enough to open a preview on a busy machine, and to see it expire. */
const pipelineMsMax = 2 * previewLifetimeMs;
/** Whatever is left after this time is cleared after the next rounds. */
const cleanUpMs = 30_000;

export function createPreviews(api: Api, runId: string): Clients {
  /** The previews that may still have a namespace. */
  const names = new Set<string>();

  const attempt = async (number: number, stopping: AbortSignal) => {
    const signal = AbortSignal.any([stopping, AbortSignal.timeout(pipelineMsMax)]);
    const pipeline = { api, name: `pr-${runId}-${number}`, signal };
    names.add(pipeline.name);
    const preview = await open(pipeline);
    const isDeployed = preview !== null && (await deploy(pipeline, preview));
    const letsExpire = isDeployed && number % expiryPeriod === 1;
    const hasEnded = letsExpire ? await waitForExpiry(pipeline) : await close(pipeline);
    return isDeployed && hasEnded;
  };
  const remove = async (name: string) => {
    const pipeline = { api, name, signal: AbortSignal.timeout(cleanUpMs) };
    const isRemoved = async () => (await close(pipeline)) && (await readState(pipeline)) === 'gone';
    if (await poll(pipeline, isRemoved)) names.delete(name);
  };
  const clear = async () => void (await Promise.all([...names].map(remove)));
  return createClients({ name: 'previews', ...pace, attempt, clear });
}

async function open(pipeline: Pipeline): Promise<Preview | null> {
  let preview: Preview | null = null;
  await poll(pipeline, async () => {
    const { status, text } = await send(pipeline, 'PUT', `previews/${pool}/${pipeline.name}`);
    if (status === 200 && text !== null) preview = JSON.parse(text);
    return preview !== null;
  });
  return preview;
}

async function deploy({ api, name, signal }: Pipeline, preview: Preview): Promise<boolean> {
  const { id, namespace, host } = preview;
  const login = await logIn(api, { name, groups, previewId: id }, signal);
  const spec = { image: 'nginx:1.27', service: { ports: [{ port: 80 }] }, ingress: { host } };
  return isRolledOut(await login.send('PUT', `deployments/web.${namespace}?wait=rollout`, spec));
}

async function close(pipeline: Pipeline): Promise<boolean> {
  const { ok } = await send(pipeline, 'DELETE', `previews/${pool}/${pipeline.name}`);
  return ok;
}

function waitForExpiry(pipeline: Pipeline): Promise<boolean> {
  return poll(pipeline, async () => ['closing', 'gone'].includes(await readState(pipeline)));
}

/** Also `gone` if no namespace is lent to it, or `unknown` if the request fails. */
async function readState(pipeline: Pipeline): Promise<string> {
  const { ok, text } = await send(pipeline, 'GET', 'previews');
  if (!ok || text === null) return 'unknown';
  const previews: readonly Preview[] = JSON.parse(text).items;
  return previews.find(({ name }) => name === pipeline.name)?.state ?? 'gone';
}

/** Logs in for each request, because a preview outlasts a token. */
async function send({ api, name, signal }: Pipeline, method: string, path: string) {
  const login = await logIn(api, { name, groups }, signal);
  return login.send(method, path);
}

/** False if the pipeline's signal aborts first. */
async function poll({ signal }: Pipeline, isDone: () => Promise<boolean>): Promise<boolean> {
  while (!signal.aborted) {
    if (await isDone()) return true;
    await pause(pollMs, signal);
  }
  return false;
}
