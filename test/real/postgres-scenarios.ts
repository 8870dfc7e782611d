/** The simulated machines for probes/postgres.mjs. */
import { postgres } from '../../entries/programs.ts';

export const SETTINGS = { tcp_keepalives_idle: '1s', tcp_keepalives_interval: 1, tcp_keepalives_count: 2 };
export const ACCOUNT = { PGUSER: 'postgres', PGDATABASE: 'postgres' };

const program = (name) => ({
  main: 'probes/postgres.mjs',
  args: [name],
  env: { ...ACCOUNT, PGHOST: 'db' },
  startAfter: ['db'],
});
const probing = (name, others?) => () => ({
  programs: { db: postgres({ settings: SETTINGS }), probe: program(name), ...others },
});

export const sessions = probing('sessions');
export const restarts = probing('restarts');
export const disk = probing('disk');
export const vanished = probing('vanished', { holder: program('holder') });
