/** How `db shell` starts the client of a database, with a stub API. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runWindlass } from '../../testing/run.ts';
import { standIn } from '../../testing/stand-in.ts';

it.each([
  ['postgres', 'psql', 'PGPASSWORD', '-h 127.0.0.1 -p PORT -U u -d app'],
  ['mysql', 'mysql', 'MYSQL_PWD', '--no-defaults -h 127.0.0.1 -P PORT -u u app'],
  ['redis', 'redis-cli', 'REDISCLI_AUTH', '-h 127.0.0.1 -p PORT'],
])(
  'gives the password of a reachable %s only to %s, in %s',
  async (engine, client, variable, login) => {
    const id = '01930f0e-8c5a-7d2b-9d6e-0a4f5b1c2d3e';
    const database = { name: 'orders.shop', namespace: 'shop', engine };
    const { port } = new URL((await standIn([])).url);
    const external = { host: '127.0.0.1', port: Number(port) };
    const api = await standIn([
      [200, database],
      [200, { host: 'orders-rw.shop.invalid', port: 5432, database: 'app', external }],
      [200, { username: 'u', password: 'p w' }],
    ]);
    const script = `#!/bin/sh\necho "$${variable}: $*" > "$0.log"; exit 7`;
    writeFileSync(join(api.folder.path, client), script, { mode: 0o755 });
    const line = `db shell ${id} -- -c x`;
    expect((await runWindlass(line, { ...api.env, PATH: api.folder.path })).code).toBe(7);
    const log = readFileSync(join(api.folder.path, `${client}.log`), 'utf8');
    expect(log).toBe(`p w: ${login.replace('PORT', port)} -c x\n`);
  },
);
