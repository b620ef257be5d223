/** How to get back a database that has no resource. Both findings and rejections give this advice. */
import { shortName, toNameArguments } from '@windlass/base';
import type { Database } from './types.ts';

/** For a deleted database whose data is kept. */
export function adviseCreateAgain({ name, engine, namespace }: Database): string {
  return `To use its data, run \`windlass db create ${shortName(name)} --engine ${engine} --namespace ${namespace}\``;
}

/** What to do if the resource of a database is missing. */
export function adviseRecreate({ name, adopted }: Pick<Database, 'name' | 'adopted'>): string {
  return adopted?.isForeign
    ? `A spec can't hold all settings of an adopted resource. Apply its manifest with kubectl, run \`windlass db unadopt ${toNameArguments(name)}\`, and adopt it again.`
    : `\`windlass db recreate ${toNameArguments(name)}\` creates it again, with the remaining data.`;
}
