/** Ports of the container and of the Service in front of it. */
import type { SpecProblem } from '@windlass/base';
import { duplicateProblems } from '../spec-problem.ts';
import type { DeploymentSpec } from '../types.ts';

const portNameLengthMax = 15;

export function portProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  const ports = spec.ports ?? [];
  const names = ports.map(({ name }) => name);
  const numbers = ports.map((port) => `${port.containerPort}/${port.protocol ?? 'TCP'}`);
  return [
    ...ports.flatMap((port, index) => {
      if (port.name === undefined || isPortName(port.name)) return [];
      return [{ field: `ports[${index}].name`, ...portNameRule }];
    }),
    ...duplicateProblems('name', names, (index) => `ports[${index}].name`),
    ...duplicateProblems('port', numbers, (index) => `ports[${index}].containerPort`),
    ...serviceProblems(spec),
  ];
}

export function portNames(
  ...containers: readonly Pick<DeploymentSpec, 'ports'>[]
): ReadonlySet<string> {
  return new Set(containers.flatMap(({ ports = [] }) => ports.flatMap((port) => port.name ?? [])));
}

function serviceProblems(spec: DeploymentSpec): readonly SpecProblem[] {
  const ports = spec.service?.ports ?? [];
  const names = ports.map(({ name }) => name);
  const numbers = ports.map((port) => `${port.port}/${port.protocol ?? 'TCP'}`);
  const known = portNames(spec, ...(spec.containers ?? []), ...(spec.initContainers ?? []));
  return [
    ...ports.flatMap((port, index) => {
      const field = `service.ports[${index}]`;
      const problems: SpecProblem[] = [];
      if (port.name === undefined && ports.length > 1) {
        problems.push({
          field: `${field}.name`,
          message: 'must be set if there are several ports',
        });
      }
      if (typeof port.targetPort === 'string' && !known.has(port.targetPort)) {
        const message = `must be a port number or the name of one of the ports, not ${port.targetPort}`;
        problems.push({ field: `${field}.targetPort`, message });
      }
      return problems;
    }),
    ...duplicateProblems('name', names, (index) => `service.ports[${index}].name`),
    ...duplicateProblems('port', numbers, (index) => `service.ports[${index}].port`),
  ];
}

const portNameRule = {
  message: `must be 1 to ${portNameLengthMax} lower-case letters, digits and single hyphens, with at least one letter`,
  limit: portNameLengthMax,
} as const;

/** RFC 6335, section 5.1, but only lower case, as Kubernetes requires. */
function isPortName(name: string): boolean {
  return (
    name.length <= portNameLengthMax &&
    /^[a-z0-9]+(?:-[a-z0-9]+)*$/.test(name) &&
    /[a-z]/.test(name)
  );
}
