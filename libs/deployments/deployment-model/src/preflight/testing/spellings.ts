/** Other ways to write a spec, none of which changes its effect. */
import type { EnvironmentVariable } from '../../pod/index.ts';
import type { Fields } from './judge.ts';

type Spelling = (fields: Fields) => Fields;

/** A variable as the API fills it in, on CloudNativePG. @param resource such as `orders-aaaaa` */
export function toHostVariable(resource: string, name = 'DB'): EnvironmentVariable {
  const database = { name: resource.replace(/-.*/, ''), key: 'host' } as const;
  return { name, database, value: `${resource}-rw.default.svc` };
}

export const spellings: Readonly<Record<string, Spelling>> = {
  'defaults written out': (fields) => ({
    strategy: { type: 'RollingUpdate', maxSurge: '25%', maxUnavailable: '25%' },
    ...fields,
    ports: (fields.ports ?? []).map((port) => ({ protocol: 'TCP', ...port })),
    ...change(fields, 'service', ({ ports }) => ({
      ports: ports.map((each) => ({ protocol: 'TCP' as const, targetPort: each.port, ...each })),
    })),
    ...change(fields, 'ingress', (ingress) => ({ path: '/', aliases: [], ...ingress })),
    ...change(fields, 'volumeClaims', (claims) =>
      claims.map((claim) => ({ accessMode: 'ReadWriteOnce' as const, ...claim })),
    ),
  }),
  'named ports': (fields) => {
    const toName = (port: number | string) =>
      fields.ports?.some(({ containerPort }) => containerPort === port) ? `p${port}` : port;
    return {
      ...fields,
      ...change(fields, 'ports', (ports) =>
        ports.map((port) => ({ ...port, name: `p${port.containerPort}` })),
      ),
      ...change(fields, 'service', ({ ports }) => ({
        ports: ports.map((each) => ({ ...each, targetPort: toName(each.targetPort ?? each.port) })),
      })),
    };
  },
  'another kind of probe': ({ readinessProbe, ...fields }) => ({
    ...fields,
    ...(readinessProbe?.tcpSocket && { livenessProbe: { httpGet: readinessProbe.tcpSocket } }),
  }),
  'reversed lists': (fields) => ({
    ...fields,
    ...change(fields, 'ports', (ports) => ports.toReversed()),
    ...change(fields, 'env', (env) => (env.some(hasReference) ? env : env.toReversed())),
    ...change(fields, 'ingress', (ingress) => {
      const [host = '', ...aliases] = [ingress.host, ...(ingress.aliases ?? [])].toReversed();
      return { ...ingress, host, aliases };
    }),
  }),
  'final slashes': (fields) => ({
    ...fields,
    ...change(fields, 'ingress', (ingress) => ({ ...ingress, path: `${ingress.path ?? ''}/` })),
    ...change(fields, 'volumes', (volumes) =>
      volumes.map((each) => (each.mountPath ? { ...each, mountPath: `${each.mountPath}/` } : each)),
    ),
  }),
  'renamed volumes with volumeMounts': ({ volumes, ...fields }) =>
    volumes === undefined
      ? fields
      : {
          ...fields,
          volumes: volumes.map(({ mountPath: _path, subPath: _folder, ...each }) => ({
            ...each,
            name: `${each.name}-2`,
          })),
          volumeMounts: volumes.flatMap(({ name, mountPath, subPath = '' }) =>
            mountPath ? { name: `${name}-2`, mountPath, subPath } : [],
          ),
        },
  'containers as native sidecars': ({ containers, ...fields }) =>
    containers === undefined
      ? fields
      : {
          ...fields,
          initContainers: containers.map((each) => ({ ...each, restartPolicy: 'Always' })),
        },
  valueFrom: changeVariables(({ secretKeyRef, ...variable }) =>
    secretKeyRef ? { ...variable, valueFrom: { secretKeyRef } } : variable,
  ),
  'qualified database names': changeVariables(({ database, ...variable }) =>
    database
      ? { ...variable, database: { ...database, name: `${database.name}.default` } }
      : variable,
  ),
  'the key url': changeVariables((variable) => {
    const { name, database, value = '' } = variable;
    if (database === undefined) return variable;
    const secretKeyRef = { name: value.replace(/-rw\..*/, '-app'), key: 'uri' };
    return { name, database: { ...database, key: 'url' }, secretKeyRef };
  }),
};

function hasReference({ value = '' }: EnvironmentVariable): boolean {
  return value.includes('$(');
}

function changeVariables(
  respell: (variable: EnvironmentVariable) => EnvironmentVariable,
): Spelling {
  return (fields) => ({ ...fields, ...change(fields, 'env', (env) => env.map(respell)) });
}

/** Empty if the spec doesn't have the field. */
function change<Name extends keyof Fields>(
  fields: Fields,
  name: Name,
  respell: (value: NonNullable<Fields[Name]>) => Fields[Name],
): Fields {
  const value = fields[name];
  return value ? { [name]: respell(value) } : {};
}
