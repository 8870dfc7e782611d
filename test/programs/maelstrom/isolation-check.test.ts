import { expect, test } from '@jest/globals';
import { isolationCheck } from '../../../programs/maelstrom/workloads/isolation-check.ts';
import { Stage } from '../../check/stage.ts';

test('the error code of a transaction is not read as its steps', () => {
  const stage = new Stage([isolationCheck('read committed', true)]);
  stage.operate('c', 'txn', '', [['w', 1, 1]], 13, 'info');
  stage.operate('c', 'txn', '', [['r', 1, null]], [['r', 1, 1]]);
  expect(stage.verdicts()).toMatchObject([{ status: 'held' }]);
});
