/** A developer's computer: an empty home folder, without a kubeconfig or this checkout's programs. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { freePorts, run, succeed, temporaryFolder } from '@windlass/testkit';
import { commandDeadlineMs } from './cluster.ts';
import { root } from './settings.ts';

/**
 * @param authority the certificate of the CA that it trusts
 * @param dns addresses by host. A proxy looks them up, because a test can't change the real DNS.
 */
export async function createLaptop(authority: string, dns: ReadonlyMap<string, string>) {
  const stack = new DisposableStack();
  const { path: home, remove } = temporaryFolder();
  stack.defer(remove);
  const proxy = createServer().on('connect', ({ url = '' }, socket) => {
    const address = dns.get(url.replace(':443', ''));
    socket.write(`HTTP/1.1 ${address ? '200 OK' : '502 Unknown host'}\r\n\r\n`);
    if (address) pipeline(socket, connect(443, address), socket, () => undefined);
    else socket.destroy();
  });
  const [port] = await freePorts(1);
  await once(proxy.listen(port, '127.0.0.1'), 'listening');
  stack.defer(() => void proxy.close());

  const [bin, caFile] = [join(home, 'bin'), join(home, 'ca.crt')];
  mkdirSync(bin);
  symlinkSync(process.execPath, join(bin, 'node'));
  writeFileSync(caFile, authority);
  const others = (process.env.PATH ?? '').split(':').filter((each) => !each.startsWith(root));
  const env = {
    HOME: home,
    PATH: [bin, ...others].join(':'),
    HTTPS_PROXY: `http://127.0.0.1:${port}`,
    SSL_CERT_FILE: caFile,
    npm_config_cafile: caFile,
    npm_config_prefix: home,
  };
  const options = { env, cwd: home, deadlineMs: commandDeadlineMs };
  const bash = ['--norc', '-euo', 'pipefail', '-c'];
  return {
    home,
    read: (file: string) => readFileSync(join(home, file), 'utf8'),
    write: (file: string, text: string) => writeFileSync(join(home, file), text),
    /** Returns any exit code. */
    run: (script: string) => run('bash', [...bash, script], options),
    /** Returns the standard output. @throws with the output, if the exit code isn't 0 */
    succeed: (script: string) => succeed('bash', [...bash, script], options),
    /** Leaves one command running. */
    start: (command: string) => {
      const child = spawn('bash', [...bash, `exec ${command}`], options);
      stack.defer(() => void child.kill('SIGKILL'));
      const started = { child, output: '' };
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (data) => (started.output += data));
      return started;
    },
    [Symbol.dispose]: () => stack.dispose(),
  };
}
