import { expect, test } from '@jest/globals';
import { isolationCheck } from '../../../programs/maelstrom/workloads/isolation-check.ts';
import { checkTransactions } from '../../../sim/index.ts';
import { Stage } from '../../check/stage.ts';

function afterIndefiniteWrite() {
  const stage = new Stage([isolationCheck('read committed', true)]);
  stage.operate('c', 'txn', '', [['w', 1, 1]], 13, 'info');
  stage.operate('c', 'txn', '', [['r', 1, null]], [['r', 1, 1]]);
  return stage;
}

test('the error code of a transaction is not read as its steps', () => {
  expect(afterIndefiniteWrite().verdicts()).toMatchObject([{ status: 'held' }]);
});

test('an undecided verdict keeps a cause other than the number of orders', () => {
  const stage = afterIndefiniteWrite();
  stage.operate('c', 'txn', '', [['w', 1, 1]]);
  const { message } = checkTransactions(stage.operations, 'read committed');
  expect(stage.verdicts()).toMatchObject([{ status: 'undecided', message }]);
});
