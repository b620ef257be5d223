/** Dead letters: work that has failed and is no longer retried. */
import { create } from '@bufbuild/protobuf';
import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { systemClock } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import {
  type DeadLetter,
  DeadLetterSchema,
  DeploymentWakeSchema,
  RevisionWakeSchema,
} from '@windlass/proto/deployment/v1';
import type { Bus } from './connection/bus.ts';
import { decodeMessage, encodeMessage, type ReceivedMessage } from './message.ts';
import { subjects } from './names.ts';
import { publish } from './publish/publish.ts';

/** Reasons can contain a response of Kubernetes. The stream accepts 64 KiB per message. */
const reasonLengthMax = 8_192;

/** Last token of the subject, for dead letters that aren't about a message. */
const revisionSource = 'revision';

/**
 * Creates the dead letter for a message, and copies the deployment's identifiers from its payload.
 *
 * @param attempts at least 0
 */
export function toDeadLetter(
  message: ReceivedMessage,
  reason: string,
  attempts: number,
): DeadLetter {
  return create(DeadLetterSchema, {
    stream: message.stream,
    consumer: message.consumer,
    streamSequence: BigInt(message.sequence),
    subject: message.subject,
    payload: message.payload,
    reason: reason.slice(0, reasonLengthMax),
    attempts,
    ...getDeploymentFields(message),
    givenUpAt: timestampFromMs(systemClock.nowMs()),
  });
}

function getDeploymentFields(message: ReceivedMessage) {
  const revision = decodeMessage(RevisionWakeSchema, message);
  if (revision.ok) {
    const { identifier, requestId, revision: number } = revision.value;
    return { identifier, requestId, revision: number };
  }
  const sync = decodeMessage(DeploymentWakeSchema, message);
  return { identifier: sync.ok ? sync.value.name : '' };
}

/**
 * Publishes a dead letter, and waits until its stream has stored it. A repeated letter is only
 * stored once: its ID is the message's stream and sequence, or the revision that it is about.
 *
 * @throws WindlassError `unavailable` if it isn't stored. It throws, so that callers can't overlook
 *   the failure and remove the work.
 */
export async function publishDeadLetter(
  bus: Bus,
  prefix: string,
  letter: DeadLetter,
): Promise<void> {
  const hasMessage = letter.stream !== '';
  const outcome = await publish(bus, {
    subject: subjects.deadLetter(prefix, hasMessage ? letter.stream : revisionSource),
    id: hasMessage
      ? `${letter.stream}:${letter.streamSequence}`
      : `${revisionSource}:${letter.identifier}:${letter.revision}`,
    ...encodeMessage(DeadLetterSchema, letter),
  });
  if (!outcome.ok) {
    const { cause, reason } = outcome.error;
    throw new WindlassError('unavailable', `the dead letter was not stored: ${reason}`, { cause });
  }
}
