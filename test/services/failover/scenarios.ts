/** The scenarios of postgres-failover.test.ts. */
import { postgres } from '../../../programs/index.ts';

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
