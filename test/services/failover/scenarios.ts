/** The scenarios of postgres-failover.test.ts. */
import { httpLoad, postgres } from '../../../entries/programs.ts';
import { availabilitySlo } from '../../../sim/index.ts';

const observing = (options) => () => ({
  programs: { db: postgres({ migrations: 'schema.sql', ...options }), app: { main: 'observer.cjs' } },
});

export const observed = observing({ standby: true });
export const patient = observing({ standby: { downAfter: '3s', dnsTtl: 0 } });
export const embedded = observing({ standby: true, engine: 'pglite' });
export const single = observing({});

export const probe = () => ({
  programs: {
    db: postgres({ standby: { dnsTtl: '1min' } }),
    app: { main: 'probe.cjs', args: ['db-standby', 'db', '3000'] },
  },
});

const pooled = (policy) => () => ({
  programs: {
    db: postgres({ migrations: 'schema.sql', standby: true }),
    api: { main: 'api.cjs', args: [policy] },
    users: httpLoad({ url: 'http://api/notes', rate: '5/s' }),
  },
  checks: [availabilitySlo({ atLeast: 0.5 })],
});

export const keeps = pooled('keeps');
export const discards = pooled('discards');

const running = (onPrimary, onStandby) => () => ({
  programs: {
    db: postgres({ migrations: 'schema.sql', standby: true }),
    app: { main: 'both.cjs', args: [onPrimary, onStandby] },
  },
  checks: ({ db }) => [db.noRows('nothing', 'select where false')],
});

export const conflict = running('truncate notes', 'begin; table notes');
export const lag = running('select 1', 'select pg_last_wal_replay_lsn()');
