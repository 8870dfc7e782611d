/** The data folders that PostgreSQL's engine keeps between commands. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect } from '@jest/globals';
import { temporaryProjects } from '../programs/project.ts';
import { simulate } from '../programs/simulate.ts';
import { withServer } from '../support/postgres-server.ts';

const project = temporaryProjects();

const APP = `const client = new (require(${JSON.stringify(resolve('node_modules/pg'))}).Client)({ host: 'db', user: 'postgres' });
client.connect()
  .then(() => client.query("insert into items (name) values ('new')"))
  .then(() => client.query('select *, xmin, ctid, tableoid from items'))
  .then(({ rows }) => console.log(JSON.stringify(rows)));`;
const SCENARIO = `import { postgres } from ${JSON.stringify(resolve('entries/programs.ts'))};
export const all = () => ({ programs: { db: postgres({ migrations: 'schema.sql' }), app: { main: 'app.cjs' } } });`;
const TABLE = 'create table items (id serial, token uuid default gen_random_uuid(), name text);';

/** Test files share their threads, and `env` applies only to a new one, so these numbers must be unique to this file. */
const THREADS = { cold: 101, warm: 102, corrupt: 103 };

withServer(
  'a run is the same with a cold, warm or corrupt cache, and other migrations or host files are noticed @slow @long',
  async () => {
    const schema = (name) => `${TABLE} insert into items (name) values ('${name}')`;
    const home = project({});
    const cache = join(home, 'orrery/postgres');
    const entries = () => readdirSync(cache).map((name) => join(cache, name));
    const inodes = () => entries().map((file) => statSync(file).ino);
    // Each thread has its own engines.
    const run = async (thread, sql = schema('pen')) => {
      const folder = project({ 'app.cjs': APP, 'all.mjs': SCENARIO, 'schema.sql': sql });
      const { digest, lines } = await simulate(folder, 'all.mjs#all', { thread, env: { XDG_CACHE_HOME: home } });
      return { digest, rows: JSON.parse(lines('app')[0]) };
    };

    const cold = await run(THREADS.cold);
    expect(cold.rows).toMatchObject([{ name: 'pen' }, { name: 'new' }]);
    expect([cache, ...entries()].map((path) => statSync(path).mode & 0o077)).toEqual([0, 0, 0]);
    const written = inodes();
    expect(await run(THREADS.warm)).toEqual(cold);
    expect(inodes()).toEqual(written);

    for (const file of entries()) writeFileSync(file, readFileSync(file).subarray(0, 100_000));
    expect(await run(THREADS.corrupt)).toEqual(cold);

    expect((await run(THREADS.corrupt, schema('ink'))).rows[0].name).toBe('ink');
    expect(entries()).toHaveLength(3);

    expect((await run(THREADS.corrupt, `${TABLE} copy items (name) from program 'echo cap'`)).rows[0].name).toBe('cap');
    expect(entries()).toHaveLength(3);
  },
  300_000,
);
