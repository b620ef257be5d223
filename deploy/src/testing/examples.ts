/** The YAML examples of the documentation, as values for a chart. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { parse } from 'yaml';
import { repositoryDir } from './charts.ts';

/** The first YAML block of a document that contains the text. */
export function readYamlExample(document: string, text: string): ReturnType<typeof parse> {
  const page = readFileSync(join(repositoryDir, document), 'utf8');
  const block = page.match(/(?<=^```yaml\n).*?(?=^```)/gms)?.find((each) => each.includes(text));
  return parse(required(block, `an example with "${text}" in ${document}`));
}

/** In the format of `--set-json`. */
export function toAssignments(values: object): readonly string[] {
  return Object.entries(values).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
}
