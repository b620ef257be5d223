/** Whether the pods keep their data: the same databases, and the same volume claims. */
import { shortName } from '@windlass/base';
import { toPod } from '../pod/index.ts';
import { listVariables, toDatabaseSource } from '../spec/database-variables.ts';
import type { DeploymentSpec } from '../spec/index.ts';
import { readRestored } from '../spec/operation-change.ts';
import type { Finding, Proposal, Surroundings } from './types.ts';

export function findDataChanges(
  { change, calls }: Proposal,
  { healthySpec }: Surroundings,
): Finding[] {
  const { spec, applied, patch } = change;
  if (applied === null) return [];
  const lost = (applied.spec.volumeClaims ?? []).flatMap(({ name, ...old }): Finding[] => {
    const field = `PersistentVolumeClaim/${name}`;
    const call = calls.find((each) => `${each.kind}/${each.name}` === field);
    if (call?.verb !== 'create' || call.after) return [];
    // These fields are immutable, so changing one asks for another claim.
    const next = spec.volumeClaims?.find((each) => each.name === name);
    const isAsked =
      next?.storageClassName !== old.storageClassName || next?.accessMode !== old.accessMode;
    const message = `The PersistentVolumeClaim ${name} was deleted, and this change creates an empty one.`;
    return [{ field, message, risk: isAsked ? undefined : 'data-loss' }];
  });
  const swaps = listSwaps(applied.spec, spec);
  if (!readRestored(patch)) return [...lost, ...swaps.filter(({ isNamed }) => !isNamed)];
  const risk = healthySpec && listSwaps(healthySpec, spec).length > 0 ? 'data-swap' : undefined;
  return [...lost, ...swaps.map((each): Finding => ({ ...each, risk }))];
}

/** A variable or a mount. `store` is the database or volume claim that it leads to, if any. */
type Link = { field: string; place: string; source: unknown; store: string | undefined };

function listLinks(spec: DeploymentSpec): readonly Link[] {
  const { containers, initContainers = [], volumes } = toPod(spec, '').spec;
  const mounts = [...containers, ...initContainers].flatMap((container) =>
    (container.volumeMounts ?? []).map(({ name, mountPath, subPath }) => {
      const claim = volumes?.find((each) => each.name === name)?.persistentVolumeClaim?.claimName;
      const source = claim && subPath ? `${claim}/${subPath}` : claim;
      const store = source && `the claim ${source}`;
      return { field: 'volumes', place: `${container.name} ${mountPath}`, source, store };
    }),
  );
  const variables = listVariables(spec).map(({ variable, container }) => ({
    field: 'env',
    place: `${container} ${variable.name}`,
    source: toDatabaseSource(variable),
    store: variable.database && `the database ${shortName(variable.database.name)}`,
  }));
  return [...mounts, ...variables.filter(({ source }) => source !== undefined)];
}

const isAbsent = ({ store, source }: Link, links: readonly Link[]) =>
  store && !links.some((each) => each.store === store || each.source === source);

/** A place leads to other data, or one store is given up for another under a different place. */
function listSwaps(from: DeploymentSpec, to: DeploymentSpec) {
  const [before, after] = [listLinks(from), listLinks(to)];
  const swaps = before.flatMap((old) => {
    const isSuccessor = (each: Link) => each.field === old.field && isAbsent(each, before);
    const next =
      after.find(({ place }) => place === old.place) ??
      (isAbsent(old, after) ? after.find(isSuccessor) : undefined);
    // Without its mount, the application writes to the container's own disk.
    const isSwap = next
      ? next.source !== old.source
      : old.field === 'volumes' && isAbsent(old, after);
    if (!isSwap || !(old.store ?? next?.store)) return [];
    const { store = 'other storage', source } = next ?? {};
    const target = store === old.store ? 'another one with that name' : store;
    const message = `This change switches from ${old.store ?? 'other storage'} to ${target}, which may lack the current data.`;
    const isNamed = source !== undefined && store.split('/')[0] !== old.store?.split('/')[0];
    return [[message, { field: old.field, message, isNamed }] as const];
  });
  return [...new Map(swaps).values()];
}
