/** Changes the image, the variables or the YAML of a deployment, or deletes it. */
import { Button, Group, TextInput } from '@mantine/core';
import { bodyOf, deploymentDocument, type Schemas } from '@windlass/api-client';
import { shortName, toNameArguments } from '@windlass/team-model';
import { useState } from 'react';
import { stringify } from 'yaml';
import { Loaded, Note } from '../components/page.tsx';
import { nullIfMissing } from '../data/errors.ts';
import { useSession } from '../session/session.ts';
import { Confirm, Warning } from './confirm.tsx';
import type { DialogProps } from './dialog.ts';
import { useSeen } from './seen.ts';
import { Preview, readRequest, useSpecChange } from './spec-change.tsx';
import { createRow, isFilled, type Row, toRow, toVariable } from './variable-rows.ts';
import { Variables } from './variables.tsx';
import { parseDocument } from './yaml-document.ts';
import { YamlEditor } from './yaml-editor.tsx';

type Props = { readonly name: string };

export default function EditDeploymentDialog({ name, action }: DialogProps<'edit-deployment'>) {
  const Dialog = { image: ImageDialog, env: EnvDialog, yaml: YamlDialog, delete: DeleteDialog }[
    action
  ];
  return <Dialog name={name} />;
}

function useRequest(name: string) {
  const { api } = useSession();
  return useSeen(['request', name], (signal) => readRequest(api, name, signal));
}

/**
 * Edits that replace a whole list or spec. After a concurrent change, saving them would undo it,
 * so `conflict` makes the user choose first.
 * @param revision the newest that was read
 */
function useDraft<Value>(revision: number | undefined) {
  const [draft, setDraft] = useState<{ value: Value; base: number | undefined } | null>(null);
  const conflict = draft !== null && revision !== undefined && draft.base !== revision && (
    <Warning title={`Revision ${revision} was saved while you were editing`}>
      Your version doesn't include it. The preview shows what yours would change back.
      <Group gap="sm">
        <Button size="xs" onClick={() => setDraft(null)}>
          Start again from revision {revision}
        </Button>
        <Button size="xs" onClick={() => setDraft({ ...draft, base: revision })}>
          Keep my version
        </Button>
      </Group>
    </Warning>
  );
  const edit = (value: Value) => setDraft({ value, base: draft?.base ?? revision });
  return [draft?.value ?? null, edit, conflict] as const;
}

function toFileCommand(name: string) {
  return {
    command: ['apply', '-f', `${shortName(name)}.yaml`],
    commandHint: `With the CLI, save the output of “windlass export ${toNameArguments(name)}”, edit it, and run:`,
  };
}

/** As in the CLI, init containers and sidecars with the same image get the new one too. */
function toImagePatch(spec: Schemas['DeploymentSpec'], image: string): object {
  const lists = (['initContainers', 'containers'] as const)
    .filter((list) => spec[list]?.some((each) => each.image === spec.image))
    .map((list) => [
      list,
      spec[list]?.map((each) => (each.image === spec.image ? { ...each, image } : each)),
    ]);
  return { image, ...Object.fromEntries(lists) };
}

function ImageDialog({ name }: Props) {
  const seen = useRequest(name);
  const [typed, setTyped] = useState<string | null>(null);
  const { body: request, etag = '' } = seen.data ?? {};
  const image = typed ?? request?.spec.image ?? '';
  const preview = useSpecChange(
    request && typed
      ? { method: 'PATCH', id: request.id, etag, body: toImagePatch(request.spec, typed) }
      : null,
    { text: `Deploy ${image}` },
  );
  return (
    <Confirm
      question={`deploy an image to ${shortName(name)}`}
      verb="Deploy"
      command={['deploy', ...toNameArguments(name).split(' '), '--image', image || 'IMAGE']}
      change={preview.change}
      onOutdated={seen.readAgain}
    >
      <TextInput
        label="Image"
        autoCapitalize="none"
        spellCheck={false}
        value={image}
        // The current image would otherwise arrive in the middle of an edit, and become a part of it.
        readOnly={request === undefined}
        error={preview.findError(/^image$/)}
        onChange={({ target }) => setTyped(target.value.trim())}
      />
      <Loaded once result={seen}>
        {() => <Preview of={preview} hint="Enter the new image or tag." marked={/^image$/} />}
      </Loaded>
    </Confirm>
  );
}

function EnvDialog({ name }: Props) {
  const seen = useRequest(name);
  const [rows, setRows, conflict] = useDraft<readonly Row[]>(seen.data?.body.revision);
  const [firstRow] = useState(() => createRow());
  const { body: request, etag = '' } = seen.data ?? {};
  const env = rows?.filter(isFilled).map(toVariable);
  const preview = useSpecChange(
    request && env ? { method: 'PATCH', id: request.id, etag, body: { env } } : null,
    { text: `Change the variables of ${shortName(name)}` },
  );
  return (
    <Confirm
      question={`edit the variables of ${shortName(name)}`}
      verb="Save and deploy"
      {...toFileCommand(name)}
      change={conflict ? null : preview.change}
      onOutdated={seen.readAgain}
    >
      <Loaded once result={seen}>
        {({ body: { spec, namespace } }) => (
          <>
            <Variables
              rows={rows ?? (spec.env?.length ? spec.env.map(toRow) : [firstRow])}
              onChange={setRows}
              namespace={namespace}
              findError={(index) => preview.findError(new RegExp(`^env\\[${index}]`))}
            />
            <Note>
              Values stay in the history, where others can read them. Keep passwords in a secret.
            </Note>
            {conflict}
            <Preview of={preview} hint="Add, change or remove a variable." marked={/^env\[/} />
          </>
        )}
      </Loaded>
    </Confirm>
  );
}

function YamlDialog({ name }: Props) {
  const { api } = useSession();
  const seen = useSeen(['export', name], async (signal) => {
    const { body: request, etag } = await readRequest(api, name, signal);
    // The stored spec would revert changes that were made with kubectl.
    const call = api.GET('/api/v1/deployments/{id}/export', {
      params: { path: { id: name } },
      signal,
    });
    const live = await nullIfMissing(bodyOf(call));
    const document = deploymentDocument({ ...request, spec: live?.spec ?? request.spec });
    const text = stringify(document, { compat: 'yaml-1.1', lineWidth: 0 });
    return { etag, revision: request.revision, text, warnings: live?.warnings ?? [] };
  });
  const [typed, setTyped, conflict] = useDraft<string>(seen.data?.revision);
  const parsed = typed === null ? null : parseDocument('deployment', typed);
  const document =
    parsed?.ok && [name, shortName(name)].includes(parsed.value.name) ? parsed.value : null;
  const renamed = parsed && !document ? `The name must stay ${shortName(name)}.` : null;
  const preview = useSpecChange(
    seen.data && document
      ? { method: 'PUT', id: name, etag: seen.data.etag, body: document.body }
      : null,
    { text: `Update ${shortName(name)}` },
  );
  return (
    <Confirm
      question={`edit ${shortName(name)} as YAML`}
      verb="Apply"
      {...toFileCommand(name)}
      change={conflict ? null : preview.change}
      onOutdated={seen.readAgain}
    >
      <Loaded once result={seen}>
        {({ text, warnings }) => (
          <>
            {warnings.map(({ field, message }) => (
              <div key={`${field} ${message}`} data-tone="warning">
                ▲ <code>{field}</code> {message}.
              </div>
            ))}
            <YamlEditor
              value={typed ?? text}
              onChange={setTyped}
              error={parsed?.ok === false ? parsed.error : renamed}
            />
            {conflict}
            <Preview
              of={preview}
              hint={
                parsed ? 'Correct the YAML.' : 'Edit the YAML. Fields that you remove are unset.'
              }
            />
          </>
        )}
      </Loaded>
    </Confirm>
  );
}

function DeleteDialog({ name }: Props) {
  const seen = useRequest(name);
  const preview = useSpecChange(
    seen.data ? { method: 'DELETE', id: name, etag: seen.data.etag } : null,
    {
      text: `Delete ${shortName(name)}`,
      path: '/deployments',
    },
  );
  return (
    <Confirm
      question={`delete ${shortName(name)}?`}
      verb="Delete"
      nameToType={shortName(name)}
      command={['delete', ...toNameArguments(name).split(' ')]}
      change={preview.change}
      onOutdated={seen.readAgain}
    >
      <Loaded once result={seen}>
        {({ body: { namespace, url } }) => (
          <Preview of={preview} hint="">
            All pods and jobs of <b>{shortName(name)}</b> in <b>{namespace}</b> will be removed
            {url && `, and ${url} will stop responding`}. Its databases and secrets are kept.
          </Preview>
        )}
      </Loaded>
    </Confirm>
  );
}
