import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { underRandomFaults } from './under-faults.ts';

const run = (name, options) => simulate('test/compatibility/aws', `scenarios.ts#${name}`, options);

test('@aws-sdk/client-s3: uses objects, listings, conditional writes, multipart uploads, versions and presigned URLs', async () => {
  const steps = ['endpoints', 'objects', 'conditions', 'listing', 'multipart', 'versions', 'presigned'];
  expect((await run('s3Tour', { duration: '10s' })).lines().slice(-steps.length)).toEqual(steps);
});

test('@aws-sdk/client-sqs: uses visibility timeouts, long polling, FIFO groups and dead-letter queues', async () => {
  const steps = ['endpoints', 'visibility', 'purge and tags', 'fifo', 'dead letters'];
  expect((await run('sqsTour', { duration: '90s' })).lines().slice(-steps.length)).toEqual(steps);
});

test('@aws-sdk/lib-storage: feeds a queue through event notifications under random faults @long', async () => {
  const options = { profiles: ['crashes', 'load'], duration: '16s' };
  for (const { verdicts } of await underRandomFaults('aws', 'scenarios.ts#separate', options))
    expect(verdicts).toMatchObject([{ status: 'held' }]);
});

test('@aws-sdk/s3-request-presigner: signs URLs in a worker while one machine throttles S3 and SQS', async () => {
  const faults = [{ kind: 'brown-out', node: 'storage', at: '2s', for: '3s', probability: 1 }];
  const { verdicts, lines } = await run('together', { duration: '12s', faults });
  expect(lines('app').join()).toMatch(/SlowDown|RequestThrottled|ServiceUnavailable/);
  expect(verdicts).toMatchObject([{ status: 'held' }]);
});
