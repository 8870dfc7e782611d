/** Tests checks whose limits, versions, ids or timestamps are not small integers. */
import { expect, test } from '@jest/globals';
import { boundedStaleness, generatedIds, quorumReplicaInvariants, rateLimitInvariants } from '../../sim/index.ts';
import { Stage } from './stage.ts';

const statusOf = (stage) => stage.verdicts()[0].status;

test.each([2, 2.02, 2.5, 2.99])('a sliding window with the limit %d allows two admissions', (limit) => {
  const checks = rateLimitInvariants({ counts: (admitted) => ({ admitted }), bound: { limit, window: '1s' } });
  expect([2, 3].map((count) => statusOf(new Stage(checks).set('n1', count)))).toEqual(['held', 'violated']);
});

test.each([1, 0.001, 2 ** 60])('versions that are %d apart count as one version each', (unit) => {
  const statuses = [1, 2, 3, 4].map((read) => {
    const version = ({ input, output }) => (input ?? output) * unit;
    const stage = new Stage([boundedStaleness({ versions: 1, version })]);
    for (const value of [1, 2, 3, 4]) stage.operate('a', 'write', 'k', value);
    stage.operate('b', 'read', 'k', undefined, read);
    return statusOf(stage);
  });
  expect(statuses).toEqual(['violated', 'violated', 'held', 'held']);
});

test.each([
  [9n, 10n, 'held', 'held'],
  [2n ** 62n, 2n ** 62n + 1n, 'held', 'held'],
  [9n, 9n, 'violated', 'held'],
  [10n, 9n, 'violated', 'violated'],
])('%p, then %p: the order of ids is %s, and that of timestamps %s', (first, second, ofIds, ofStamps) => {
  const stamps = quorumReplicaInvariants({ stamps: (stamp) => [['k', stamp]] });
  const stage = new Stage([generatedIds({ sortedWithin: 0 }), ...stamps]);
  for (const value of [first, second]) stage.set('n1', value).operate('c', 'generate', '', undefined, value);
  expect(stage.verdicts().map(({ status }) => status)).toEqual([ofIds, ofStamps]);
});
