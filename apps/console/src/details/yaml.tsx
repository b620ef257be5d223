/** What `windlass export` prints. Load it lazily: the YAML library is large. */
import { Group, Stack } from '@mantine/core';
import { bodyOf, deploymentDocument, type Schemas } from '@windlass/api-client';
import { toNameArguments } from '@windlass/team-model';
import { stringify } from 'yaml';
import { Command, CopyButton } from '../components/copy.tsx';
import { Loaded, Section } from '../components/page.tsx';
import { Chip } from '../components/state.tsx';
import { usePoll } from '../data/poll.ts';
import { DialogButton } from '../dialogs/openers.tsx';
import { useSession } from '../session/session.ts';

export default function Yaml(props: {
  readonly of: Schemas['Deployment'];
  readonly showsActions: boolean;
}) {
  const { identifier: name, namespace } = props.of;
  const { api } = useSession();
  const result = usePoll(['deployment', name, 'export'], async (signal) => {
    const params = { path: { id: name } };
    const { spec, warnings } = await bodyOf(
      api.GET('/api/v1/deployments/{id}/export', { params, signal }),
    );
    const document = deploymentDocument({ identifier: name, namespace, spec });
    return { warnings, text: stringify(document, { compat: 'yaml-1.1', lineWidth: 0 }) };
  });
  const actions = (
    <Group gap="sm">
      {result.data && <CopyButton label="YAML" text={result.data.text} />}
      {props.showsActions && (
        <DialogButton dialog={{ kind: 'edit-deployment', name, action: 'yaml' }}>
          Edit YAML
        </DialogButton>
      )}
    </Group>
  );
  return (
    <Section title="As it runs in the cluster" actions={actions}>
      <Loaded result={result}>
        {({ warnings, text }) => (
          <Stack gap="sm">
            {warnings.map(({ field, message }) => (
              <div key={field + message} data-tone="warning">
                Warning: <Chip>{field}</Chip> {message}.
              </div>
            ))}
            <pre className="command" role="region" aria-label="YAML" tabIndex={0}>
              {text}
            </pre>
            <Command args={`export deployment/${toNameArguments(name)}`.split(' ')} />
          </Stack>
        )}
      </Loaded>
    </Section>
  );
}
