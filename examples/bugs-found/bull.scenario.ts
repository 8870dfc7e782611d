import { redis, workload } from 'orrery/programs';

const cache = redis({ persistence: 'aof-always' });
export default workload({ kind: 'queue', adapter: 'bull.js', machines: { cache } });
