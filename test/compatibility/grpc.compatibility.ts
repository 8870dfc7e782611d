import { expect, test } from '@jest/globals';
import { throughCrash } from './through-crash.ts';

const CALLS = [
  'unary 7',
  'error 5 NOT_FOUND: no coffee for ada',
  'server stream 1 2 3',
  'client stream 6',
  'bidirectional 2 4 6',
  'deadline DEADLINE_EXCEEDED 200',
  'large true',
];
const RECOVERY = ['interrupted UNAVAILABLE', 'reconnected 7'];

test('@grpc/grpc-js, @grpc/proto-loader: unary calls, streams, deadlines, large messages and reconnection', async () => {
  const programs = { server: { main: 'server.cjs' }, client: { main: 'client.cjs' } };
  const { before, after } = await throughCrash('grpc', programs, 'server');
  expect(before('client')).toEqual(CALLS);
  expect(before('server')).toEqual(['cancelled']);
  expect(after('client')).toEqual(RECOVERY);
});
