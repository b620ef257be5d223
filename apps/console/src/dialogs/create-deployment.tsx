import { Anchor, Group, SegmentedControl, SimpleGrid, TextInput } from '@mantine/core';
import { ok } from '@windlass/base';
import { qualifyName, shortName } from '@windlass/team-model';
import { useState } from 'react';
import { useSession } from '../session/session.ts';
import { Confirm } from './confirm.tsx';
import { NamespaceSelect, useNamespace } from './namespace-select.tsx';
import { Preview, useSpecChange } from './spec-change.tsx';
import { createRow, isFilled, type Row, toVariable } from './variable-rows.ts';
import { Variables } from './variables.tsx';
import { formatDocument, parseDocument, type YamlDocument } from './yaml-document.ts';
import { YamlEditor } from './yaml-editor.tsx';

/** Each input, and the fields of the API whose errors it shows. */
const fields = {
  name: /^(?:name|identifier)$/,
  image: /^image$/,
  port: /^(?:ports|service)\b/,
  replicas: /^replicas$/,
  host: /^ingress\b/,
};
const marked = new RegExp(
  [...Object.values(fields), /^namespace$|^env\[/].map(({ source }) => source).join('|'),
);
const blank = { name: '', image: '', port: '', replicas: '', host: '' };
type Form = typeof blank;

/** Other text is sent as it is, so that the API says what is wrong with it. */
const toNumber = (text: string) => (/^-?\d+$/.test(text) ? Number(text) : text);

function toDocument(form: Form, namespace: string, rows: readonly Row[]): YamlDocument {
  const port = toNumber(form.port);
  const env = rows.filter(isFilled).map(toVariable);
  const body = {
    namespace,
    image: form.image,
    ...(form.replicas !== '' && { replicas: toNumber(form.replicas) }),
    ...(port !== '' && { ports: [{ containerPort: port }], service: { ports: [{ port }] } }),
    ...(form.host !== '' && { ingress: { host: form.host } }),
    ...(env.length > 0 && { env }),
  };
  return { name: form.name, body };
}

/** The same identifier that the CLI chooses. */
function toIdentifier({ name, body: { namespace } }: YamlDocument): string {
  return typeof namespace === 'string' && !name.includes('.') ? qualifyName(name, namespace) : name;
}

export default function CreateDeploymentDialog() {
  const { me } = useSession();
  const [form, setForm] = useState(blank);
  const [namespace, setNamespace] = useNamespace();
  const [rows, setRows] = useState<readonly Row[]>(() => [createRow()]);
  /** Null while the form is shown. */
  const [yaml, setYaml] = useState<string | null>(null);
  const hosts = me.namespaces.find(({ name }) => name === namespace)?.hosts ?? [];
  const ofForm = toDocument(hosts.length > 0 ? form : { ...form, host: '' }, namespace, rows);
  const formYaml = formatDocument('deployment', ofForm);
  const isEdited = yaml !== null && yaml !== formYaml;
  const parsed = isEdited ? parseDocument('deployment', yaml) : ok(ofForm);
  const document = parsed.ok && (isEdited || (form.name && form.image)) ? parsed.value : null;
  const name = shortName(document?.name ?? 'NAME');
  const preview = useSpecChange(
    document && { method: 'PUT', id: toIdentifier(document), etag: null, body: document.body },
    { text: `Create ${name}` },
  );
  const bind = (field: keyof Form) => ({
    value: form[field],
    error: preview.findError(fields[field]),
    autoCapitalize: 'none',
    spellCheck: false,
    onChange: ({ target }: { target: { value: string } }) =>
      setForm({ ...form, [field]: target.value.trim() }),
  });
  return (
    <Confirm
      question="create a deployment"
      verb="Create"
      command={['apply', '-f', `${name}.yaml`]}
      commandHint="With the CLI, save the YAML as a file, and run:"
      change={preview.change}
    >
      <ModeSwitch
        isYaml={yaml !== null}
        isEdited={isEdited}
        onChange={(isYaml) => setYaml(isYaml ? formYaml : null)}
      />
      {yaml === null ? (
        <>
          <SimpleGrid cols={{ base: 1, xs: 2 }} spacing={12}>
            <TextInput label="Name" placeholder="web" data-autofocus {...bind('name')} />
            <NamespaceSelect
              value={namespace}
              onChange={setNamespace}
              error={preview.findError(/^namespace$/)}
            />
          </SimpleGrid>
          <TextInput label="Image" placeholder="nginx:1.27" {...bind('image')} />
          <SimpleGrid cols={2} spacing={12}>
            <TextInput label="Port" placeholder="None" inputMode="numeric" {...bind('port')} />
            <TextInput label="Replicas" placeholder="1" inputMode="numeric" {...bind('replicas')} />
          </SimpleGrid>
          {hosts.length > 0 && (
            <TextInput
              label="Host"
              description={`Optional, and needs a port. Allowed: ${hosts.join(', ')}`}
              {...bind('host')}
            />
          )}
          <Variables
            rows={rows}
            onChange={setRows}
            namespace={namespace}
            findError={(index) => preview.findError(new RegExp(`^env\\[${index}]`))}
          />
        </>
      ) : (
        <YamlEditor value={yaml} onChange={setYaml} error={parsed.ok ? null : parsed.error} />
      )}
      <Preview
        of={preview}
        hint={parsed.ok ? 'Enter a name and an image.' : 'Correct the YAML.'}
        marked={yaml === null ? marked : undefined}
      />
    </Confirm>
  );
}

/** The form can't show every field, so edits of the YAML are only dropped on request. */
export function ModeSwitch(props: {
  readonly isYaml: boolean;
  readonly isEdited: boolean;
  readonly onChange: (isYaml: boolean) => void;
}) {
  const { isYaml, isEdited, onChange } = props;
  return (
    <Group justify="space-between">
      <SegmentedControl
        aria-label="Editor"
        data={[{ value: 'Form', label: 'Form', disabled: isEdited }, 'YAML']}
        value={isYaml ? 'YAML' : 'Form'}
        onChange={(mode) => onChange(mode === 'YAML')}
      />
      {isEdited && (
        <Anchor component="button" type="button" onClick={() => onChange(false)}>
          Discard YAML edits
        </Anchor>
      )}
    </Group>
  );
}
