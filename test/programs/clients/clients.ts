import { choice, defineScenario, holds, linearizable, register, s } from 'orrery';
import { machines, redisCommands, sqlQueries } from 'orrery/programs';

const { duration, recovery, expect } = { duration: s(2), recovery: false, expect: holds() };

const redis = defineScenario({
  name: 'redis',
  question: 'What do clients of Redis ask, and what do they hear?',
  params: { client: choice('ioredis', ['ioredis', 'redis'], 'the package that asks') },
  build: ({ world, params }) =>
    machines(world, {
      db: { main: 'redis-server.js' },
      client: { main: `${params.client}.js`, env: { REDIS: 'db' }, records: [redisCommands()] },
    }),
  checks: () => [],
  duration,
  recovery,
  expect,
});

const stock = sqlQueries(
  ({ text, values: [key, ...amounts] }) => {
    if (text.startsWith('select')) return { f: 'read', key: String(key) };
    if (text.startsWith('insert')) return { f: 'write', key: String(key), input: amounts[0] };
    return text.startsWith('update') ? { f: 'cas', key: String(key), input: amounts } : undefined;
  },
  {
    ending: ({ rows: [row], rowCount }, { text }) => {
      if (text.startsWith('select')) return ['ok', row?.['amount']];
      return [rowCount === 0 ? 'fail' : 'ok'];
    },
  },
);

const postgres = defineScenario({
  name: 'postgres',
  question: 'What does a client of PostgreSQL ask, and what does it hear?',
  build: ({ world }) =>
    machines(world, {
      db: { main: 'postgres.js' },
      client: { main: 'pg.js', env: { PGHOST: 'db' }, records: [stock] },
    }),
  checks: () => [linearizable(register())],
  duration,
  recovery,
  expect,
});

export default [redis, postgres];
