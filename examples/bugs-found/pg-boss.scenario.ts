import { postgres, workload } from 'orrery/programs';

const setup = { main: 'pg-boss.js', env: { SETUP: '1' } };
export default workload({ name: 'pg-boss', kind: 'queue', adapter: 'pg-boss.js', machines: { db: postgres() }, setup });
