import { canonicalJson } from '@windlass/base';
import { type Deployment, labelNames } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { getMember } from '../pod/fields.ts';
import type { Warning } from '../preflight/index.ts';
import {
  containerName,
  type DeploymentNames,
  type DeploymentSpec,
  findFilesName,
  memberPath,
  objectName,
  selectorLabels,
} from '../spec/index.ts';

/** Metadata that Windlass, kubectl and Kubernetes maintain. An export doesn't need it. */
const bookkeeping =
  /^(?:windlass\.dev\/|deployment\.kubernetes\.io\/|kubectl\.kubernetes\.io\/(?:last-applied-configuration|restartedAt)$)/;

/** Paths of the Deployment's fields that would be lost if it were recreated from this spec. */
export function listOmissions(
  live: Deployment,
  spec: DeploymentSpec,
  names: DeploymentNames,
): readonly Warning[] {
  const copyName = shortName(names.identifier);
  const { selector, template, paused } = live.spec ?? {};
  const { labels, annotations } = template?.metadata ?? {};
  const matchLabels = selectorLabels(names);
  // The name label of a copy changes with its name. Services of an adopted Deployment often select it.
  const newLabels = { ...spec.labels, ...(!names.adopted && matchLabels) };
  const { [labelNames.managedBy]: _manager, ...ownLabels } = live.metadata.labels ?? {};
  const main = containerName(names);
  const renamed = 'In a copy, it is the name of the deployment';
  const pod = 'spec.template.spec';
  const files = spec.files ? undefined : findFilesName(template);
  const others = [
    files !== undefined && omit('files', `ConfigMap ${files}`, 'A copy lacks them'),
    objectName(names) !== copyName && omit('metadata.name', objectName(names), renamed),
    canonicalJson(selector ?? null) !== canonicalJson({ matchLabels }) &&
      omit('spec.selector', selector, 'A copy selects its pods by the labels of Windlass'),
    paused === true && omit('spec.paused', true, "A copy isn't paused"),
    main !== copyName && omit(`${pod}.containers[name=${main}].name`, main, renamed),
    template?.spec?.containers.findIndex(({ name }) => name === main) !== 0 &&
      omit(`${pod}.containers[name=${main}]`, 'its position', 'In a copy, it comes first'),
    template?.spec?.enableServiceLinks === undefined &&
      spec.enableServiceLinks !== true &&
      omit(`${pod}.enableServiceLinks`, 'unset', 'A copy gets no variables for Services'),
  ];
  const noEndpoints = 'A Service that selects this label may not find the pods of a copy';
  return [
    ...listEntries('spec.template.metadata.labels', labels, newLabels, noEndpoints),
    ...listEntries('spec.template.metadata.annotations', annotations, spec.annotations),
    ...listEntries('metadata.labels', ownLabels, newLabels),
    ...listEntries('metadata.annotations', live.metadata.annotations, spec.annotations),
    ...others.filter((each) => each !== false),
  ];
}

function listEntries(
  path: string,
  live: Readonly<Record<string, string>> = {},
  desired: object = {},
  effect = 'A copy lacks it',
): readonly Warning[] {
  return Object.entries(live)
    .filter(([name, value]) => !bookkeeping.test(name) && getMember(desired, name) !== value)
    .map(([name, value]) => omit(memberPath(path, name), value, effect));
}

/** Annotations can hold whole documents. */
const valueLengthMax = 100;

function omit(field: string, value: unknown, effect: string): Warning {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  const shown = text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text;
  return {
    code: 'field-omitted',
    field,
    message: `(${shown.toWellFormed()}) is not in the spec. ${effect}`,
  };
}
