import { httpLoad, redis } from '../../../programs/index.ts';

export const withRedis = () => ({ programs: { app: { main: '.', args: ['redis'] }, cache: redis() } });

export const withLoad = () => ({
  programs: {
    api: { main: '.', args: ['serve'] },
    load: httpLoad({
      url: ['http://api/200/1ms', 'http://api/404/1ms', 'http://api/503/1ms'],
      users: 1,
      operations: 9,
    }),
  },
});
