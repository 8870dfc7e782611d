import { expect, jest, test } from '@jest/globals';
import { scenarioOf } from '../../../design/index.ts';
import { run } from '../../../sim/index.ts';
import { SignalOp } from '../../../sim/world/call.ts';
import { designIn } from '../../design/small-designs.ts';

function outcomeOf(ordered, concurrency, options = {}) {
  const design = designIn(`question: Do idle workers cost time?
duration: 3s
components:
  users: { type: clients, rate: 100/s, reads: 0%, keys: 3, calls: jobs }
  jobs: { type: queue, ordered: ${ordered} }
  crew: { type: workers, queue: jobs, concurrency: ${concurrency}, latency: 10ms }
checks: { messages: never lost, queue delay: p99 <= 500ms }`);
  const signalled = jest.spyOn(SignalOp.prototype, 'signalled');
  try {
    const { verdicts } = run(scenarioOf(design), { reruns: false, ...options });
    return { verdicts, wakeUps: signalled.mock.calls.length };
  } finally {
    signalled.mockRestore();
  }
}

test.each(['no', 'yes'])(
  'a message wakes one idle worker, and waits as long as if all woke (ordered: %s)',
  (ordered) => {
    const few = outcomeOf(ordered, 4);
    const many = outcomeOf(ordered, 40);
    const allWoken = outcomeOf(ordered, 40, { legacyDesigns: true });
    expect(many.wakeUps).toBeLessThan(1.2 * few.wakeUps);
    expect(allWoken.wakeUps).toBeGreaterThan(10 * many.wakeUps);
    expect(many.verdicts).toEqual(allWoken.verdicts);
  },
);
