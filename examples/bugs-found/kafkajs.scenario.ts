import { kafka, workload } from 'orrery/programs';

export default workload({
  name: 'kafkajs',
  kind: 'queue',
  adapter: 'kafkajs.js',
  machines: { kafka: kafka({ fsync: true, topics: { jobs: {} } }) },
  instances: 1,
  load: '10s',
  // Faults can also affect the producer's first connection.
  nemesis: { limits: { quietBefore: '500ms' } },
});
