/** The sentences that explain a counterexample appear for the right events, and name their subjects. */
import { expect, test } from '@jest/globals';
import { loadBalancer, requestKey, roundRobin } from '../../../models/index.ts';
import { Rig } from '../rig.ts';

function narrated(options) {
  const rig = new Rig({ narrated: true });
  const stubs = ['web1', 'web2'].map((id) => rig.stub(id));
  const balancer = rig.node(
    'lb',
    loadBalancer({ backends: stubs.map(({ ref }) => ref), policy: roundRobin(), ...options }),
  );
  return { rig, stubs, request: () => rig.narrate(() => rig.call(balancer, 'get', { key: 's' })) };
}

test('a plain request has no sentence, a retry names its backend, and a moved session adds one', () => {
  const { stubs, request } = narrated({ affinity: { kind: 'table', sessionOf: requestKey() } });
  expect(request()).toEqual([]);
  stubs[0].failure = 'full';
  expect(request()).toEqual([expect.any(String), expect.stringContaining('web2')]);
});

test.each([
  [1, {}, 0],
  [1, { panic: 0.9 }, 1],
  [2, {}, 1],
])(
  'with %i backends down and %j, a request has %i sentences, and each early failed probe one',
  (down, options, count) => {
    const { rig, stubs, request } = narrated({ active: { interval: '100ms', down: 2 }, ...options });
    for (const stub of stubs.slice(0, down)) stub.failure = 'down';
    expect([100, 200, 300].map((at) => rig.narrate(() => rig.until(at)).length)).toEqual([down, 0, 0]);
    for (const stub of stubs) stub.failure = undefined;
    expect(request()).toHaveLength(count);
  },
);
