import { redis, workload } from 'orrery/programs';

const cache = redis({ persistence: 'aof-always' });
export default workload({ name: 'node-resque', kind: 'queue', adapter: 'node-resque.js', machines: { cache } });
