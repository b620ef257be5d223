/** Requests identify a stream by its ARN, which also works across accounts, or by its name. */
import { assert } from '@windlass/base';

export type StreamAddress = { readonly StreamARN: string } | { readonly StreamName: string };

const arnPattern = /^arn:[^:]+:kinesis:([^:]+):\d{12}:stream\/([A-Za-z0-9_.-]{1,128})$/;

/** @param stream a name or an ARN */
export function streamAddress(stream: string): StreamAddress {
  return stream.startsWith('arn:') ? { StreamARN: stream } : { StreamName: stream };
}

/** Returns the name from an ARN. A name is returned unchanged. */
export function getStreamName(stream: string): string {
  return stream.startsWith('arn:') ? parseArn(stream).name : stream;
}

/** Returns the region from an ARN, or null for a name. */
export function findStreamRegion(stream: string): string | null {
  return stream.startsWith('arn:') ? parseArn(stream).region : null;
}

function parseArn(arn: string): { readonly name: string; readonly region: string } {
  const [, region, name] = arnPattern.exec(arn) ?? [];
  assert(region !== undefined && name !== undefined, `${arn} is not the ARN of a stream`);
  return { name, region };
}
