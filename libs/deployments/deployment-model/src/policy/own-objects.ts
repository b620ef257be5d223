/** The rules for the objects that Windlass creates for a pod. */

import type { PodTemplate } from '@windlass/kube-model';
import { filesVolume } from '../spec/files.ts';
import type { DeploymentSpec } from '../spec/index.ts';
import { isEquivalent } from '../spec/same-spec.ts';
import type { NamespaceContext } from './namespaces.ts';
import { find } from './paths.ts';
import type { Violation } from './policy.ts';
import { type ReferenceContext, toOwnerNames } from './references.ts';
import { toSpecField } from './spec-field.ts';

type Context = NamespaceContext & { readonly present: readonly Partial<DeploymentSpec>[] };

const configMapNames = [
  'containers|initContainers.*.env.*.valueFrom.configMapKeyRef.name',
  'containers|initContainers.*.envFrom.*.configMapRef.name',
  'volumes.*.configMap.name',
  'volumes.*.projected.sources.*.configMap.name',
];

/** Keeps users from reading each other's files. @param pod the rendered spec */
export function checkConfigMaps(spec: DeploymentSpec, pod: PodTemplate): readonly Violation[] {
  const message = `must not start with ${filesVolume}-, because these ConfigMaps hold the files of deployments`;
  return configMapNames
    .flatMap((pattern) => find({ path: ['spec'], value: pod.spec }, pattern))
    .filter(({ value }) => String(value).startsWith(`${filesVolume}-`))
    .map(({ path }) => ({ rule: 'Files', field: toSpecField(spec, path), message }));
}

export function checkServiceAccount(
  { createServiceAccount, serviceAccountName }: DeploymentSpec,
  { team, present }: Context,
): readonly Violation[] {
  const isKept = present.some(
    (each) => each.createServiceAccount && each.serviceAccountName === serviceAccountName,
  );
  if (!createServiceAccount || team?.isOpen === true || isKept) return [];
  const message = 'can only be set in a namespace of your team';
  return [{ rule: 'Service Accounts', field: 'createServiceAccount', message }];
}

export function checkVolumeClaims(
  { volumeClaims = [] }: DeploymentSpec,
  { team, present, databaseOwners }: Context & Pick<ReferenceContext, 'databaseOwners'>,
): readonly Violation[] {
  const had = present.flatMap((each) => each.volumeClaims ?? []);
  return volumeClaims.flatMap((claim, index) => {
    const [rule, field] = ['Volume Claims', `volumeClaims[${index}]`];
    if (toOwnerNames({ value: claim.name }).some((name) => databaseOwners.has(name)))
      return {
        rule,
        field: `${field}.name`,
        message: `must not be ${claim.name}, which belongs to a database`,
      };
    const isAllowed = team?.isOpen === true || had.some((old) => isEquivalent(old, claim, ''));
    return isAllowed ? [] : { rule, field, message: 'can only be set in a namespace of your team' };
  });
}
