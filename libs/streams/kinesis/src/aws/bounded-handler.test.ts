import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { ListStreamsCommand } from '@aws-sdk/client-kinesis';
import { expect, it } from 'vitest';
import { connectKinesis } from '../connection.ts';
import { limitResponse } from './bounded-handler.ts';

it('fails a call whose response is too large', async () => {
  await using server = createServer((_, response) => response.end(' '.repeat(33 * 2 ** 20)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const credentials = { accessKeyId: 'a', secretAccessKey: 'b' };
  const { client, close } = connectKinesis({ endpoint, region: 'a', credentials });
  await expect(client.send(new ListStreamsCommand()).finally(close)).rejects.toThrow('more than');
});

it('limits each message of an event stream, wherever the chunks end', async () => {
  const read = (chunks: Buffer[]) => {
    const response = { statusCode: 200, headers: {}, body: Readable.from(chunks) };
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- HttpResponse only has data
    return finished(limitResponse({ response }, true).response.body.resume());
  };
  const message = Buffer.alloc(2 ** 20, 0xff);
  message.writeUInt32BE(message.length);
  const two = [message.subarray(0, 2), Buffer.concat([message.subarray(2), message])];
  await read(Array.from({ length: 20 }, () => two).flat());
  await expect(read([...two, message.subarray(4, 8)])).rejects.toThrow('more than');
});
