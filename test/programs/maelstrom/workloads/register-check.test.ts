/** The lin-kv check names failed operations whose effects would explain a violation. */
import { sequentialHistory, verdictsOf, workloadOf } from './drive.ts';

const refused = (f, input) => [f, input, 'temporarily-unavailable', 'fail'];
const rejected = (input) => ['cas', input, 'precondition-failed', 'fail'];
const read = (value) => ['read', undefined, value];
const write = (value) => ['write', value];

test.each([
  ['a late write', [write(4), refused('write', 4), refused('write', 3), write(0), read(4)], [1]],
  ['a write that a cas observes', [write(0), refused('write', 4), ['cas', [4, 1]]], [1]],
  ['two operations together', [write(0), refused('write', 3), refused('cas', [3, 4]), read(4)], [1, 2]],
  ['a retried cas', [write(0), rejected([0, 4]), read(4)], [1]],
  ['nothing for a stale read', [write(4), refused('write', 3), write(0), read(4)], undefined],
  ['no cas that was rejected long ago', [write(4), rejected([0, 4]), write(0), read(4)], undefined],
  ['no later write', [write(0), read(4), refused('write', 4)], undefined],
])('blames %s', (_name, rows, ids) => {
  const [{ status, witness }] = verdictsOf(workloadOf('lin-kv'), sequentialHistory(rows)).verdicts;
  expect([status, witness.facts.failedWithEffect]).toEqual(['violated', ids]);
  expect(witness.operations).toEqual(expect.arrayContaining(ids ?? []));
  expect(/temporarily-unavailable|precondition-failed/.test(witness.sentence)).toBe(ids !== undefined);
});

test.each([
  ['txn-rw-register', 'w', 1],
  ['txn-list-append', 'append', [1]],
])('%s also names a failed transaction that took effect', (name, f, value) => {
  const rows = [refused('txn', [[f, 0, 1]]), ['txn', [['r', 0, null]], [['r', 0, value]]]];
  const [{ witness }] = verdictsOf(workloadOf(name), sequentialHistory(rows)).violations;
  expect(witness.operations).toEqual([0, 1]);
  expect(witness.sentence).toContain('failed');
});
