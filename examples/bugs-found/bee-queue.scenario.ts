import { redis, workload } from 'orrery/programs';

const cache = redis({ persistence: 'aof-always' });
export default workload({ name: 'bee-queue', kind: 'queue', adapter: 'bee-queue.js', machines: { cache } });
