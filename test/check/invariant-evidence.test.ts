/** Tests invariants on evidence that arrives late, changes in place or is rounded. */
import { expect, test } from '@jest/globals';
import * as sim from '../../sim/index.ts';
import { Stage } from './stage.ts';

function primary(epoch, lastIndex, acknowledged = 0) {
  const log = { firstIndex: 1, lastIndex, termAt: () => 1, commandAt: (index) => index };
  return { epoch, isPrimary: true, log, acknowledged, inSync: [] };
}

test.each([
  ['a successor that lacks the entry', [primary(2, 0)], ['primary-lacks-entry']],
  ['a successor that has it', [primary(2, 1)], []],
  ['a successor that has received it since', [primary(2, 0), primary(2, 1)], []],
  ['a backup in a later epoch', [{ ...primary(2, 0), isPrimary: false }], []],
  ['a predecessor', [primary(0, 0)], []],
])('an acknowledgement beside %s', (_name, states, codes) => {
  const stage = new Stage(sim.primaryBackupInvariants({ view: (state) => state })).set('n1', primary(1, 1));
  for (const state of states) stage.set('n2', state);
  stage.set('n1', primary(1, 1, 1));
  expect(stage.verdicts().flatMap(({ witness }) => witness?.violation.code ?? [])).toEqual(codes);
});

test.each([
  [1, 'violated'],
  [3, 'held'],
])('a timestamp that changes in place from 2 to %d is %s', (count, status) => {
  const stamp = { clocks: [new Map([['a', 2]])] };
  const compare = (a, b) => a.clocks[0].get('a') - b.clocks[0].get('a');
  const stage = new Stage(sim.quorumReplicaInvariants({ stamps: () => [['k', stamp]], compare })).set('n1', {});
  stamp.clocks[0].set('a', count);
  expect(stage.set('n1', {}).verdicts()).toMatchObject([{ status }]);
});

test('a timestamp keeps its methods', () => {
  class Stamp {
    valueOf() {
      return 1;
    }
  }
  const stage = new Stage(sim.quorumReplicaInvariants({ stamps: () => [['k', new Stamp()]] }));
  expect(stage.set('n1', {}).set('n1', {}).violated()).toEqual([]);
});

test.each([
  [0.1, 0.2, 0.3, 'held'],
  [0.1 + 0.2, -0.3, 0, 'held'],
  [0.1, 0.2, 0.300_000_01, 'violated'],
  [1e12, 0.01, 1e12, 'violated'],
  [1e15, 1, 1e15, 'violated'],
])('the balances %d and %d with the total %d are %s', (a, b, total, status) => {
  const stage = new Stage([sim.conservation({ total, accounts: ['a', 'b'], mayBeNegative: true })]);
  stage.operate('c', 'read', '', undefined, { a, b });
  expect(stage.verdicts()).toMatchObject([{ status }]);
});
