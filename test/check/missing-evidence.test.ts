/** Tests that a check does not hold if it saw nothing that could have violated it. */
import { expect, test } from '@jest/globals';
import * as checks from '../../sim/index.ts';
import { Stage } from './stage.ts';

const version = ({ input, output }) => input ?? output;

/** A positive number is a write of that value, and a negative one is a read. */
function statusAfter(check, ...values) {
  const stage = new Stage([check]);
  for (const value of values) {
    if (value > 0) stage.operate('c', 'write', 'k', value);
    else stage.operate('c', 'read', 'k', undefined, -value);
  }
  return stage.verdicts()[0].status;
}

test.each([
  ['readYourWrites', {}, 'undecided', [1, 2, -1]],
  ['monotonicReads', {}, 'undecided', [1, 2, -2, -1]],
  ['writesFollowReads', {}, 'undecided', [2, -2, 1]],
  ['boundedStaleness', { versions: 0 }, 'undecided', [1, 2, -1]],
  ['monotonicWrites', {}, 'held', [2, 1]],
])('%s with version numbers and %j is %s after writes alone', (name, options, status, wrong) => {
  const check = checks[name]({ ...options, version });
  expect(statusAfter(check, 1, 2)).toBe(status);
  expect(statusAfter(check, 1, -1, 2, -2)).toBe('held');
  expect(statusAfter(check, ...wrong)).toBe('violated');
  expect(statusAfter(checks[name]({ ...options, version: () => undefined }), ...wrong)).toBe('undecided');
});

test('saga completion is not evaluated without sagas', () => {
  const check = checks.sagaCompletion({ effects: () => [], sagas: () => [] });
  expect(new Stage([check]).verdicts()).toMatchObject([{ status: 'undecided', unjudged: true }]);
});

test.each([
  [['n1'], 'undecided'],
  [['n1', 'n2'], 'violated'],
])('the staleness of a cache needs its source: with the nodes %j it is %s', (nodes, status) => {
  const list = checks.cacheInvariants({
    nodes,
    roles: ['replica'],
    view: (cached) => ({ entries: [['k', cached]], size: 1, capacity: 1 }),
    source: { roles: ['database'], versions: (stored) => [['k', stored]] },
    within: '1ms',
  });
  const stage = new Stage(list, { roles: { n2: 'database' } }).set('n2', 2).set('n1', 1, 9_000);
  expect(stage.verdict('cache staleness is bounded').status).toBe(status);
});
