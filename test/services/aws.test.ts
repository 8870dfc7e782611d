import { expect, test } from '@jest/globals';
import { aws, s3, sqs } from '../../entries/programs.ts';
import { evidenceOf } from '../../explain/evidence/select.ts';
import { simulate } from '../programs/simulate.ts';
import { parseObservations } from '../real/recording.ts';

const run = (name, options) => simulate('test/services/aws', `scenarios.ts#${name}`, options);
const second = { node: 'cloud', at: '1500ms', for: '1s' };

test.each([
  [{ kind: 'brown-out', ...second, probability: 1 }, /^503 [45]03$/, '1,3 1,3'],
  [{ kind: 'brown-out', ...second, probability: 1, afterEffect: true }, /^500 500$/, '1,2,3 1,2,3'],
  [{ kind: 'kill', ...second }, /^ECONNREFUSED ECONNREFUSED$/, '1,3 1,3'],
  [{ kind: 'wipe', ...second, for: '100ms' }, /^200 200$/, '1,2,3 1,2,3'],
  [{ kind: 'destroy', node: 'cloud', at: '4s' }, /^200 200$/, '1,2,3 1,2,3'],
])('a fault fails requests and loses no acknowledged data: %j', async (fault, statuses, contents) => {
  const { lines, verdicts } = await run('shown', { faults: [fault] });
  expect(lines('app')).toEqual(['200 200', expect.stringMatching(statuses), '200 200']);
  expect(verdicts).toMatchObject([{ message: contents }]);
});

test.each([
  [{ at: 0, for: '1s' }, '200'],
  [{ at: '1s', for: '2s' }, '500'],
])('a brown-out with afterEffect fails a long poll only if it ends during the fault: %j', async (time, status) => {
  const faults = [{ kind: 'brown-out', node: 'cloud', probability: 1, afterEffect: true, ...time }];
  expect((await run('polling', { faults })).lines('app')).toEqual([status]);
});

test.each([
  ['empty', '500ms', 'no client has written'],
  ['mistyped', '2s', 'did you mean "files"'],
  ['unsupported', '2s', 'legal-hold'],
])('a check gets no verdict: %s', async (name, duration, reason) => {
  const { verdicts } = await run(name, { duration });
  expect(verdicts.filter(({ status }) => status !== 'undecided')).toEqual([]);
  expect(verdicts.at(-1).message).toContain(reason);
});

test.each([
  [() => s3({ bucket: ['a'] }), 's3.bucket'],
  [() => s3({ buckets: 'files' }), 's3.buckets'],
  [() => s3({ buckets: ['Files'] }), 's3.buckets'],
  [() => s3({ buckets: { files: null } }), 's3.buckets.files'],
  [() => s3({ buckets: { files: { objects: { a: {} } } } }), 's3.buckets.files.objects.a'],
  [
    () => s3({ buckets: { files: { notifications: [{ queue: 'q', events: ['put'] }] } } }),
    's3.buckets.files.notifications[0].events',
  ],
  [() => sqs({ queues: { q: { visibilityTimeout: 30 } } }), 'sqs.queues.q.visibilityTimeout'],
  [() => sqs({ queues: { q: { maxReceiveCount: 3 } } }), 'sqs.queues.q.deadLetterQueue'],
  [() => sqs({ queues: { 'q.fifo': { deadLetterQueue: 'dead' } } }), 'sqs.queues.q.fifo.deadLetterQueue'],
  [() => sqs({ duplicates: 2 }), 'sqs.duplicates'],
  [() => s3({ rareBehaviour: false }), 's3.rareBehaviour'],
  [() => aws({ ports: ['80'] }), 'aws.ports'],
  [() => aws({ hosts: ['http://a'] }), 'aws.hosts'],
])('an invalid option is rejected (%#)', (create, field) => {
  expect(create).toThrow(expect.objectContaining({ name: 'ConfigError', field }));
});

test.each([
  ['alwaysRare', true],
  ['neverRare', false],
])('rare behaviour follows its option: %s @slow', async (name, occurs) => {
  const { lines } = await run(name, { duration: '90s' });
  const behaviours = ['short batch', 'empty poll', 'aborted poll', 'slow purge', 'short page'];
  expect(parseObservations(lines('app'))).toEqual({
    ...Object.fromEntries(behaviours.map((behaviour) => [behaviour, String(occurs)])),
    messages: '10',
    redelivered: '1',
    'after the purge': '1',
    keys: 'a,b,c,d',
    conflict: '409 ConditionalRequestConflict',
    'same upload again': '404 NoSuchUpload',
  });
});

test('the evidence of a violation names rare behaviour, and recording does not change it @slow', async () => {
  const result = await run('alwaysRare', { duration: '90s', explain: true, record: 'full' });
  const notes = evidenceOf(result)
    .events.flatMap((event) => event.notes ?? [])
    .join();
  for (const word of ['short batch', 'aborted', 'purge', 'short page']) expect(notes).toContain(word);
  expect((await run('alwaysRare', { duration: '90s' })).digest).toBe(result.digest);
});

test('a wrong signature is rejected if the secret is known, and a gap otherwise', async () => {
  expect((await run('knownSecret')).lines('app')).toEqual(['403']);
  expect((await run('unknownSecret')).verdicts.at(-1)).toMatchObject({ status: 'undecided', gap: expect.anything() });
});
