import { aws, testAuthority } from '../../../entries/programs.ts';

export function protocols() {
  const { cert, key } = testAuthority().issue('server');
  return {
    programs: {
      server: { main: 'server.mjs', env: { CERT: cert, KEY: key } },
      client: { main: 'client.mjs' },
      cloud: aws({ buckets: ['uploads'], queues: ['jobs'] }),
    },
  };
}
