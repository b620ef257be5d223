import { addReplay, lockDeadLetter } from '@windlass/deployment-store';
import { type KubeClient, KubeError } from '@windlass/kube';
import { decodeMessage, StreamKind, streamName, subjects } from '@windlass/nats';
import { DeadLetterSchema } from '@windlass/proto/deployment/v1';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  actor,
  testSettings,
  type WorkerFixture,
  workerFixture,
} from '../testing/worker-fixture.ts';

let fixture: WorkerFixture;
let isDown = true;

beforeAll(async () => {
  fixture = await workerFixture();
  fixture.start({ kube: withOutages(fixture.kube) });
});
afterAll(async () => {
  await fixture?.close();
});

describe('a revision without attempts left', () => {
  it('is kept in the dead-letter stream, listed, and applied again by a replay', async () => {
    const request = await fixture.create('unlucky');
    const finished = await fixture.finished(request);
    expect(finished).toMatchObject({ status: 'FAILURE', deadLettered: true });
    expect(finished.error?.message).toContain('webhook failed');

    const letter = await readLetter();
    expect(letter).toMatchObject({ identifier: 'unlucky', requestId: request.id });
    expect(letter.attempts).toBe(testSettings.attemptsMax);

    const { items } = await fixture.deadLetters.listDeadLetters(
      { userId: 'ada' },
      {},
      {
        limit: 10,
        after: null,
      },
    );
    expect(items).toMatchObject([{ identifier: 'unlucky', attempts: testSettings.attemptsMax }]);

    isDown = false;
    const id = items[0]?.id ?? '';
    const replayed = await fixture.requests.transaction(async (tx) => {
      const replay = await lockDeadLetter(tx, { userId: 'ada' }, id);
      return replay.kind === 'replayable' ? addReplay(tx, replay, actor) : replay;
    });
    expect(replayed.kind).toBe('replayed');
    await fixture.wakeRevision('unlucky');
    expect(await fixture.finished(request)).toMatchObject({
      status: 'SUCCESS',
      deadLettered: false,
    });
    expect(await fixture.find('unlucky')).not.toBeNull();
  });
});

describe('a malformed message', () => {
  it('goes to the dead letters with its bytes, and the worker continues', async () => {
    const payload = new TextEncoder().encode('\u0000not a protobuf message');
    await fixture.bus.jetstream.publish(subjects.revision(fixture.prefix, 'poison'), payload);
    const rows = await eventually(async () => {
      const { items } = await fixture.deadLetters.listDeadLetters(
        { userId: null },
        {},
        {
          limit: 10,
          after: null,
        },
      );
      const poison = items.filter(({ identifier }) => identifier === null);
      if (poison.length === 0) throw new Error('no dead letter yet');
      return poison;
    });
    expect(rows).toHaveLength(1);
    expect(rows[0]?.payload).toEqual(payload);
    const request = await fixture.create('after-poison');
    expect(await fixture.finished(request)).toMatchObject({ status: 'SUCCESS' });
  });
});

function withOutages(kube: KubeClient): KubeClient {
  const gated = <Call extends (...parameters: never[]) => Promise<unknown>>(call: Call): Call =>
    (async (...parameters: Parameters<Call>) => {
      if (!isDown) return call(...parameters);
      throw new KubeError({
        operation: 'test',
        status: 500,
        reason: 'InternalError',
        message: 'an admission webhook failed',
      });
    }) as Call;
  return { ...kube, get: gated(kube.get), create: gated(kube.create), apply: gated(kube.apply) };
}

async function readLetter() {
  const stream = streamName(fixture.prefix, StreamKind.DeadLetters);
  const manager = await fixture.bus.jetstream.jetstreamManager();
  const stored = await eventually(() =>
    manager.streams.getMessage(stream, { last_by_subj: `${fixture.prefix}.deadletters.revision` }),
  );
  const decoded = decodeMessage(DeadLetterSchema, {
    type: DeadLetterSchema.typeName,
    payload: stored.data,
  });
  if (!decoded.ok) throw new Error(decoded.error);
  return decoded.value;
}
