import { expect, test } from '@jest/globals';
import { impliedInitial, retypedValue } from '../../cli/load/implied-values.ts';
import { Stage } from '../check/stage.ts';

test.each(['fail', 'info'])('the error code of a transaction with the outcome %s is not read as steps', (outcome) => {
  const stage = new Stage([]);
  stage.operate('c', 'txn', '', [['r', 'x', null]], [['r', 'x', '1']]);
  stage.operate('c', 'txn', '', [['w', 'x', 1]], 'conflict', outcome);
  expect(impliedInitial(stage.operations)).toEqual({ value: '1', isCertain: true });
  expect(retypedValue(stage.operations)).toEqual({ read: '1', written: 1 });
});
