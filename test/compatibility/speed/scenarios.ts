/** One client of each service. */
import * as programs from '../../../entries/programs.ts';

const withClient = (name, options) => () => ({
  programs: {
    service: programs[name](options),
    app: {
      main: 'client.js',
      args: [name],
      node: { supervisor: { first: '100ms' } },
      env: { AWS_REGION: 'us-east-1', AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test' },
    },
  },
});

export const redis = withClient('redis', {});
export const postgres = withClient('postgres', { engine: 'server', migrations: 'schema.sql' });
export const s3 = withClient('s3', { buckets: ['items'] });
export const sqs = withClient('sqs', { queues: ['items'] });
export const kafka = withClient('kafka', { topics: { items: {} }, initialRebalanceDelay: '0s' });
