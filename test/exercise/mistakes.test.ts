/** A mistake in an exercise is an error that names its place, even if the user's code catches it. */
import { expect, test } from '@jest/globals';
import { crash, exercise } from '../../sim/index.ts';
import { exerciseOf, play } from './play.ts';

const setUp = () => ({ use() {} });
const errorIn = (field) => expect.objectContaining({ name: 'ConfigError', field });

test.each([
  ['exercise.timescale', { timescale: undefined }],
  ['exercise.timescale', { timescale: 200 }],
  ['exercise.timescale', { timescale: '25h' }],
  ['exercise.clockSteps', { clockSteps: true }],
  ['exercise.setUp', { setUp: undefined }],
  ['exercise.setUp', { main: './set-up.ts' }],
  ['exercise.setup', { setup: setUp }],
  ['scenario.name', { name: 'My queue' }],
])('%s is rejected in %j', (field, fields) => {
  expect(() => exercise({ name: 'probe', timescale: '1s', setUp, ...fields })).toThrow(errorIn(field));
});

test('a timescale is from 2 ms to 24 h, and only a number gets advice about its unit', () => {
  const create = (timescale) => () => exercise({ name: 'probe', timescale, setUp });
  for (const timescale of ['2ms', '24h']) expect(create(timescale)).not.toThrow();
  expect(create(200)).toThrow("'200ms'");
  expect(create('1ms')).toThrow(/24 h\.?$/);
});

const withTool = (use) => (t) => {
  try {
    use(t);
  } catch {
    // The error must not depend on the user's code passing it on.
  }
  return setUp();
};

test.each([
  ["t.fake('a').atonce", (t) => t.fake('a', { atonce: 2 })],
  ["t.fake('a').atOnce", (t) => t.fake('a', { atOnce: 0 })],
  ["t.fake('a').closes", (t) => t.fake('a', { closes: 'a' })],
  ["t.fake('a').freshFor", (t) => t.fake('a', { freshFor: 'absent' })],
  ["t.fake('a').cached", (t) => t.fake('a', { cached: '1s' })],
  ["t.fake('a').cached.for", (t) => t.fake('a', { cached: { for: 200 } })],
  ["t.fake('a').cached.until", (t) => t.fake('a', { cached: { until: 'absent' } })],
  ["t.store('a')", (t) => t.store('a', { misses: false })],
  ['t.closing.workAfter', (t) => t.closing(() => {}, { workAfter: false })],
  ["t.fake('a').atOnce", (t) => t.fake('a', { atOnce: 1_000 })],
  ["t.fake('a').fails", (t) => t.fake('a', { fails: 'throw' })],
  ["t.fake('a').perKey", (t) => t.fake('a', { perKey: true })],
  ["t.fake('a').rateLimit.window", (t) => t.fake('a', { rateLimit: { limit: 2, window: 200 } })],
  ["t.fake('a').rateLimit.limit", (t) => t.fake('a', { rateLimit: { rate: 2, limit: 2 } })],
  ["t.fake('a').onceFor", (t) => t.fake('a', { inOrder: true })],
  ["t.fake('a').onceFor", (t) => t.fake('a', { onceFor: 'push' })],
  ["t.fake('a').avoided.for", (t) => t.fake('a', { avoided: { failures: 2 } })],
  ["t.fake('a').avoided", (t) => t.fake('a', { avoided: true })],
  ["t.fake('a').avoided.failures", (t) => t.fake('a', { avoided: { within: '1s', failures: 2 } })],
  ["t.fake('a').rateLimit", (t) => t.fake('a', { rateLimit: 2 })],
  ["t.fake('a').rateLimit.fixed", (t) => t.fake('a', { rateLimit: { limit: 2, window: '1s', fixed: 1 } })],
  ["t.fake('a').rateLimit.burst", (t) => t.fake('a', { rateLimit: { limit: 2, window: '1s', burst: 1 } })],
  ["t.fake('a').onceFor", (t) => t.fake('a', { onceFor: [] })],
  ["t.fake('a').onceFor", (t) => t.fake('a', { retries: 1 })],
  ['the text of t.check', (t) => t.check(true, ' ')],
  ['the text of t.check', (t) => Array.from({ length: 201 }, (_, i) => t.check(true, `value ${i}`))],
  ['t.calm', (t) => t.calm(() => t.calm(() => {}))],
  ["t.store('a')", (t) => t.store('a', { ttl: '1s' })],
  ["t.store('a')", (t) => t.store('a', { reads: 'use' })],
  ['the name of a fake', (t) => t.fake({ atOnce: 2 })],
  ['the name of a fake', (t) => [t.fake('a'), t.store('a')]],
  ['the last argument of a', (t) => t.fake('a', { callback: true })(1)],
  [
    'the value in a.set(k, 7)',
    (t) =>
      t
        .store('a', { reads: 'use', writes: 'use' })
        .set('k', 7)
        .catch(() => {}),
  ],
  ['the text of t.check', (t) => t.check('holds', true)],
  ["the condition of t.check('a')", (t) => t.check(() => false, 'a')],
  ["the condition of t.check('a')", (t) => t.check(Promise.resolve(false), 'a')],
  ['the argument of t.calm', (t) => t.calm(undefined)],
])('%s is rejected (%#)', async (field, use) => {
  await expect(play(exerciseOf(withTool(use)))).rejects.toThrow(errorIn(field));
});

test.each([
  ['the result of setUp', () => {}],
  ['the result of setUp', () => [() => {}]],
  [
    'the result of setUp',
    () =>
      new (class Queue {
        push = () => {};
      })(),
  ],
  ['the result of setUp', (t) => ({ close: t.closing(() => {}) })],
  ['the action push', () => ({ push: 1 })],
  ['the action push', () => ({ *push() {} })],
  ["t.fake('a')", (t) => ({ use: () => t.fake('a')() })],
])('%s is rejected (%#)', async (field, given) => {
  await expect(play(exerciseOf(given))).rejects.toThrow(errorIn(field));
});

test('a repro whose action is gone is rejected', async () => {
  await expect(play(exerciseOf(setUp), { 'call 1': { action: 'push' } })).rejects.toThrow(
    errorIn("the repro's call 1"),
  );
});

test('faults are rejected', async () => {
  const faults = [crash({ node: 'app', at: '1s', for: '1s' })];
  await expect(play(exerciseOf(setUp), {}, { faults })).rejects.toThrow(errorIn('faults'));
});

test('a class that keeps the fake of an earlier run is rejected', async () => {
  let task;
  const scenario = exerciseOf((t) => ((task ??= t.fake('task')), { use: ({ id }) => task(id) }));
  await expect(play(scenario).then(() => play(scenario))).rejects.toThrow(/main: /);
});

test('an exception of setUp fails the run', async () => {
  await expect(play(exerciseOf(() => Promise.reject(new Error('no config'))))).rejects.toThrow(/no config/);
});

test('a run may have 200 checks of its own, and repeat them', async () => {
  const repeat = (t) => Array.from({ length: 400 }, (_, i) => t.check(true, `value ${i % 200}`));
  const { verdicts } = await play(exerciseOf(withTool(repeat)));
  expect(verdicts.filter(({ message }) => message === 'true 2 times')).toHaveLength(200);
});
