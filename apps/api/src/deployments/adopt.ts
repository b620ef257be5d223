/** Adopts a running Deployment: its current state becomes the first revision of a request. */
import { Operation } from '@windlass/deployment-model';
import { toScope } from '../common/http/caller.ts';
import { type Command, toWriteContext } from '../common/use-cases/command.ts';
import { requireAdmin } from '../tenancy/authorization/roles.ts';
import { changeDeployment } from './change.ts';
import { type ChangeResult, completeChange } from './complete.ts';
import { acceptCreation } from './create.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { dryRunCreation, toRejectedDryRun } from './dry-run.ts';
import { objectTaken } from './errors.ts';
import {
  type AdoptInput,
  type Adoption,
  readAdoption,
  readServiceRequest,
} from './read-adoption.ts';

/** `warning` is set if another tool may still manage the Deployment. */
export async function adoptDeployment(
  deps: DeploymentDeps,
  command: Command,
  input: AdoptInput,
): Promise<{ readonly result: ChangeResult; readonly warning: string | null }> {
  const read = await readAdoption(deps, command.caller, input);
  if (!read.ok) {
    if (command.isDryRun) return { result: toRejectedDryRun(read.error), warning: null };
    throw read.error;
  }
  const { warning, omissions } = read.value;
  const result = await acceptAdoption(deps, command, input, read.value);
  return { result: 'valid' in result ? { ...result, warnings: [...omissions] } : result, warning };
}

async function acceptAdoption(
  deps: DeploymentDeps,
  command: Command,
  input: AdoptInput,
  adoption: Adoption,
): Promise<ChangeResult> {
  const { caller } = command;
  const { identifier, body } = input;
  const { namespace } = body;
  const { spec, adopted, former } = adoption;
  const holder = await deps.requests.findManaging(toScope(caller), namespace, {
    identifier,
    adopted,
  });
  if (holder === null && adoption.isMarked)
    requireAdmin(caller, 'adopt a Deployment that Windlass has created, but has no record of');
  if (holder?.identifier === identifier) {
    const serviceRequest = await readServiceRequest(deps, input, adopted);
    const change = { operation: Operation.Adopt, body, adoption, serviceRequest };
    return changeDeployment(deps, command, { identifier }, change);
  }
  const rejection = holder === null ? null : objectTaken(holder);
  const owner = former !== null && { ownerId: former.userId || caller.userId };
  const creation = { identifier, namespace, spec, adopted, rejection, ...owner };
  if (command.isDryRun) return dryRunCreation(deps, command, creation);
  // A retry goes through `changeDeployment`, so both must hash the same action.
  const context = toWriteContext(command, `${Operation.Adopt} ${identifier}`, body);
  using slot = deps.waits.reserve(command);
  const outcome = await acceptCreation(deps, context, creation);
  return await completeChange(deps, command, slot, outcome);
}
