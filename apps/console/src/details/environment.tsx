/** The variables of a deployment, and where they come from. No Secret is ever read. */
import { Text } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { shortName, splitIdentifier } from '@windlass/team-model';
import type { ReactNode } from 'react';
import { type Column, DataTable } from '../components/data-table.tsx';
import { Section } from '../components/page.tsx';
import { Chip } from '../components/state.tsx';
import { PageLink } from '../components/text.tsx';
import { useOnce } from '../data/poll.ts';
import { DialogButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';

type Spec = Schemas['DeploymentSpec'];
type LinkProps = { readonly name: string; readonly namespace: string };
type Row = { readonly name: string; readonly value: ReactNode; readonly source: ReactNode };

/** The main container comes first, and has no name. */
export function listContainers(
  spec: Spec | undefined,
): (Pick<Spec, 'env' | 'envFrom'> & { readonly name?: string })[] {
  return spec ? [spec, ...(spec.containers ?? []), ...(spec.initContainers ?? [])] : [];
}

export function SecretLink({ name, namespace }: LinkProps) {
  return <PageLink to={`/secrets?namespace=${namespace}`}>{name}</PageLink>;
}

/** A plain name in a variable is a database in the deployment's namespace. */
export function DatabaseLink({ name, namespace }: LinkProps) {
  const { api } = useSession();
  const query = {
    shortName: shortName(name),
    namespace: splitIdentifier(name).namespace ?? namespace,
  };
  const { data } = useOnce(['databases', query], (signal) =>
    bodyOf(api.GET('/api/v1/databases', { params: { query }, signal })),
  );
  return <PageLink to={`/databases/${data?.items[0]?.name ?? name}`}>{shortName(name)}</PageLink>;
}

function toRow(variable: Schemas['KubeEnvVar'], namespace: string): Row {
  const { name, value, database, valueFrom } = variable;
  const { secretKeyRef: secret, configMapKeyRef: map } = valueFrom ?? variable;
  const row = (source: ReactNode, key?: string) => ({
    name,
    value: secret ? <Text c="dimmed">Hidden</Text> : <code>{value}</code>,
    source: (
      <>
        {source} {key && <Chip>{key}</Chip>}
      </>
    ),
  });
  if (database)
    return row(
      <>
        Database <DatabaseLink name={database.name} namespace={namespace} />
      </>,
      database.key,
    );
  if (secret)
    return row(
      <>
        Secret <SecretLink name={secret.name ?? ''} namespace={namespace} />
      </>,
      secret.key,
    );
  if (map) return row(`ConfigMap ${map.name}`, map.key);
  if (valueFrom === undefined) return row('Plain value');
  const { fieldRef, resourceFieldRef, fileKeyRef } = valueFrom;
  return row('Pod', fieldRef?.fieldPath ?? resourceFieldRef?.resource ?? fileKeyRef?.path);
}

function toAllKeysRow(from: Schemas['KubeEnvFromSource'], namespace: string): Row {
  const { prefix = '', secretRef, configMapRef } = from;
  const source = secretRef ? (
    <>
      Secret <SecretLink name={secretRef.name ?? ''} namespace={namespace} />
    </>
  ) : (
    `ConfigMap ${configMapRef?.name}`
  );
  return { name: `${prefix}*`, value: <Text c="dimmed">All keys</Text>, source };
}

export function Environment(props: {
  readonly of: Schemas['Deployment'];
  readonly spec: Spec | undefined;
  readonly showsActions: boolean;
}) {
  const { identifier: name, namespace } = props.of;
  const rows = listContainers(props.spec).flatMap(({ name: container, env = [], envFrom = [] }) =>
    [
      ...env.map((it) => toRow(it, namespace)),
      ...envFrom.map((it) => toAllKeysRow(it, namespace)),
    ].map((row, index) => ({ ...row, container, key: `${container} ${index}` })),
  );
  const columns: readonly Column<(typeof rows)[number]>[] = [
    {
      title: 'Name',
      widthRem: 20,
      phone: 'name',
      cell: (it) => (
        <>
          <code>
            <b>{it.name}</b>
          </code>
          {it.container && ` in ${it.container}`}
        </>
      ),
    },
    { title: 'Value', phone: 'line', cell: (it) => it.value },
    { title: 'Source', widthRem: 22, cell: (it) => <span className="prose">{it.source}</span> },
  ];
  const edit = (
    <DialogButton dialog={{ kind: 'edit-deployment', name, action: 'env' }}>
      Edit variables
    </DialogButton>
  );
  return (
    <Section title="Environment variables" actions={props.showsActions && edit}>
      <DataTable
        label="Environment variables"
        items={rows}
        columns={columns}
        getKey={(it) => it.key}
        empty={
          props.spec
            ? 'This deployment has no variables.'
            : 'The running revision is not in the history. See the YAML tab.'
        }
      />
    </Section>
  );
}
