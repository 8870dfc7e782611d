// The fix is in 2.0.0, but that version has an infinite loop during the same outage (pull requests 1402 and 1408).
import { kafka, machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['consumer'],
  // The consumer reports that it has given up, so the run needs no time for recovery.
  progress: [],
  quietAfter: '5s',
  build: ({ world, alias, options }) =>
    machines(
      world,
      {
        kafka: kafka({ topics: { orders: {} } }),
        consumer: { main: 'consumer.cjs', alias, node: { supervisor: { first: '1s' } } },
      },
      options,
    ),
});
