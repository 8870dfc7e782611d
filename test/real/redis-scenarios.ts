/** The scenario of redis.test.ts: a server for each case, and the probe. */
import { redis } from '../../entries/programs.ts';
import { CASES } from './probes/redis-cases.mjs';

/** The supervisor restarts a server that has exited, which a fault does not. */
const node = { disk: { crashKeeps: 'torn' }, supervisor: { first: '500ms', factor: 1 } };

export const failures = () => ({
  programs: {
    ...Object.fromEntries(
      Object.values(CASES).map(({ config }, i) => [`cache${i}`, redis({ version: '7.0', config, node })]),
    ),
    probe: { main: 'probes/redis-simulated.mjs' },
  },
});
