import { aws, finalState, s3, sqs } from '../../../entries/programs.ts';

const env = { AWS_REGION: 'eu-west-1', AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test' };

export const s3Tour = () => ({
  programs: {
    storage: s3({ buckets: { files: { objects: { 'seed.txt': 'seed' } } }, rareBehaviour: 0 }),
    app: { main: 's3-tour.js', env },
  },
});

export const sqsTour = () => ({
  programs: {
    queue: sqs({ queues: { seeded: { messages: ['seed'] } }, duplicates: 0, rareBehaviour: 0 }),
    app: { main: 'sqs-tour.js', env },
  },
});

const buckets = { files: { notifications: [{ queue: 'uploads', prefix: 'in/' }] } };
const queues = { uploads: { visibilityTimeout: '2s' } };

const pipeline = (services) => ({
  programs: { ...services, app: { main: 'pipeline.js', env } },
  checks: ({ storage }) => [
    finalState('every upload is copied', () =>
      storage
        .objects('files', 'in/')
        .filter(({ key }) => storage.get('files', key.replace('in/', 'out/')) !== `/${key}`),
    ),
  ],
});

export const separate = () => pipeline({ storage: s3({ buckets }), queue: sqs({ queues }) });
export const together = () => pipeline({ storage: aws({ buckets, queues }) });
