import { expect, test } from '@jest/globals';
import { constant, crash, defineScenario, holds, linkDelay, ms, run, s } from '../../../sim/index.ts';
import { matching } from '../../../models/index.ts';

test('a restarted phone swipes again, and each swipe counts', () => {
  let events;
  const { operations } = run(
    defineScenario({
      name: 'restarted-phone',
      question: 'Is every swipe there that was answered?',
      duration: s(3),
      recovery: false,
      build({ world }) {
        const phone = { look: constant(ms(100)), from: s(1), until: s(2) };
        matching(world, { people: ['ann', 'bob', 'cy', 'dan'], limit: 50, phone });
        return {};
      },
      // The view does not have the last swipe yet, so it shows that profile again.
      faults: () => [
        linkDelay({ from: 'pairs', to: 'profiles', at: 0, for: s(4), extra: constant(ms(150)) }),
        crash({ node: 'ann-swipes', at: ms(1_215), for: ms(20) }),
      ],
      checks: () => [
        {
          name: 'end',
          kind: 'history',
          promise: 'none',
          begin: (view) => ({
            finish() {
              events = [...view.state('pairs').events.values()].map(
                ({ type, data }) => `${data.by} ${type} ${data.of}`,
              );
              return { check: 'end', kind: 'history', status: 'held', message: '' };
            },
          }),
        },
      ],
      expect: holds(),
    }),
    { seed: '4' },
  );
  const own = operations.filter(
    ({ f, input, outcome }) => f === 'swipe' && outcome === 'ok' && input.startsWith('ann '),
  );
  expect(own.length).toBeGreaterThan(3);
  const told = own.map(({ input }) => input.replace('like', 'liked').replace('pass', 'passed'));
  expect(events).toEqual(expect.arrayContaining(told));
});
