/** The lines to write instead of what users know from Compose and Heroku. */
import { isObject } from '@windlass/base';
import { Document, isMap, visit } from 'yaml';

type Fields = Readonly<Record<string, unknown>>;
/** Matches `FIELD=JSON`. The result is the right fields, or the reason to remove the field. */
type Rule = readonly [RegExp, string | ((value: unknown, body: Fields) => Fields)];

const rules: readonly Rule[] = [
  [/^(port=|expose=|ports=(?!\[(\]|.*"containerPort"))|service=(?!.*\[\{))/, toService],
  [/^(environment=|env=(?!\[(\]|.*"name":)))/, toEnv],
  [/^env_file=/, () => ({ envFrom: [{ secretRef: { name: 'your-secret' } }] })],
  [/^(entrypoint=|command=")/, toCommand],
  [/^args="/, (value) => ({ args: toWords(value) })],
  [/^release=["[]/, (value) => ({ release: { command: toWords(value) } })],
  [/^volumes=\[?"/, toVolumes],
  [/^(mem_limit=|memory=|cpus?=|resources=(\{"(cpu|mem)|.*"memory":"\d+([mg]|.[bB])"))/, toLimits],
  [/^health_?check=/i, toProbe],
  [/^((domains?|host)=|ingress=")/, toIngress],
  [/^(scale|instances)=/, (replicas) => ({ replicas })],
  [/^working_dir=/, (workingDir) => ({ workingDir })],
  [/^deploy=/, 'replicas and resources are fields of the deployment itself'],
  [/^build=/, 'build and push the image first, and put its name into image'],
  [
    /^depends_on=/,
    (value) => ({ dependsOn: isObject(value) ? Object.keys(value) : [value].flat() }),
  ],
  [/^restart=/, 'containers are always restarted'],
  [/^(networks|links|container_name)=/, 'a deployment with a service is reachable by its name'],
];

const toText = (value: unknown) => (typeof value === 'string' ? value : JSON.stringify(value));
const toFields = (value: unknown): Fields => (isObject(value) ? value : {});

function toWords(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  return /[^\w =:,./@-]|^\w+=/.test(value) ? ['sh', '-c', value] : value.trim().split(/ +/);
}

function toCommand(_value: unknown, { entrypoint, command }: Fields) {
  // Options alone are meant for the entrypoint of the image.
  if (!entrypoint && !toText(command ?? '').startsWith('-')) return { command: toWords(command) };
  return { command: toWords(entrypoint), args: toWords(command) };
}

/** In `8080:80`, other containers connect to 80. */
function toService(value: unknown) {
  const ports = [value].flat().map((each) => {
    const text = toText(toFields(each)['target'] ?? each ?? '');
    const port = Number(/(\d+)\D*$/.exec(text)?.[1] ?? 8080);
    return { port, ...(text.endsWith('/udp') && { protocol: 'UDP' }) };
  });
  const named = ports.map((each) => ({ name: `port-${each.port}`, ...each }));
  return { service: { ports: ports.length > 1 ? named : ports } };
}

const toPairs = (it: unknown) => (isObject(it) ? Object.entries(it) : [toText(it).split(/=(.*)/s)]);

function toEnv(given: unknown) {
  const pairs = [given].flat().flatMap<readonly unknown[]>(toPairs);
  return { env: pairs.map(([name, value]) => toVariable(toText(name), toText(value ?? ''))) };
}

/** Keeps passwords out of the spec, and out of a pipeline's log. */
function toVariable(name: string, value: string) {
  const [, database] =
    /^(?:postgres|mysql|redis)\w*:\/\/(?:.*@)?([\w-]+)(?:[:/][^@]*)?$/.exec(value) ?? [];
  if (database) return { name, database: { name: database, key: 'url' } };
  const isSecret = /PASS|SECRET|TOKEN|KEY$/i.test(name) || /:\/\/.*@/.test(value);
  return isSecret ? { name, secretKeyRef: { name: 'your-secret', key: name } } : { name, value };
}

function toVolumes(value: unknown, body: Fields) {
  const mounts = [value].flat().map((each) => toText(each).split(':'));
  const local = mounts.filter(([from = '']) => /^\..*\.\w+$/.test(from));
  const files = local.length > 0 && { files: local.map(([from, path]) => ({ path, from })) };
  const stored = mounts.filter((each) => !local.includes(each));
  if (stored.length === 0) return { ...files };
  const volumes = stored.map(([source = '', mountPath = source]) => {
    const name = (source.toLowerCase().match(/[a-z\d]+/g) ?? ['data']).join('-');
    return { name, mountPath, persistentVolumeClaim: { claimName: name } };
  });
  const volumeClaims = volumes.map(({ name }) => ({ name, size: '1Gi' }));
  // Docker gives a new volume the owner of the image's folder. In Kubernetes, it belongs to root.
  const securityContext = { fsGroup: 1000, ...toFields(body['securityContext']) };
  return { ...files, strategy: { type: 'Recreate' }, securityContext, volumeClaims, volumes };
}

function toLimits(_value: unknown, body: Fields) {
  const { requests, limits, ...flat } = toFields(body['resources']);
  const { mem_limit, cpus, memory = mem_limit, cpu = cpus } = { ...body, ...flat };
  const text = toText({ requests, limits: { memory, cpu, ...toFields(limits) } });
  const unit = /(?<="memory":"[\d.]+)[mg]b?(?=")/gi;
  return { resources: JSON.parse(text.replace(unit, (it) => `${it[0]?.toUpperCase()}i`)) };
}

function toProbe(value: unknown, body: Fields) {
  const { test, path = value } = toFields(value);
  const [kind, ...words] = [test].flat();
  const command = kind === 'CMD' ? words : ['sh', '-c', words[0] ?? kind];
  const port = toService(body['port'] ?? body['ports'] ?? body['service']).service.ports[0]?.port;
  const httpGet = { path: /^\/\S*/.exec(toText(path))?.[0] ?? '/', port };
  return { readinessProbe: test && kind !== 'NONE' ? { exec: { command } } : { httpGet } };
}

function toIngress(value: unknown) {
  const [host, ...aliases] = [value].flat();
  return { ingress: { host, ...(aliases.length > 0 && { aliases }) } };
}

/** One line for each field, or for each object in a list. */
function formatLines(fields: Fields): string[] {
  const document = new Document(fields);
  visit(document, {
    Collection: (_key, node, { length: depth }) => {
      node.flow = depth > 1 && !isMap(node.items[0]);
    },
  });
  return document.toString({ lineWidth: 0 }).trimEnd().replaceAll(/^/gm, '  ').split('\n');
}

/** For a deployment that the API has rejected. */
export function suggestFields(body: Fields): string[] {
  return rules.flatMap(([pattern, fix]) => {
    const isWrong = (key: string) => pattern.test(`${key}=${JSON.stringify(body[key])}`);
    const keys = Object.keys(body).filter(isWrong);
    if (keys[0] === undefined) return [];
    if (typeof fix === 'string') return `Remove ${keys.join(' and ')}: ${fix}.`;
    return [`Instead of ${keys.join(' and ')}, write:`, ...formatLines(fix(body[keys[0]], body))];
  });
}

/** For a document without a kind, such as a whole Compose file or a manifest of Kubernetes. */
export function suggestDocuments(value: unknown): string[] {
  const { services, name = 'web', image = 'nginx:1.27' } = toFields(value);
  const all = isObject(services) ? Object.entries(services) : [[toText(name), { image }] as const];
  const lines = all.flatMap(([key, each]) => {
    const [id, { image: own = 'your-image:1' }] = [key.replaceAll('_', '-'), toFields(each)];
    const engine = /^(postgres|mysql|redis)(:|$)/.exec(toText(own))?.[1];
    const fields = engine ? { database: id, engine } : { deployment: id, image: own };
    return ['  ---', ...formatLines(fields)];
  });
  return [
    "Start with these lines, and put each container's other fields next to its image:",
    ...lines.slice(1),
  ];
}
