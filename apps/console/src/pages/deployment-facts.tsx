/** The cards for the settings of a deployment, and for those that other tools have changed. */
import { Anchor, Card, Group, SimpleGrid, Text } from '@mantine/core';
import { bodyOf, type Schemas, sumUsage } from '@windlass/api-client';
import type { ReactNode } from 'react';
import { Copyable, CopyButton } from '../components/copy.tsx';
import { Facts, Section } from '../components/page.tsx';
import { Chip, StateBadge } from '../components/state.tsx';
import { Age, Author, Image, Quiet, UserName } from '../components/text.tsx';
import { formatUrl } from '../data/format.ts';
import { usePoll } from '../data/poll.ts';
import { Usage, usePods } from '../details/cluster.tsx';
import { DatabaseLink, listContainers, SecretLink } from '../details/environment.tsx';
import { NextRun, RunBars } from '../details/jobs.tsx';
import { useSession } from '../session/session.ts';

type Deployment = Schemas['Deployment'];
type Spec = Schemas['DeploymentSpec'];
type Props = { readonly of: Deployment; readonly spec: Spec | undefined };

function toNames(names: readonly (string | undefined)[]): string[] {
  return [...new Set(names)].filter((name) => name !== undefined);
}

function listDependencies(spec: Spec | undefined) {
  const containers = listContainers(spec);
  const variables = containers.flatMap(({ env = [] }) => env);
  const secrets = [
    // The Secret of a database belongs to its operator.
    ...variables.map((it) => (it.database ? undefined : (it.valueFrom ?? it).secretKeyRef?.name)),
    ...containers.flatMap(({ envFrom = [] }) => envFrom.map((it) => it.secretRef?.name)),
    ...(spec?.volumes ?? []).map((it) => it.secret?.secretName),
  ];
  return {
    secrets: toNames(secrets),
    databases: toNames(variables.map((it) => it.database?.name)),
  };
}

const renderFigure = (label: string, value: ReactNode, detail: ReactNode) => (
  <Card fz={13}>
    <Quiet>{label}</Quiet>
    <div className="figure">{value}</div>
    <Quiet>{detail}</Quiet>
  </Card>
);

function Figures({ of, spec }: Props) {
  const { data, error } = usePods({ kind: 'deployment', name: of.identifier });
  const renderUsage = (label: string, resource: 'cpu' | 'memory') => {
    const all = (error || !data ? [] : data.items).map((pod) => sumUsage(pod, resource));
    const [top] = all.toSorted((a, b) => (b.used ?? -1) - (a.used ?? -1));
    if (!top || top.used === null) return renderFigure(label, '–', 'Not measured');
    return renderFigure(label, <Usage {...top} />, `Busiest pod${top.limit ? '' : ', no limit'}`);
  };
  const { min, max } = spec?.autoscale ?? {};
  const scaling = max ? `Autoscaling, ${min} to ${max}` : `${of.updatedReplicas} up to date`;
  return (
    <SimpleGrid cols={{ base: 2, md: 4 }}>
      {renderFigure('Revision', of.revision, <Author name={of.changedBy} at={of.changedAt} />)}
      {renderFigure('Ready pods', `${of.readyReplicas} / ${of.replicas}`, scaling)}
      {renderUsage('CPU', 'cpu')}
      {renderUsage('Memory', 'memory')}
    </SimpleGrid>
  );
}

function Network({ of: { identifier, url, serviceHost }, spec }: Props) {
  const { api } = useSession();
  const params = { path: { id: identifier } };
  const { data } = usePoll(['deployment', identifier, 'ingress', url], async (signal) =>
    url ? bodyOf(api.GET('/api/v1/deployments/{id}/ingress', { params, signal })) : null,
  );
  const { state, expiresAt, message, issuer, issuerNote } = data?.certificate ?? {};
  const records = data?.dnsRecords.map(({ type, value }) => (
    <Copyable key={value} label="DNS target" text={value}>
      {value} <Quiet>({type}&nbsp;record)</Quiet>
    </Copyable>
  ));
  const facts = {
    URL: url && (
      <Group gap="xs" wrap="nowrap" justify="space-between" align="start">
        <Anchor href={url} target="_blank" rel="noreferrer" miw={0}>
          {formatUrl(url)}
        </Anchor>
        <CopyButton label="URL" text={url} />
      </Group>
    ),
    Aliases: spec?.ingress?.aliases?.join(', '),
    'DNS target': data?.note ?? records,
    Certificate: state && (
      <>
        <StateBadge of={state} /> {message}{' '}
        {expiresAt && `${state === 'valid' ? 'until' : 'Expiry:'} ${expiresAt.slice(0, 10)}`}
      </>
    ),
    Issuer: [issuer, issuerNote].filter(Boolean).join('. '),
    'In cluster': spec?.service?.ports.map(({ port, protocol }) => (
      <Copyable key={`${port} ${protocol}`} label="address" text={`${serviceHost}:${port}`} />
    )),
  };
  return (
    <Section title="Network">
      <Facts of={facts} />
    </Section>
  );
}

export function DeploymentFacts({ of, spec }: Props) {
  const { cpu, memory } = spec?.resources?.requests ?? {};
  const { secrets, databases } = listDependencies(spec);
  const links = (names: string[], Link: typeof SecretLink | typeof DatabaseLink) =>
    names.length > 0 && (
      <Group gap="0 0.75rem">
        {names.map((name) => (
          <Link key={name} name={name} namespace={of.namespace} />
        ))}
      </Group>
    );
  const jobs = of.jobs.map((job) => [
    `Job ${job.name}`,
    <Group key={job.name} gap="0 0.5rem">
      <RunBars name={of.identifier} job={job.name} />
      <Text c="dimmed" fz={13}>
        <NextRun of={job} prefix="next " />
      </Text>
    </Group>,
  ]);
  const status = (
    <Quiet>
      {of.health} for <Age at={of.healthSince} />
    </Quiet>
  );
  const facts = {
    Image: <Image name={of.image} />,
    Requests: [cpu && `${cpu} CPU`, memory && `${memory} memory`].filter(Boolean).join(', '),
    Databases: links(databases, DatabaseLink),
    Secrets: links(secrets, SecretLink),
    Locks: spec?.locks && `Keys start with ${of.namespace}/`,
    ...Object.fromEntries(jobs),
    ...(of.team === null ? { Owner: <UserName name={of.userId} /> } : { Team: of.team }),
  };
  return (
    <>
      <Figures of={of} spec={spec} />
      <SimpleGrid cols={{ base: 1, md: of.serviceHost ? 2 : 1 }}>
        {of.serviceHost && <Network of={of} spec={spec} />}
        <Section title="Details" actions={status}>
          <Facts of={facts} />
        </Section>
      </SimpleGrid>
    </>
  );
}

export function Drift({ of: { outsideChanges } }: { readonly of: Deployment }) {
  if (outsideChanges.length === 0) return null;
  return (
    <Section title="Drift" actions={<StateBadge of="warning">Changed outside Windlass</StateBadge>}>
      {outsideChanges.map(({ manager, fields, at }) => (
        <Group key={manager} gap="xs" py="xs">
          {fields.map((field) => (
            <Chip key={field}>{field}</Chip>
          ))}
          <Text>
            changed by <Author name={manager} at={at} />
          </Text>
        </Group>
      ))}
      <Text c="dimmed" fz={13}>
        These values are kept until you change them through Windlass.
      </Text>
    </Section>
  );
}
