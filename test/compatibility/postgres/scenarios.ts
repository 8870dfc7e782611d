/** Programs that make deposits through different clients. */
import { finalState, httpLoad, postgres, redis } from '../../../entries/programs.ts';

const balanced = (db) =>
  finalState('the balance counts every deposit', () => {
    const [{ missing }] = db.query('select (select count(*) from deposits)::int - balance as missing from accounts');
    return missing === 0 || `${missing} updates were lost`;
  });

const database = (options) => postgres({ engine: 'server', ...options });

const bank = (app, options = { migrations: 'schema.sql' }) => ({
  programs: { db: database(options), app: { instances: 2, ...app } },
  checks: ({ db }) => [balanced(db)],
});

export const unlocked = () => bank({ main: 'pg.js', env: { LOCK: '' } });
export const locked = () => bank({ main: 'pg.js', env: { LOCK: 'for update' } });
export const postgresJs = () => bank({ main: 'postgres.js' });
export const drizzle = () => bank({ main: 'drizzle.js', instances: 1 }, {});
export const prisma = () => bank({ main: 'prisma.js', instances: 1 });
export const prismaLines = () => bank({ main: 'prisma-lines.js', instances: 1 });
export const embedded = () => bank({ main: 'autocommit.js' }, { migrations: 'schema.sql', engine: 'pglite' });
export const overlapping = () =>
  bank({ main: 'pg.js', env: { LOCK: '' } }, { migrations: 'schema.sql', engine: 'pglite' });
export const pgBoss = () => ({ programs: { db: database(), app: { main: 'pg-boss.js', instances: 2 } } });

export const cached = () => ({
  programs: { ...bank({ main: 'cached.js' }).programs, cache: redis() },
  checks: ({ db, cache }) => [
    balanced(db),
    finalState('the cache names a stored deposit', () => {
      const id = cache.get('latest');
      return id === null || db.query('select 1 from deposits where id = $1', [id]).length === 1;
    }),
  ],
});

const migrated = (engine) => () => ({
  ...bank({ main: 'autocommit.js' }, { engine }),
  settings: { setup: { main: 'drizzle-migrate.js' } },
});
export const migratedServer = migrated('server');
export const migratedPglite = migrated('pglite');

export const rejected = () => ({
  programs: {
    db: database(),
    app: { main: 'rejected.mjs' },
    users: httpLoad({ url: 'http://app', openapi: true, think: '100ms' }),
  },
});
