/**
 * Finds the Secrets and Services in a spec that may belong to a database. Unlike the name in a
 * `database` variable, they identify the database that the pods really connect to.
 */

import type { Outage } from '@windlass/diagnosis';
import { qualifyName } from '@windlass/team-model';
import { listOtherContainers } from '../pod/index.ts';
import { secretNames } from '../policy/references.ts';
import { type DeploymentSpec, listVariables } from '../spec/index.ts';
import type { DeploymentDetails } from './types.ts';

type Subject = Pick<DeploymentDetails, 'request' | 'revisions' | 'outages'>;

/** Far more than the 20 databases of a spec need. Both limit the work for a hostile spec. */
const referencesMax = 100;
const searchedLengthMax = 32_768;

/** `NAME`, `NAME.NAMESPACE` or `NAME.NAMESPACE.svc`, which the cluster's domain may follow. */
const servicePattern = /^([a-z][a-z0-9-]{0,62})(?:\.([a-z0-9-]{1,63})(?:\.svc(?:\..*)?)?)?$/;

/** Those of the applied spec and of the newest one, each as `NAME.NAMESPACE`. */
export function listDatabaseReferences({ request, revisions }: Subject): string[] {
  const specs = new Set([findAppliedSpec(revisions), revisions[0]?.spec]);
  return [...specs].flatMap((spec) => listSpecReferences(spec, request.namespace));
}

/** The outages of the databases that a spec uses, oldest first. */
export function listOutages(subject: Subject, spec: DeploymentSpec | undefined): Outage[] {
  const { outages, request } = subject;
  if (outages === undefined || outages.size === 0) return [];
  const found = listSpecReferences(spec, request.namespace).flatMap(
    (each) => outages.get(each) ?? [],
  );
  return [...new Set(found)].toSorted(
    (left, right) => left.since.getTime() - right.since.getTime(),
  );
}

/** Before the first success, the newest spec. */
export function findAppliedSpec(revisions: Subject['revisions']): DeploymentSpec | undefined {
  const applied = revisions.find(({ status }) => status === 'SUCCESS');
  // After many failures, the applied revision is no longer in the list.
  return applied?.spec ?? revisions.at(-1)?.previousSpec ?? revisions[0]?.spec;
}

/** Those of one spec, each as `NAME.NAMESPACE`. */
export function listSpecReferences(spec: DeploymentSpec | undefined, namespace: string): string[] {
  if (spec === undefined) return [];
  // The name of a database's Secret has no dot.
  const secrets = secretNames(spec)
    .filter((name) => !name.includes('.'))
    .map((name) => qualifyName(name, namespace));
  const services = listWords(spec).flatMap((word) => toService(word, namespace) ?? []);
  return [...new Set([...secrets, ...services])].slice(0, referencesMax);
}

/** Of variables and command lines. A URL is split too, so that its host is one word. */
function listWords(spec: DeploymentSpec): string[] {
  const variables = listVariables(spec).map(({ variable }) => variable);
  const hosts = variables.filter(({ database }) => database?.key === 'host');
  const plain = variables.filter(({ database }) => database === undefined);
  const containers = [spec, ...listOtherContainers(spec).map(({ container }) => container)];
  const texts = [
    ...[...hosts, ...plain].map(({ value = '' }) => value),
    ...containers.flatMap(({ command = [], args = [] }) => [...command, ...args]),
  ];
  return texts
    .join(' ')
    .slice(0, searchedLengthMax)
    .split(/[^\w.-]+/);
}

function toService(word: string, ownNamespace: string): string | null {
  const [, name, namespace = ownNamespace] = servicePattern.exec(word) ?? [];
  // A word such as `postgres` is more often a scheme or a user than a host.
  const isPlainWord = !/[.-]/.test(word);
  return name === undefined || isPlainWord ? null : qualifyName(name, namespace);
}
