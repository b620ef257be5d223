/** Runs load/backlog-server.ts, which has a stream that is full from the start. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { repository } from '../parts/image.ts';

const startDeadlineMs = 60_000;

export type Backlog = Disposable & {
  readonly streamName: string;
  readonly url: string;
  /** The requested number, or a few less, because each shard has the same number. */
  readonly records: number;
};

export async function startBacklog(
  shards: number,
  recordsMax: number,
  bytes: number,
): Promise<Backlog> {
  const records = recordsMax - (recordsMax % shards);
  const file = join('tools', 'bench', 'src', 'load', 'backlog-server.ts');
  const args = [file, `--shards=${shards}`, `--records=${records}`, `--bytes=${bytes}`];
  const stdio = ['ignore', 'pipe', 'inherit'] as const;
  const child = spawn(process.execPath, args, { cwd: repository, stdio: [...stdio] });
  const url = await new Promise<string>((resolve, reject) => {
    const timer = setTimeout(
      () =>
        reject(new Error(`the backlog server did not start within ${startDeadlineMs / 1_000} s`)),
      startDeadlineMs,
    );
    child.stdout?.once('data', (chunk: Buffer) => {
      clearTimeout(timer);
      resolve(chunk.toString().trim());
    });
    child.once('exit', () => reject(new Error('the backlog server has exited')));
  });
  return {
    streamName: 'backlog',
    url,
    records,
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
  };
}
