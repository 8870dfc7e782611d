/** The checks of designs reject an unknown option, also in a nested object. */
import { expect, test } from '@jest/globals';
import { admittedRate, concurrentWrites, quorumValues, replicaConvergence } from '../../design/index.ts';

const node = { id: 'n1', index: 0 };
const name = 'check';
const limiter = { name, limiters: [node], targets: [node], limit: { rate: 1, per: '1s' } };
const ring = { nodes: [node], replicas: 1, readQuorum: 1, writeQuorum: 1 };

test.each([
  ['admittedRate', (more) => admittedRate({ ...limiter, ...more })],
  ['admittedRate.shared', (more) => admittedRate({ ...limiter, shared: { store: node, ...more } })],
  ['concurrentWrites.store', (more) => concurrentWrites({ name, store: { ...ring, ...more } })],
  ['quorumValues', (more) => quorumValues({ ...ring, ...more })],
  [
    'replicaConvergence.store',
    (more) => replicaConvergence({ name, within: '1s', groups: [[node]], store: { ...ring, ...more } }),
  ],
])('%s rejects an unknown option', (where, create) => {
  expect(() => create({})).not.toThrow();
  expect(() => create({ unknown: 1 })).toThrow(expect.objectContaining({ field: `${where}.unknown` }));
});
