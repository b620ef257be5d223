import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { infraDir, locateServers } from '@windlass/testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ensureParts } from './ensure.ts';

const parts = ['kubernetes'] as const;

let folder: string;
let env: NodeJS.ProcessEnv;
const written: string[] = [];
const output = { write: (text: string) => void written.push(text) };

beforeEach(() => {
  written.length = 0;
  folder = mkdtempSync(join(tmpdir(), 'windlass-ensure-'));
  mkdirSync(join(folder, 'tools'));
  mkdirSync(join(folder, 'kwok'));
  env = { XDG_CACHE_HOME: join(folder, 'cache'), PATH: `${join(folder, 'tools')}:/usr/bin:/bin` };
});

afterEach(() => rmSync(folder, { recursive: true }));

/** A fake `go` that runs the script, because the real one takes minutes. */
function fakeGo(script: string): void {
  const file = join(folder, 'tools/go');
  writeFileSync(file, `#!/bin/sh\n${script}\n`);
  chmodSync(file, 0o755);
}

/** Lists two packages, "compiles" into the file after -o, and provides stages. */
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
        while [ "$1" != -o ]; do shift; done; printf x > "$2" ;;
    esac`);
}

describe('ensureParts', () => {
  it('builds only once, and finds the result', async () => {
    workingGo();
    await ensureParts(parts, { output, env });
    const { path, stagesDir } = locateServers(env);
    expect(existsSync(path('kube-apiserver'))).toBe(true);
    expect(readdirSync(join(stagesDir(), 'pod/general'))).toEqual(['stage.yaml']);
    expect(written.join('')).toMatch(/^downloading.*compiled kubernetes in \d+ s\n$/s);
    rmSync(join(folder, 'tools/go'));
    await ensureParts(parts, { output, env });
    expect(written.join('').match(/compiled/g)).toHaveLength(1);
  });

  it('deletes the builds of other pins after two weeks without use', async () => {
    workingGo();
    const old = join(dirname(infraDir('kubernetes', env)), `infra-${'0'.repeat(16)}`);
    mkdirSync(join(old, 'bin'), { recursive: true });
    await ensureParts(parts, { output, env });
    expect(existsSync(old)).toBe(true);
    utimesSync(old, 0, 0);
    utimesSync(infraDir('kubernetes', env), 0, 0);
    await ensureParts(parts, { output, env });
    expect(existsSync(old)).toBe(false);
    expect(written.at(-1)).toContain(`removed ${old}`);
    expect(statSync(infraDir('kubernetes', env)).mtimeMs).toBeGreaterThan(Date.now() - 60_000);
  });

  it('builds only once if two callers ask at the same time', async () => {
    workingGo();
    await Promise.all([ensureParts(parts, { output, env }), ensureParts(parts, { output, env })]);
    expect(written.join('').match(/compiled kubernetes/g)).toHaveLength(1);
    expect(readdirSync(dirname(infraDir('kubernetes', env)))).toHaveLength(1);
  });

  it('deletes a failed build, and reports the reason', async () => {
    workingGo();
    fakeGo(
      '[ "$1" = build ] && { echo "kubernetes/main.go:1: broken" >&2; exit 1; }; echo go1.99.0',
    );
    await expect(ensureParts(parts, { output, env })).rejects.toThrow(
      'go build ended with code 1:\nkubernetes/main.go:1: broken',
    );
    expect(readdirSync(dirname(infraDir('kubernetes', env)))).toEqual([]);
  });

  it('repeats a failed download', async () => {
    workingGo();
    const go = readFileSync(join(folder, 'tools/go'), 'utf8');
    fakeGo(`if [ "$1 $2" = "list -deps" ] && [ ! -e ${folder}/failed ]; then
        touch ${folder}/failed
        echo 'a@v1: read "https://proxy/a/@v/v1.zip": unexpected EOF' >&2
        exit 1
      fi
      ${go}`);
    await ensureParts(parts, { output, env });
    expect(written.join('')).toContain('compiled kubernetes');
  });

  it('deletes the leftovers of a killed build, and builds again', async () => {
    workingGo();
    mkdirSync(`${infraDir('kubernetes', env)}.building-99999999/bin`, { recursive: true });
    writeFileSync(`${infraDir('kubernetes', env)}.lock`, '{"pid":99999999,"startTime":"1"}');
    await ensureParts(parts, { output, env });
    expect(readdirSync(dirname(infraDir('kubernetes', env)))).toHaveLength(1);
  });

  it('ends the compiler when it is interrupted', async () => {
    fakeGo('[ "$1" = env ] && { echo go1.99.0; exit; }; exec sleep 30');
    const signal = AbortSignal.timeout(100);
    await expect(ensureParts(parts, { output, env, signal })).rejects.toMatchObject({
      name: 'TimeoutError',
    });
    expect(readdirSync(dirname(infraDir('kubernetes', env)))).toEqual([]);
  });

  it('says what to do without Go', async () => {
    env['PATH'] = join(folder, 'tools');
    await expect(ensureParts(parts, { output, env })).rejects.toThrow(
      /Go 1\.\d+\.\d+ or later is needed.*Install Go, or put the servers on the PATH/s,
    );
  });

  it('builds nothing if the PATH must be used', async () => {
    const onPath = { ...env, WINDLASS_INFRA: 'path' };
    await expect(ensureParts(parts, { output, env: onPath })).rejects.toThrow(/the PATH has no/);
  });
});
