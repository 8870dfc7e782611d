/** The sentences that explain a counterexample appear for the right events, and name their subjects. */
import { expect, test } from '@jest/globals';
import { centralLimiter, fixedWindow, limiter, requestKey, scripted } from '../../../models/index.ts';
import { repeat, Rig } from '../rig.ts';

const policy = fixedWindow({ limit: 2 });

test('a decision names the key and the remaining requests, and a wait names the key', () => {
  const rig = new Rig({ narrated: true });
  const gate = rig.node(
    'gate',
    limiter({ target: rig.stub('api').ref, policy, keyOf: requestKey(), enqueue: { capacity: 1 } }),
  );
  const said = rig.narrate(() => repeat(3, () => rig.start(gate, 'get', { key: 'alice' })));
  expect(said).toEqual([/alice\D*1\D*2/, /alice\D*0\D*2/, /alice\D*$/].map((one) => expect.stringMatching(one)));
});

test.each([
  ['open', 'open', undefined],
  ['local counts', policy, '1'],
])('a failed store and the decision by %s have a sentence each', (_, onStoreFailure, remaining) => {
  const rig = new Rig({ narrated: true });
  const store = Object.assign(rig.stub('store'), { failure: 'down' }).ref;
  const gate = rig.node(
    'gate',
    centralLimiter({ target: rig.stub('api').ref, store, counting: scripted(), onStoreFailure }),
  );
  expect(rig.narrate(() => rig.call(gate, 'get')).map((text) => /\d+/.exec(text)?.[0])).toEqual([undefined, remaining]);
});
