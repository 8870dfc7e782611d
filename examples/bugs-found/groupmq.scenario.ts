import { redis, workload } from 'orrery/programs';

const cache = redis({ persistence: 'aof-always' });
export default workload({ name: 'groupmq', kind: 'queue', adapter: 'groupmq.js', machines: { cache } });
