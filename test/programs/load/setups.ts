/** The machines and checks of load.test.ts. */
import { closedLoop, openLoop } from '../../../models/client/workload.ts';
import { grpcLoad, httpLoad, testAuthority } from '../../../entries/programs.ts';
import { availabilitySlo, latencySlo, linearizable, register } from '../../../sim/index.ts';

const api = { main: 'server.mjs' };
const load = (path, options) => httpLoad({ url: `http://api:3000${path}`, ...options });

export const steady = () => ({
  programs: { api, users: load('/', { rate: '50/s' }) },
  checks: [latencySlo({ within: '50ms' }), availabilitySlo({ atLeast: 0.99 })],
});

export const queued = () => ({
  programs: { api, users: load('/slow', { workload: openLoop({ gap: '50ms', concurrency: 1 }) }) },
});

export const closed = () => ({
  programs: {
    api,
    users: load('/slow', { users: 3, think: '100ms', until: '2s' }),
    paced: load('/', { workload: closedLoop({ pace: '250ms', from: '1s', operations: 3 }) }),
  },
});

export const statuses = () => {
  const paths = ['/status/204', '/status/404', '/status/503', '/never'];
  const options = { users: 1, operations: 4, timeout: '200ms', requests: (n) => ({ path: paths[n] }) };
  return {
    programs: {
      api,
      usual: load('/', options),
      lenient: load('/', { ...options, okStatuses: [404, 503] }),
      lost: httpLoad({ url: 'http://api:1', users: 1, operations: 1 }),
    },
  };
};

export const mixed = () => ({
  programs: {
    api: { ...api, env: { ECHO: '1' } },
    other: api,
    users: httpLoad({
      url: ['http://api:3000/v1/', 'http://other:3000/v1/'],
      rate: 100,
      operations: 200,
      keepAlive: false,
      headers: { 'X-Tenant': 'a' },
      requests: [
        { path: 'items', weight: 3 },
        { path: 'orders', body: { item: 1 } },
        { path: 'never', weight: 0 },
      ],
    }),
  },
});

export const keyValue = () => ({
  programs: {
    api,
    users: load('/keys/a', {
      users: 2,
      think: '50ms',
      okStatuses: [200, 404],
      requests: (n, random) => (random() < 0.2 ? { method: 'PUT', body: n } : {}),
    }),
  },
  checks: [linearizable(register())],
});

export const secure = () => {
  const { cert, key } = testAuthority().issue('api');
  const options = { url: 'https://api:3000/', users: 1, operations: 2 };
  return {
    programs: {
      api: { ...api, env: { CERT: cert, KEY: key } },
      users: httpLoad(options),
      wary: httpLoad({ ...options, tls: { servername: 'bank' } }),
    },
  };
};

export const secureGrpc = () => {
  const { cert, key } = testAuthority().issue('api');
  const options = { target: 'api:443', method: 'Echo/Say', message: Buffer.from('tea'), users: 1, operations: 1 };
  return {
    programs: {
      api: { main: 'grpc-echo.mjs', env: { CERT: cert, KEY: key } },
      users: grpcLoad({ ...options, tls: true }),
      wary: grpcLoad({ ...options, tls: { servername: 'bank' } }),
    },
  };
};

export const binary = () => {
  const { buffer } = new TextEncoder().encode('teas');
  const bodies = [new DataView(buffer), new Uint16Array(buffer)];
  const requests = (n) => ({ method: 'PUT', body: bodies[n] });
  return { programs: { api, users: load('/keys/a', { users: 1, operations: 2, requests }) } };
};

export const mistaken = () => ({ programs: { api, users: load('/', { rate: 10, requests: () => ({ url: '/' }) }) } });

export const instances = () => ({
  programs: {
    api: { ...api, env: { ECHO: '1' }, instances: 2 },
    users: load('/', { rate: 40, requests: (n) => ({ path: `/${n % 2}` }) }),
  },
});

export const grpcInstances = () => {
  const { cert, key } = testAuthority().issue('api');
  return {
    programs: {
      api: { main: 'grpc-echo.mjs', env: { CERT: cert, KEY: key, ECHO: '1' }, instances: 2 },
      users: grpcLoad({ target: 'api:443', method: 'Echo/Say', message: Buffer.from('tea'), rate: 20, tls: true }),
    },
  };
};
