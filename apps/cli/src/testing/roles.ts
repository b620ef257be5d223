/** The tests of what each role can do on the command line. They run in ../cli.slow.test.ts. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type TeamRole, teamRoles } from '@windlass/team-model';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { writePrivate } from '../login/files.ts';
import type { createEndToEnd, EndToEndPod } from './end-to-end.ts';
import { runWindlass } from './run.ts';

type EndToEnd = ReturnType<typeof createEndToEnd>;

const site = '{deployment: site, image: "a:1", readinessProbe: {tcpSocket: {port: 80}}}';
const file = `{database: ledger, engine: postgres}\n---\n${site}`;

const allowed: Readonly<Record<Exclude<TeamRole, 'owner'>, readonly string[]>> = {
  reader: ['logs site', 'export site ledger', 'why site', 'get connection ledger', 'secret list'],
  responder: [
    'rollback site --dry-run',
    'rollback site 1',
    'scale site 2 --no-wait',
    'db grow ledger --storage 20Gi --no-wait',
    'db resize ledger --memory 2Gi --no-wait',
    'db backup ledger --no-wait',
    'restart site',
  ],
  deployer: ['apply -f - --rollback-on-failure', 'run site -- true', 'secret set keys A'],
};

/** The role, the role that it lacks, and the commands that need that one. */
const denied: readonly (readonly [TeamRole, TeamRole, readonly string[]])[] = [
  ['reader', 'responder', ['rollback site', 'run site --stop x', 'db restart ledger']],
  ['reader', 'deployer', ['db rotate-credentials ledger', 'deploy site --image a:1']],
  ['responder', 'deployer', ['deploy new --image a:1', 'secret set keys A', 'apply -f -']],
  ['responder', 'deployer', ['restart site --accept-risk', 'db restore ledger copy']],
  [
    'responder',
    'deployer',
    ['db verify ledger', 'db schedule-verify ledger --verify-every-days 7'],
  ],
  ['responder', 'deployer', ['db shell ledger --read-only', 'get credentials ledger --read-only']],
  ['deployer', 'owner', ['delete site', 'delete -f -', 'db delete ledger', 'secret delete keys']],
  ['deployer', 'owner', ['db shell ledger', 'get credentials ledger']],
  ['deployer', 'owner', ['exec site', 'port-forward site 8080', 'adopt other']],
];

/** Each member is named after their role. */
async function createTeam({ env, kubectl }: EndToEnd, name: string): Promise<void> {
  const annotations = {
    'windlass.dev/users': 'owner',
    'windlass.dev/deployer-users': 'deployer',
    'windlass.dev/responder-users': 'responder',
    'windlass.dev/reader-users': 'reader',
    'windlass.dev/waived-boundaries': 'pod-security,quota,network-policy',
  };
  const metadata = { name, labels: { 'windlass.dev/team': name }, annotations };
  const namespace = JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata });
  await kubectl(`create -f - <<'END'\n${namespace}\nEND`);
  const expectRoles = async () => {
    for (const role of teamRoles) {
      const { stdout } = await runWindlass('whoami', { ...env, WINDLASS_USER: role });
      expect(stdout).toContain(`${name} (${role})`);
    }
  };
  await eventually(expectRoles, { deadlineMs: 90_000 });
}

export function testRoles(endToEnd: EndToEnd, getPod: () => EndToEndPod): void {
  const { env, folder, kubectl, windlass } = endToEnd;
  let team: string;
  const actAs = (role: TeamRole) => ({ ...env, WINDLASS_USER: role, WINDLASS_NAMESPACE: team });

  beforeAll(async () => {
    team = `${getPod().namespace}-roles`;
    await createTeam(endToEnd, team);
    await windlass(`apply -f - -n ${team}`, file);
  }, 300_000);
  afterAll(() => kubectl(`delete namespace ${team} --wait=false`));

  // One after the other, because a change would supersede the one that another command waits for.
  it('lets each role run its commands', async () => {
    for (const role of ['reader', 'deployer', 'responder'] as const) {
      for (const line of allowed[role]) {
        const { code, stderr } = await runWindlass(line, actAs(role), site.replace('a:1', 'a:2'));
        expect(code, `${line}: ${stderr}`).toBe(0);
      }
    }
  });

  it('names the missing role, before any question or change', async ({ expect }) => {
    const { id } = JSON.parse(await windlass(`get db ledger -n ${team} -o json`));
    const byId = ['responder', 'deployer', [`db verify ${id}`]] as const;
    const prompt = (question: string) => Promise.reject(new Error(`It has asked: ${question}`));
    for (const [role, needed, lines] of [...denied, byId]) {
      const reason = `You are a ${role} in ${team}. This needs the role ${needed}.`;
      for (const line of lines) {
        const result = await runWindlass(line, actAs(role), file, { prompt });
        const stderr = expect.stringContaining(reason);
        const code = /^(?:run|exec) /.test(line) ? 125 : 3;
        expect.soft(result, line).toEqual({ code, stdout: '', stderr });
      }
    }
  });

  it('changes no context if the role is missing in a later one', async () => {
    const { url, namespace } = getPod();
    const contexts = [
      { name: 'first', url, user: 'responder', namespace },
      { name: 'last', url, user: 'responder', namespace: team },
    ];
    const config = { XDG_CONFIG_HOME: join(folder.path, 'roles') };
    mkdirSync(join(config.XDG_CONFIG_HOME, 'windlass'), { recursive: true });
    writePrivate(
      join(config.XDG_CONFIG_HOME, 'windlass/config.yaml'),
      JSON.stringify({ contexts }),
    );
    for (const line of ['apply -f -', 'deploy site --image a:1 --create', 'promote site']) {
      expect(await runWindlass(`${line} --context first,last`, config, site)).toEqual({
        code: 3,
        stdout: '',
        stderr: expect.stringMatching(/^error: context last: .*needs the role deployer/),
      });
    }
  });
}
