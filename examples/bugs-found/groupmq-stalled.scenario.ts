import { redis, workload } from 'orrery/programs';

// A Redis restart would hide this bug behind the other one. The run is short, because the bug causes a busy loop.
const machines = { cache: redis() };
const options = { load: '4s', drain: '15s', nemesis: { limits: { spare: ['cache'] } } } as const;
export default workload({ name: 'groupmq-stalled', kind: 'queue', adapter: 'groupmq.js', machines, ...options });
