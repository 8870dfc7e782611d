/** Compares combinators, retries, timers and the CPU with their closed forms. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { CallError, defineActor, fixedBackoff, s } from '../../sim/index.ts';
import { drive, logOf, newWorld, runner } from '../support/bare-world.ts';

const outcomes = fc.array(fc.constantFrom('ok', 'definite', 'indefinite'), { minLength: 1, maxLength: 4 });

function* ending(ctx, outcome, after) {
  yield* ctx.sleep(after);
  if (outcome !== 'ok') throw new CallError('rejected', outcome, outcome, outcome === 'definite');
}

/** Returns how and when a wait ends. */
const endOf = (wait) =>
  logOf(function* (ctx, log) {
    const { ok, error } = yield* ctx.attempt(wait(ctx));
    log([ok ? 'ok' : error.definite ? 'definite' : 'indefinite', ctx.clock.monotonic]);
  })[0];

test('`any` ends with the first success, and its failure is definite only if every failure is', async () => {
  const property = fc.property(outcomes, (all) => {
    const failure = [all.includes('indefinite') ? 'indefinite' : 'definite', all.length];
    const end = endOf((ctx) => ctx.any(all.map((outcome, i) => ending(ctx, outcome, i + 1))));
    expect(end).toEqual(all.includes('ok') ? ['ok', all.indexOf('ok') + 1] : failure);
  });
  await fc.assert(property);
});

test('a retry stops at a success or an error that is not retryable, and adds the requested delay', async () => {
  const property = fc.property(outcomes, (all) => {
    const backoff = fixedBackoff({ attempts: all.length, base: 10, retryable: ({ definite }) => definite });
    const policy = { ...backoff, told: () => 100 };
    const last = all.findIndex((outcome, i) => outcome !== 'definite' || i === all.length - 1);
    expect(endOf((ctx) => ctx.retry(policy, (n) => ending(ctx, all[n - 1], 1)))).toEqual([all[last], 1 + 111 * last]);
  });
  await fc.assert(property);
});

test('timers and sleeps that begin on a frozen clock take their whole time after it resumes', () => {
  const world = newWorld();
  const fired = [];
  function* sleeper(ctx) {
    yield* ctx.sleep(20);
    fired.push(world.now);
  }
  const actor = defineActor({
    role: 'sleeper',
    init: () => ({}),
    start(_state, ctx) {
      ctx.setTimer('tick', 10);
      ctx.spawn(sleeper(ctx));
    },
    timers: { tick: () => void fired.push(world.now) },
  });
  world.node('n', { actor });
  const { clock } = world.named('n');
  clock.freeze('monotonic');
  world.at(500, { fire: () => clock.unfreeze('monotonic') });
  drive(world, s(1));
  expect(fired).toEqual([510, 520]);
});

test.each([3, 3_000])('the cost per message queues %i messages on the CPU, in order', (length) => {
  const world = newWorld();
  const handled = [];
  const actor = defineActor({ role: 'sink', init: () => ({}), on: { put: (_, n) => void (handled[n] = world.now) } });
  const sink = world.node('sink', { actor, cpu: { servers: 1 }, perMessage: { kind: 'constant', value: 7 } });
  const source = runner(function* (ctx) {
    for (let n = 0; n < length; n++) ctx.send(sink, 'put', n);
    yield* ctx.sleep(1);
  });
  world.node('source', { actor: source });
  drive(world, s(1));
  expect(handled).toEqual(Array.from({ length }, (_, n) => 1_000 + 7 * (n + 1)));
});

test.each([
  ['queued', 50, 100],
  ['running', 130, 70],
  ['finished', 250, 0],
])('work that is interrupted while %s uses the core only for its completed part', (_name, after, left) => {
  function* body(ctx, log) {
    const job = ctx.interruptibleWork(100);
    yield* ctx.all([ctx.work(100), ctx.race([job, ctx.sleep(after)]), ctx.work(100)]);
    log([job.left, ctx.clock.monotonic]);
  }
  expect(logOf(body, { cpu: { servers: 1 } })).toEqual([[left, 300 - left]]);
});
