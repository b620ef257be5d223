/** The advice and the next steps that findings, rejections and operations share. */
import { type NextStep, showEvents } from '@windlass/diagnosis';
import { shortName } from '@windlass/team-model';
import type { OperationCode } from '../operations/operation-codes.ts';
import type { Database } from '../operations/records.ts';

/** Sentences for the user, and the steps that carry them out. */
export type Advice = { readonly text: string; readonly next: readonly NextStep[] };

export type NamedDatabase = Pick<Database, 'name' | 'namespace'>;

export const steps = {
  showBackups: { action: 'backups', label: 'View backups' },
  backUp: { action: 'backup', label: 'Back up now' },
  scheduleBackups: { action: 'schedule-backups', label: 'Turn on backups' },
  halt: { action: 'halt', label: 'Halt' },
  resume: { action: 'resume', label: 'Resume' },
  recreate: { action: 'recreate', label: 'Recreate with existing data' },
  unadopt: { action: 'unadopt', label: 'Unadopt' },
  unprotect: { action: 'unprotect', label: 'Turn off deletion protection' },
  turnOnLogin: { action: 'turn-on-read-only-login', label: 'Turn on the read-only login' },
  deleteData: {
    action: 'delete',
    label: 'Delete it with its data',
    condition: 'only if you no longer need the data',
  },
} as const satisfies Record<string, NextStep>;

const unadoptAfterManifest = { ...steps.unadopt, condition: 'after you have applied its manifest' };

/** A step that deletes data never comes first. */
const stepsByCode: Partial<Record<OperationCode, readonly NextStep[]>> = {
  'resource-replaced': [steps.unadopt],
  'manifest-needed': [unadoptAfterManifest],
  'record-lost': [
    showEvents,
    { ...steps.deleteData, condition: "only if you haven't adopted the running one yet" },
  ],
  'volumes-lost': [steps.showBackups, steps.deleteData],
  'data-exists': [{ ...steps.recreate, condition: 'if its resource is missing' }],
  'data-not-kept': [steps.showBackups, steps.deleteData],
  'login-missing': [steps.turnOnLogin],
};

/** The steps that the reason of a finished operation describes. Most codes have none. */
export function suggestAfter(code: OperationCode | null, database: NamedDatabase): NextStep[] {
  return code === null ? [] : withTarget(database, stepsByCode[code] ?? []);
}

/** Outside a diagnosis, each step must name its database. */
function withTarget({ name, namespace }: NamedDatabase, next: readonly NextStep[]): NextStep[] {
  return next.map((step) => ({ ...step, target: { kind: 'database', name, namespace } }));
}

export function advise(database: NamedDatabase, text: string, next: readonly NextStep[]): Advice {
  return { text, next: withTarget(database, next) };
}

/** Advice without steps. */
export function toAdvice(text: string): Advice {
  return { text, next: [] };
}

export function prepend(sentence: string, { text, next }: Advice): Advice {
  return { text: `${sentence} ${text}`, next };
}

/** For a deleted database whose data is kept. */
export function adviseCreateAgain(database: Database): Advice {
  const step = { action: 'create', label: 'Create it again', engine: database.engine } as const;
  return advise(database, 'To use its data, create it again with the same engine.', [step]);
}

/** What to do if the resource of a database is missing. */
export function adviseRecreate(database: Database): Advice {
  if (!database.adopted?.isForeign)
    return advise(database, 'You can recreate it with the remaining data.', [steps.recreate]);
  const text =
    "A spec can't hold all settings of an adopted resource. Apply its manifest with kubectl, unadopt the database, and adopt it again.";
  return advise(database, text, [unadoptAfterManifest]);
}

export function adviseMissingLogin(database: NamedDatabase): Advice {
  const text = `The database ${shortName(database.name)} has no read-only login. With CloudNativePG, you can turn it on.`;
  return advise(database, text, [steps.turnOnLogin]);
}
