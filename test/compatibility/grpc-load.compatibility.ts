import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { throughCrash } from './through-crash.ts';

const FOLDER = fileURLToPath(new URL('grpc', import.meta.url));

test('@grpc/grpc-js, @grpc/proto-loader: serves the calls of grpcLoad through a crash', async () => {
  const { operations, metrics } = await throughCrash('grpc', 'load.ts#steady', 'server');
  const between = (from, to) => operations.filter(({ invokedAt }) => invokedAt > from && invokedAt < to);
  for (const some of [between(0, 1.9e6), between(4.5e6, 5.9e6)])
    expect(new Set(some.map(({ outcome }) => outcome))).toEqual(new Set(['ok']));
  expect(between(2e6, 3e6).some(({ outcome }) => outcome !== 'ok')).toBe(true);
  const served = metrics.counters.find(({ scope, name }) => scope === 'server' && name === 'served');
  expect(served.value).toBeGreaterThanOrEqual(operations.filter(({ outcome }) => outcome === 'ok').length);
});

test('@grpc/proto-loader: encodes the unary and streaming calls of grpcLoad', async () => {
  const { operations } = await simulate(FOLDER, 'load.ts#kinds');
  const of = (node) =>
    operations.flatMap(({ client, f, outcome, output, error }) =>
      client === node ? [[f, outcome, output ?? error]] : [],
    );
  expect(of('users')).toMatchObject([
    ['Count', 'ok', { name: 'tea', amount: 7 }],
    ['Count', 'fail', 'NOT_FOUND'],
    ['Stall', 'info', expect.stringMatching(/timeout|DEADLINE_EXCEEDED/)],
    ['Watch', 'ok', [{ amount: 1 }, { amount: 2 }]],
    ['Total', 'ok', { amount: 5 }],
  ]);
  expect(of('raw')).toEqual([
    ['Count', 'ok', Buffer.of(0x0a, 1, 0x61, 0x10, 7, 0x1a, 0).toString('base64')],
    ['Missing', 'fail', 'UNIMPLEMENTED'],
  ]);
  expect(of('lost')).toEqual([['Count', 'fail', 'ECONNREFUSED']]);
  await expect(simulate(FOLDER, 'load.ts#misspelt')).rejects.toThrow('Stock/Count');
});
