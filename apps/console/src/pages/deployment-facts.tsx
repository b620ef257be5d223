/** The cards for the settings of a deployment, and for those that other tools have changed. */
import { Anchor, Group, Text } from '@mantine/core';
import type { Schemas } from '@windlass/api-client';
import { Copyable, CopyButton } from '../components/copy.tsx';
import { Facts, Section } from '../components/page.tsx';
import { Chip, StateBadge } from '../components/state.tsx';
import { Age, Author } from '../components/text.tsx';
import { DatabaseLink, listContainers, SecretLink } from '../details/environment.tsx';
import { NextRun, RunBars } from '../details/jobs.tsx';

type Deployment = Schemas['Deployment'];
type Spec = Schemas['DeploymentSpec'];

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

export function DeploymentFacts({
  of,
  spec,
}: {
  readonly of: Deployment;
  readonly spec: Spec | undefined;
}) {
  const { url, serviceHost, namespace } = of;
  const { autoscale, service, resources } = spec ?? {};
  const { cpu, memory } = resources?.requests ?? {};
  const { secrets, databases } = listDependencies(spec);
  const links = (names: string[], Link: typeof SecretLink | typeof DatabaseLink) =>
    names.length > 0 && (
      <Group gap="0 0.75rem">
        {names.map((name) => (
          <Link key={name} name={name} namespace={namespace} />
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
  return (
    <Section title="Details">
      <Facts
        of={{
          Status: (
            <>
              {of.health} for <Age at={of.healthSince} />
            </>
          ),
          URL: url && (
            <Group gap="xs" wrap="nowrap" justify="space-between" align="start">
              <Anchor href={url} target="_blank" rel="noreferrer" miw={0}>
                {url.replace(/^https:\/\//, '')}
              </Anchor>
              <CopyButton label="URL" text={url} />
            </Group>
          ),
          'In cluster':
            serviceHost &&
            service?.ports.map(({ port, protocol }) => (
              <Copyable
                key={`${port} ${protocol}`}
                label="address"
                text={`${serviceHost}:${port}`}
              />
            )),
          Replicas: `${of.replicas}${autoscale ? ` (autoscaling, ${autoscale.min} to ${autoscale.max})` : ''}`,
          Requests: [cpu && `${cpu} CPU`, memory && `${memory} memory`].filter(Boolean).join(', '),
          Databases: links(databases, DatabaseLink),
          Secrets: links(secrets, SecretLink),
          ...Object.fromEntries(jobs),
          ...(of.team === null ? { Owner: of.userId } : { Team: of.team }),
        }}
      />
    </Section>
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
