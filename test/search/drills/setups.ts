import { httpLoad, redis, sqs } from '../../../entries/programs.ts';

export const pool = () => ({
  programs: {
    server: { main: 'app.cjs', args: ['respond'] },
    api: { main: 'app.cjs', args: ['proxy'] },
    users: httpLoad({ url: 'http://api', rate: '5/s', timeout: '3s' }),
  },
});

export const lock = () => ({
  programs: {
    api: { main: 'app.cjs', args: ['locking'] },
    users: httpLoad({ url: 'http://api', rate: '12/s', timeout: '5s' }),
  },
});

const withClient = (server, role) => ({ programs: { server, client: { main: 'app.cjs', args: [role] } } });

export const clearedTimeout = () => withClient({ main: 'app.cjs', args: ['echo'] }, 'ping');
export const redisExpiry = () => withClient(redis(), 'renew');
export const visibilityTimeout = () => withClient(sqs({ queues: { jobs: {} } }), 'receive');
