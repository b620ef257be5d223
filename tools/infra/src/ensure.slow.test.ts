import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import {
  condaFile,
  condaPrefix,
  findOnPath,
  infraDir,
  locateServers,
  ownIdentity,
  takeLock,
} from '@windlass/testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ensureParts } from './ensure.ts';

const parts = ['kwok'] as const;

let folder: string;
let env: NodeJS.ProcessEnv;
const written: string[] = [];
const output = { write: (text: string) => void written.push(text) };

beforeEach(() => {
  written.length = 0;
  folder = mkdtempSync(join(tmpdir(), 'windlass-ensure-'));
  mkdirSync(join(folder, 'tools'));
  mkdirSync(join(folder, 'kwok'));
  env = { XDG_CACHE_HOME: join(folder, 'cache'), PATH: join(folder, 'tools') };
  // Not all of /usr/bin, which may have Go or micromamba.
  for (const name of ['sleep', 'touch', 'mkdir']) {
    symlinkSync(findOnPath(name, process.env) ?? name, join(folder, 'tools', name));
  }
});

afterEach(() => rmSync(folder, { recursive: true }));

/** A fake `go` that runs the script, because the real one takes minutes. */
function fakeGo(script: string): void {
  fakeProgram('go', script);
}

function fakeProgram(name: string, script: string): void {
  const file = join(folder, 'tools', name);
  writeFileSync(file, `#!/bin/sh\n${script}\n`);
  chmodSync(file, 0o755);
}

/** Lists two packages, "compiles" into the folder after -o, and provides stages. */
function workingGo(): void {
  for (const stages of ['node/fast', 'node/heartbeat-with-lease', 'pod/chaos', 'pod/general']) {
    const dir = join(folder, 'kwok/kustomize/stage', stages);
    mkdirSync(dir, { recursive: true });
    writeFileSync(join(dir, 'stage.yaml'), 'kind: Stage\n', { mode: 0o444 });
    writeFileSync(join(dir, 'kustomization.yaml'), 'kind: Kustomization\n');
  }
  fakeGo(`echo "$*" >> ${folder}/calls
    case "$1 $2" in
      "list -m") echo ${folder}/kwok ;;
      "list -deps") echo "go: downloading a v1" >&2; printf 'a\\t3\\nb\\t3\\n' ;;
      build*) echo a >&2; sleep 0.05
        while [ "$1" != -o ]; do shift; done; touch "$2/server" "$2/kwok" "$2/helm" ;;
    esac`);
}

describe('ensureParts', () => {
  it('builds only once, and finds the result', async () => {
    workingGo();
    await ensureParts(parts, { output, env });
    const { path, stagesDir } = locateServers(env);
    expect(existsSync(path('etcd'))).toBe(true);
    expect(readdirSync(join(stagesDir(), 'pod/general'))).toEqual(['stage.yaml']);
    expect(written.join('')).toMatch(/^Downloading.*Compiled kwok in \d+ s\n$/s);
    rmSync(join(folder, 'tools/go'));
    await ensureParts(parts, { output, env });
    expect(written.join('').match(/Compiled/g)).toHaveLength(1);
  });

  it('deletes the builds of other pins after two weeks without use', async () => {
    workingGo();
    const old = join(dirname(infraDir('kwok', env)), `infra-${'0'.repeat(16)}`);
    mkdirSync(join(old, 'bin'), { recursive: true });
    await ensureParts(parts, { output, env });
    expect(existsSync(old)).toBe(true);
    utimesSync(old, 0, 0);
    utimesSync(infraDir('kwok', env), 0, 0);
    await ensureParts(parts, { output, env });
    expect(existsSync(old)).toBe(false);
    expect(written.at(-1)).toContain(`Removed ${old}`);
    expect(statSync(infraDir('kwok', env)).mtimeMs).toBeGreaterThan(Date.now() - 60_000);
  });

  it('builds only once if two callers request it at the same time', async () => {
    workingGo();
    await Promise.all([ensureParts(parts, { output, env }), ensureParts(parts, { output, env })]);
    expect(written.join('').match(/Compiled kwok/g)).toHaveLength(1);
    expect(readdirSync(dirname(infraDir('kwok', env)))).toHaveLength(1);
  });

  it('deletes a failed build, and reports the reason', async () => {
    workingGo();
    fakeGo(
      '[ "$1" = build ] && { echo "kubernetes/main.go:1: broken" >&2; exit 1; }; echo go1.99.0',
    );
    await expect(ensureParts(parts, { output, env })).rejects.toThrow(
      'go build exited with code 1:\nkubernetes/main.go:1: broken',
    );
    expect(readdirSync(dirname(infraDir('kwok', env)))).toEqual([]);
  });

  it('retries a failed download', async () => {
    workingGo();
    const go = readFileSync(join(folder, 'tools/go'), 'utf8');
    fakeGo(`if [ "$1 $2" = "list -deps" ] && [ ! -e ${folder}/failed ]; then
        touch ${folder}/failed
        echo 'a@v1: read "https://proxy/a/@v/v1.zip": unexpected EOF' >&2
        exit 1
      fi
      ${go}`);
    await ensureParts(parts, { output, env });
    expect(written.join('')).toContain('Compiled kwok');
  });

  it('deletes the leftovers of a killed build, and builds again', async () => {
    workingGo();
    mkdirSync(`${infraDir('kwok', env)}.building-99999999/bin`, { recursive: true });
    writeFileSync(`${infraDir('kwok', env)}.lock`, '{"pid":99999999,"startTime":"1"}');
    await ensureParts(parts, { output, env });
    expect(readdirSync(dirname(infraDir('kwok', env)))).toHaveLength(1);
  });

  it('stops the compiler when it is interrupted', async () => {
    fakeGo('[ "$1" = env ] && { echo go1.99.0; exit; }; exec sleep 30');
    const signal = AbortSignal.timeout(100);
    await expect(ensureParts(parts, { output, env, signal })).rejects.toMatchObject({
      name: 'TimeoutError',
    });
    expect(readdirSync(dirname(infraDir('kwok', env)))).toEqual([]);
  });

  it('names the process it is waiting for, and stops waiting when interrupted', async () => {
    mkdirSync(dirname(infraDir('kwok', env)), { recursive: true });
    takeLock(`${infraDir('kwok', env)}.lock`, ownIdentity());
    const signal = AbortSignal.abort();
    await expect(ensureParts(parts, { output, env, signal })).rejects.toMatchObject({
      name: 'AbortError',
    });
    expect(written.join('')).toContain(`Waiting for process ${process.pid}`);
    expect(existsSync(`${infraDir('kwok', env)}.lock`)).toBe(true);
  });

  it('explains what to do without Go', async () => {
    await expect(ensureParts(parts, { output, env })).rejects.toThrow(
      /Go 1\.\d+\.\d+ or later is needed.*Install Go, or put the servers on the PATH/s,
    );
  });

  it('builds nothing if the PATH must be used', async () => {
    const onPath = { ...env, WINDLASS_INFRA: 'path' };
    await expect(ensureParts(parts, { output, env: onPath })).rejects.toThrow(/is not on the PATH/);
  });
});

describe('ensureParts, for programs from conda-forge', () => {
  const readCalls = () => readFileSync(join(folder, 'mamba-calls'), 'utf8').trim().split('\n');
  const getPrefix = () => condaPrefix(condaFile, env);

  /** Fills the environment, and then runs the script. */
  function fakeMicromamba(script = ''): void {
    const fill = `mkdir -p ${getPrefix()}/bin && touch ${getPrefix()}/bin/helm`;
    fakeProgram('micromamba', `echo "$*" >> ${folder}/mamba-calls; ${fill}; ${script}`);
  }

  it('installs the programs once, only from conda-forge, and without Go', async () => {
    fakeMicromamba();
    await Promise.all([
      ensureParts(['helm'], { output, env }),
      ensureParts(['postgres', 'kubernetes'], { output, env }),
    ]);
    expect(readCalls()).toEqual([
      expect.stringContaining('--override-channels --channel=conda-forge'),
    ]);
    expect(locateServers(env).path('helm')).toBe(join(getPrefix(), 'bin/helm'));
  });

  it('compiles the programs without micromamba, and suggests a faster start', async () => {
    workingGo();
    await ensureParts(['helm'], { output, env });
    expect(written.join('')).toMatch(/^For a faster start, put micromamba.*Compiled helm/s);
  });

  it('compiles if micromamba fails, and does not retry until the log is deleted', async () => {
    workingGo();
    fakeMicromamba('echo no network >&2; exit 1');
    await ensureParts(['helm'], { output, env });
    await ensureParts(['helm', 'postgres'], { output, env });
    expect(readCalls()).toHaveLength(1);
    expect(locateServers(env).path('helm')).toBe(join(infraDir('helm', env), 'bin/helm'));
    const log = /read and delete (.*)/.exec(written.join(''))?.[1] ?? '';
    expect(readFileSync(log, 'utf8')).toContain('no network');
    rmSync(log);
    await ensureParts(['helm'], { output, env });
    expect(readCalls()).toHaveLength(2);
  });

  it("doesn't use an interrupted installation, and starts it again", async () => {
    fakeMicromamba(`touch ${getPrefix()}/leftover; kill -INT $$`);
    await expect(ensureParts(['helm'], { output, env })).rejects.toThrow('interrupted');
    expect(locateServers(env).has('helm')).toBe(false);
    fakeMicromamba();
    await ensureParts(['helm'], { output, env });
    expect(locateServers(env).has('helm')).toBe(true);
    expect(existsSync(join(getPrefix(), 'leftover'))).toBe(false);
  });
});
