/**
 * Decodes the records of GetRecords in place of the SDK, which looks up the schema for each field,
 * and matches all data against a regular expression. That took over a third of a reader's CPU time.
 * The SDK still decodes errors and all other fields. responses.ts checks the result.
 */
import type { KinesisClient } from '@aws-sdk/client-kinesis';
import { isObject } from '@windlass/base';

/** Takes the records out of each response before the SDK sees it, and adds them to its output. */
export function addRecordDecoding({ config, middlewareStack }: KinesisClient): void {
  const recordsByResponse = new WeakMap<object, unknown>();
  middlewareStack.add(
    (next, { commandName }) =>
      async (args) => {
        const result = await next(args);
        const { response } = result;
        const isSuccess = isObject(response) && response['statusCode'] === 200;
        if (commandName !== 'GetRecordsCommand' || !isSuccess) return result;
        const body = await config.streamCollector(response['body']);
        const { Records, ...others } = JSON.parse(config.utf8Encoder(body));
        recordsByResponse.set(response, Records);
        response['body'] = Buffer.from(JSON.stringify(others));
        return result;
      },
    { step: 'deserialize', priority: 'low' },
  );
  middlewareStack.add(
    (next) => async (args) => {
      const result = await next(args);
      const { output, response } = result;
      if (!isObject(response)) return result;
      const records = recordsByResponse.get(response);
      // Otherwise, they would stay in memory as long as the response.
      recordsByResponse.delete(response);
      if (Array.isArray(records)) Object.assign(output, { Records: records.map(decodeRecord) });
      return result;
    },
    { step: 'build' },
  );
}

function decodeRecord(record: Readonly<Record<string, unknown>>): object {
  const {
    ApproximateArrivalTimestamp: seconds,
    Data,
    EncryptionType,
    PartitionKey,
    SequenceNumber,
  } = record;
  const arrival = typeof seconds === 'number' ? new Date(Math.round(seconds * 1_000)) : undefined;
  return {
    ApproximateArrivalTimestamp: arrival,
    Data: typeof Data === 'string' ? decodeBase64(Data) : Data,
    EncryptionType,
    PartitionKey,
    SequenceNumber,
  };
}

/** Buffer skips invalid characters, so the result is too short if there are any. */
function decodeBase64(text: string): Uint8Array {
  const bytes = Buffer.from(text, 'base64');
  const isComplete = text.length % 4 === 0 && bytes.length === Buffer.byteLength(text, 'base64');
  if (!isComplete) throw new TypeError('Data is not valid base64');
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
}
