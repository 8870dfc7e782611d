import { postgres, workload } from 'orrery/programs';

export default workload({
  name: 'advisory-lock',
  kind: 'lock',
  adapter: 'advisory-lock.js',
  load: '10s',
  machines: { db: postgres() },
});
