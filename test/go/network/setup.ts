import { httpLoad, redis } from '../../../entries/programs.ts';

export const withRedis = () => ({ programs: { app: { main: '.', args: ['redis'] }, cache: redis() } });

export const withLoad = () => ({
  programs: {
    api: { main: '.', args: ['serve'] },
    client: { main: '.', args: ['get2', 'http://api/404/1ms', 'http://api/500/1ms'] },
    load: httpLoad({
      url: ['http://api/200/1ms', 'http://api/404/1ms', 'http://api/503/1ms'],
      users: 1,
      operations: 9,
    }),
  },
});
