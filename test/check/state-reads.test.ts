import { expect, test } from '@jest/globals';
import { stateReads } from '../../sim/check/core/state-reads.ts';

test.each([
  ['a mutable object is read field by field', (value) => value, { path: ['config', 'limits', 'max'], value: 3 }],
  ['a frozen object is read as a whole', Object.freeze, { path: ['config'] }],
])('%s, and later reads are recorded', (_, prepare, first) => {
  const state = { config: prepare({ limits: { max: 3 } }), count: 4 };
  const predicate = ({ nodes: [node] }) => node.state.config.limits.max >= node.state.count;
  expect(stateReads({ nodes: [{ id: 'n', state }] }, predicate)).toEqual([
    { node: 'n', ...first },
    { node: 'n', path: ['count'], value: 4 },
  ]);
});
