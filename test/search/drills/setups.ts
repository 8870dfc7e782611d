import { httpLoad } from '../../../programs/index.ts';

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
