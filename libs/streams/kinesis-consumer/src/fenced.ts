/**
 * Opens a worker that takes over from a crashed one at once. It can be wrong about a crash, and two
 * workers then read a shard for a moment. So it accepts no processor, only a log that rejects the
 * writes of a former owner. This export isn't published: users of the library keep the timeout.
 */
import { type Result, systemClock } from '@windlass/base';
import {
  type KinesisConsumer,
  type KinesisConsumerOptions,
  openConsumer,
  type TableNotReady,
} from './open.ts';
import type { Peers } from './ports/index.ts';
import { type FencedLog, fencedProcessor, type OutputMeters } from './shard/fenced-processor.ts';

export type { Peers } from './ports/index.ts';

type FencedConsumerOptions = Omit<KinesisConsumerOptions, 'processorOf'> & {
  readonly openLog: (shardId: string) => FencedLog;
  readonly meters: OutputMeters;
  readonly peers: Peers;
};

/** Like `openKinesisConsumer`. */
export function openFencedConsumer(
  options: FencedConsumerOptions,
): Promise<Result<KinesisConsumer, TableNotReady>> {
  const { meters, openLog, peers, ...common } = options;
  const processorOf = (shardId: string) => fencedProcessor(openLog(shardId), systemClock, meters);
  return openConsumer({ ...common, processorOf }, peers);
}
