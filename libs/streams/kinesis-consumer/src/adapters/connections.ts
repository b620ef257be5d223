/** The connections to AWS, and the real time. */
import { omitUndefined, systemClock } from '@windlass/base';
import {
  connectKinesis,
  findStreamRegion,
  type KinesisConnection,
  type KinesisConnectionOptions,
  systemTiming,
} from '@windlass/kinesis';
import { type CallReport, connectDynamodb, type Dynamodb } from '@windlass/lease-table';
import type { Time } from '../ports/index.ts';

type ServiceOptions = Pick<KinesisConnectionOptions, 'credentials' | 'endpoint' | 'region'>;

type Reporting = Pick<KinesisConnectionOptions, 'onRenewalFailure'>;

export type AwsOptions = ServiceOptions & {
  readonly stream?: ServiceOptions;
  readonly tables?: ServiceOptions;
};

/** A signal that never aborts. */
export const never: AbortSignal = new AbortController().signal;

export const systemTime: Time = {
  ...systemClock,
  sleep: (ms, until) => systemTiming.sleep(ms, until ?? never),
};

export function connectToTables(
  aws: AwsOptions | undefined,
  reporting: Reporting & { readonly onCall?: (report: CallReport) => void } = {},
): Dynamodb {
  return connectDynamodb({ ...aws, ...omitUndefined(aws?.tables), ...reporting });
}

/** @param streamName if it is an ARN, its region is used */
export function connectToStream(
  aws: AwsOptions | undefined,
  streamName: string,
  reporting: Reporting = {},
): KinesisConnection {
  const region = findStreamRegion(streamName);
  return connectKinesis({
    ...aws,
    ...omitUndefined(aws?.stream),
    ...(region === null ? {} : { region }),
    ...reporting,
  });
}
