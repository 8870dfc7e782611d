import { expect, jest, test } from '@jest/globals';
import { scenarioOf } from '../../../design/index.ts';
import { run } from '../../../sim/index.ts';
import { SignalOp } from '../../../sim/world/calls/call.ts';
import { designIn } from '../../design/small-designs.ts';

function wakeUpsOf(ordered, concurrency) {
  const design = designIn(`question: Do idle workers cost time?
duration: 3s
components:
  users: { type: clients, rate: 100/s, reads: 0%, keys: 3, calls: jobs }
  jobs: { type: queue, ordered: ${ordered} }
  crew: { type: workers, queue: jobs, concurrency: ${concurrency}, latency: 10ms }
checks: { messages: never lost, queue delay: p99 <= 500ms }`);
  const signalled = jest.spyOn(SignalOp.prototype, 'signalled');
  try {
    run(scenarioOf(design), { reruns: false });
    return signalled.mock.calls.length;
  } finally {
    signalled.mockRestore();
  }
}

test.each(['no', 'yes'])('a message wakes one idle worker (ordered: %s)', (ordered) => {
  expect(wakeUpsOf(ordered, 40)).toBeLessThan(1.2 * wakeUpsOf(ordered, 4));
});
