import { postgres, workload } from 'orrery/programs';

// Losses are not checked, because the jobs of a killed worker stay locked for four hours, as documented.
const db = postgres();
export default workload({ kind: 'queue', adapter: 'graphile-worker.js', machines: { db }, delivery: 'best-effort' });
