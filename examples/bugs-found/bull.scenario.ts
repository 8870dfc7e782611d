import { redis, workload } from 'orrery/programs';

const cache = redis({ persistence: 'aof-always' });
export default workload({ name: 'bull', kind: 'queue', adapter: 'bull.js', machines: { cache } });
