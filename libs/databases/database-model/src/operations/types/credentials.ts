/** The operations on a database's logins: that of its owner, and the read-only one. */

import { secrets } from '../../cluster/kinds.ts';
import { toDeletion } from '../../cluster/writes.ts';
import { type Advice, adviseMissingLogin } from '../../diagnosis/advice.ts';
import type { Problem } from '../operation-codes.ts';
import type { Database } from '../records.ts';
import { type Completion, toProgressing } from '../steps/action.ts';
import { toProblem } from '../steps/checks.ts';
import type { OperationContext } from '../steps/context.ts';
import {
  checkLogin,
  findLoginSecret,
  listRotatedLogin,
  planLogin,
  undoLogin,
} from '../steps/login.ts';
import { creation, resumption, versionForLogin } from './dependencies.ts';
import { type OperationRules, usual } from './rules.ts';

const rotateCredentials: OperationRules = {
  ...usual,
  pastTense: 'credentials rotated',
  disruption: null,
  // The old password may be gone, so the deployments that use it still restart.
  queue: {
    stoppable: 'when-stuck',
    onStop: 'keep',
    isCorrectable: false,
    holdsDeletion: false,
    onFullDisk: 'continue',
    dependsOn: [creation, resumption],
  },
  steps: {
    ...usual.steps,
    listRotated: ({ database, driver }) => {
      const { secret, urlSecret } = driver.connection(database);
      return [secret.name, urlSecret.name];
    },
  },
};

const loginSteps: OperationRules['steps'] = {
  ...usual.steps,
  submit: (context) => toProgressing(planLogin(context)),
  undo: undoLogin,
  listRotated: listRotatedLogin,
};

/** Turns the read-only login on or off. */
const setAccess: OperationRules = {
  ...usual,
  fields: ['readOnlyLogin'],
  pastTense: 'access changed',
  disruption: null,
  checks: [...usual.checks, checkLogin],
  queue: {
    stoppable: 'when-stuck',
    onStop: 'undo',
    isCorrectable: true,
    holdsDeletion: false,
    onFullDisk: 'continue',
    dependsOn: [creation, resumption, versionForLogin],
  },
  steps: { ...loginSteps, finish: removeUnusedSecret },
};

const rotateReadOnlyCredentials: OperationRules = {
  ...usual,
  pastTense: 'read-only credentials rotated',
  disruption: null,
  conflicts: [...usual.conflicts, whenLoginIsOff],
  checks: [...usual.checks, checkLoginIsOn, checkLogin],
  queue: {
    stoppable: 'when-stuck',
    onStop: 'keep',
    isCorrectable: false,
    holdsDeletion: false,
    onFullDisk: 'continue',
    dependsOn: [creation, resumption],
  },
  steps: loginSteps,
};

export const credentialRules = {
  'set-access': setAccess,
  'rotate-credentials': rotateCredentials,
  'rotate-read-only-credentials': rotateReadOnlyCredentials,
};

function whenLoginIsOff(database: Database): Advice | null {
  return database.spec.readOnlyLogin ? null : adviseMissingLogin(database);
}

function checkLoginIsOn({ database }: OperationContext): Problem | null {
  return toProblem('login-missing', whenLoginIsOff(database)?.text ?? null);
}

function removeUnusedSecret(context: OperationContext): Completion {
  const isTurnedOff = context.operation.change.readOnlyLogin === false;
  const secret = isTurnedOff ? findLoginSecret(context) : null;
  return { writes: secret === null ? [] : [toDeletion(secrets, secret)], reason: '' };
}
