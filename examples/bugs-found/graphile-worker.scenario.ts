import { postgres, workload } from 'orrery/programs';

// Losses are not checked, because the jobs of a killed worker stay locked for four hours, as documented.
const options = { delivery: 'best-effort', machines: { db: postgres() } } as const;
export default workload({ name: 'graphile-worker', kind: 'queue', adapter: 'graphile-worker.js', ...options });
