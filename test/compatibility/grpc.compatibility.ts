import { expect, test } from '@jest/globals';
import { testAuthority } from '../../entries/programs.ts';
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
  expect(before('server')).toEqual(['caller unknown', 'cancelled']);
  expect(after('client')).toEqual(RECOVERY);
});

test('@grpc/grpc-js: the same calls with mutual TLS, which rejects clients without a trusted certificate', async () => {
  const { ca: CA } = testAuthority().issue('server');
  const identity = ({ cert, key }) => ({ CA, CERT: cert, KEY: key });
  const programs = {
    server: { main: 'server.cjs', env: identity(testAuthority().issue('server')) },
    client: { main: 'client.cjs', env: identity(testAuthority().issue('client')) },
    anonymous: { main: 'client.cjs', env: { CA } },
    stranger: { main: 'client.cjs', env: identity(testAuthority('other').issue('stranger')) },
  };
  const { before, after, lines } = await throughCrash('grpc', programs, 'server');
  expect(before('client')).toEqual(CALLS);
  expect(before('server')).toEqual(['caller client', 'cancelled']);
  expect(after('client')).toEqual(RECOVERY);
  expect([...lines('anonymous'), ...lines('stranger')]).toEqual(['rejected UNAVAILABLE', 'rejected UNAVAILABLE']);
});
