import { postgres, workload } from 'orrery/programs';

export default workload({ name: 'pg-listen', kind: 'pubsub', adapter: 'pg-listen.js', machines: { db: postgres() } });
