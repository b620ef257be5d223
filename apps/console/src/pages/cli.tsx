/** How to install the command line, log in, and deploy a first file. */
import { Group, Stack } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import { guidePaths } from '@windlass/base';
import { Command, Copyable } from '../components/copy.tsx';
import { Page, Section } from '../components/page.tsx';
import { RunbookLink } from '../components/text.tsx';
import { apiUrl } from '../data/api-url.ts';
import { useNamespace } from '../dialogs/namespace-select.tsx';
import { useSession } from '../session/session.ts';
import type { ConsoleSettings } from '../session/settings.ts';

const file = `deployment: hello
image: nginx:1.27
service: { ports: [{ port: 80 }] }
readinessProbe: { httpGet: { port: 80 } }`;
/** Since version 12, npm rejects a URL without the last option. */
const install = ['install', '--global', `${apiUrl}/cli.tgz`, '--allow-remote=root'];

export function CliSteps() {
  const { me } = useSession();
  const [namespace] = useNamespace();
  const signIn = useQueryClient().getQueryData<ConsoleSettings>(['session', 'settings'])?.signIn;
  const credentials = signIn?.kind === 'name' ? ['--user', me.userId] : ['--token-stdin'];
  return (
    <Stack gap="sm" ta="start" w="100%" maw="48rem">
      Install the command line, which needs Node.js 26 or later, and log in:
      <Command program="npm" args={install} />
      <Command args={['login', apiUrl, ...(signIn?.provider ? [] : credentials)]} />
      Save this file as app.yaml, and apply it:
      <div className="command" style={{ whiteSpace: 'pre-wrap' }}>
        <Copyable label="file" text={file} />
      </div>
      <Command args={['apply', '-f', 'app.yaml', '-n', namespace]} />
      For your own application, with its database and domain:
      <Group>
        <RunbookLink path={guidePaths.fromCompose}>From Compose to a URL</RunbookLink>
        <RunbookLink path={guidePaths.fileFormat}>File format</RunbookLink>
      </Group>
    </Stack>
  );
}

export const CliPage = () => (
  <Page title="Command line">
    <Section>
      <CliSteps />
    </Section>
  </Page>
);
