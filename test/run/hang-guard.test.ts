/** The guard against endless loops, around a stub of a world. No outcome depends on the speed of the host. */
import { AsyncLocalStorage, AsyncResource, executionAsyncId } from 'node:async_hooks';
import { expect, test } from '@jest/globals';
import { override } from '../../sim/async/overlay.ts';
import { hangGuardOf } from '../../sim/run/hangs/hang-guard.ts';
import { hostTime, returnsWithin } from '../../sim/run/hangs/interrupt.ts';
import { hangsOf } from '../../sim/run/hangs/known-hangs.ts';
import { inOwnAsyncContext } from '../../sim/run/hangs/repair.ts';
import { Sampler } from '../../sim/run/hangs/sampler.ts';

const HOUR_MS = 3_600_000;
const custom = { guard: {}, actor: { spec: {} } };

function worldOf(fields, hasCustomActors = true) {
  const booted = [];
  return {
    booted,
    now: 0,
    nodes: [custom],
    cleanUps: [],
    booting: { id: 'w', role: 'worker' },
    guards: { hasCustomActors },
    start: () => booted.push('at once'),
    *bootEach() {
      for (const id of 'ab') yield booted.push(id);
    },
    ...fields,
  };
}

const guardOf = (world, eventTimeout = '1h', scenario = {}) =>
  hangGuardOf(world, { scenario, seed: 'my-seed', params: {}, limits: { eventTimeout } });

// oxlint-disable-next-line require-yield -- It is a single slice.
function* once(act) {
  return act();
}

function spin() {
  for (;;);
}

function busyFor(ms) {
  for (const end = hostTime() + ms; hostTime() < end;);
}

const PROGRAM = { spec: { process: {} } };

test.each([
  ['custom actors and a model', [custom, { actor: { spec: {} } }], true, ['a', 'b']],
  ['a custom actor that only looks like a program', [{ ...custom, actor: PROGRAM }], true, ['a', 'b']],
  ['only models', [], false, ['a', 'b']],
  ['a program', [custom, { actor: PROGRAM }], true, ['at once']],
])('a world with %s is timed only if it can be interrupted', (_, nodes, hasCustomActors, booted) => {
  const world = worldOf({ nodes }, hasCustomActors);
  const guard = guardOf(world);
  guard.run(guard.boot());
  expect([world.booted, guard.isSliceOver === undefined]).toEqual([booted, booted.length === 1]);
});

test('a run continues over its slices, and remembers its longest event', () => {
  const scenario = {};
  const guard = guardOf(worldOf(), '1h', scenario);
  const ends = [];
  function* slices() {
    for (const ms of [3, 0]) yield ends.push((busyFor(ms), guard.isSliceOver()));
    return 'done';
  }
  const before = hostTime();
  expect([guard.run(slices()), ends]).toEqual(['done', [false, false]]);
  expect(hangsOf(scenario).longestMs).toBeGreaterThanOrEqual(3);
  expect(hangsOf(scenario).longestMs).toBeLessThanOrEqual(hostTime() - before);
});

test('an interrupted run names its event, and cleans up the runs inside it, the last step first', () => {
  const cleaned = [];
  let hasLooped = false;
  const cleaning = (...names) => worldOf({ cleanUps: names.map((name) => () => cleaned.push(name)) });
  const nested = (world, act) => () => guardOf(world).run(once(act));
  const inner = nested(
    cleaning('a', 'b'),
    nested(cleaning('c'), () => ((hasLooped = true), spin())),
  );
  const act = () => (nested(cleaning('finished'), () => {})(), inner());
  const guard = guardOf(cleaning('own'), '150ms');
  expect(() => guard.run(once(act))).toThrow(/^w \(worker\), booting/);
  // A slow host can be interrupted before the inner runs have started.
  if (hasLooped) expect(cleaned).toEqual(['c', 'b', 'a']);
});

test('after a hang, a slow event elsewhere is interrupted early, which only raises the next timeout', () => {
  const scenario = {};
  const hangs = hangsOf(scenario);
  hangs.add('earlier', [{ text: 'elsewhere.ts:1' }], HOUR_MS);
  const before = hangs.timeoutMs(HOUR_MS);
  expect(() => guardOf(worldOf(), '1h', scenario).run(once(spin))).toThrow(/was interrupted after/);
  expect(hangs.timeoutMs(HOUR_MS)).toBeGreaterThan(before);
});

test('an event that has used up its whole timeout is a hang, with the seed', () => {
  const scenario = {};
  // A slow host can begin the event late, which makes the interruption premature.
  const run = () => hangsOf(scenario).untilConclusive(() => guardOf(worldOf(), '20ms', scenario).run(once(spin)));
  expect(run).toThrow(/did not return within 20ms.*my-seed/);
  expect(hangsOf(scenario).has(20)).toBe(true);
});

test('a slice ends after a twentieth of the timeout, so that its last event has all of it', () => {
  const guard = guardOf(worldOf(), '2s');
  expect(guard.run(once(() => (busyFor(101), guard.isSliceOver())))).toBe(true);
});

test('a sampler interrupts each event that it has begun, and none after its stop', () => {
  // A process has one function for samples, which the guard's own sampler may still need.
  const restore = override(process, { [Symbol.for('orrery.sampler')]: {} });
  const sampler = new Sampler();
  const counts = [0, 0];
  for (const i of counts.keys()) {
    sampler.begin(() => counts[i]++);
    returnsWithin(60_000, () => {
      while (counts[i] < 2) hostTime();
    });
    sampler.stop();
  }
  const before = [...counts];
  busyFor(20);
  restore();
  expect([before.map((count) => count >= 2), counts]).toEqual([[true, true], before]);
});

test('work with a timeout returns, throws what it throws, or is interrupted', () => {
  const throwing = () => {
    throw Object.assign(new Error('own'), { code: 'ERR_SCRIPT_EXECUTION_TIMEOUT' });
  };
  expect([returnsWithin(Infinity, () => {}), returnsWithin(0.5, spin)]).toEqual([true, false]);
  expect(() => returnsWithin(HOUR_MS, throwing)).toThrow('own');
});

test('work in its own async context gets that context’s id, and leaves no store behind', () => {
  const storage = new AsyncLocalStorage();
  const seen = new AsyncResource('test').runInAsyncScope(() => {
    const isOwn = inOwnAsyncContext((id) => (storage.enterWith('inner'), id === executionAsyncId()));
    return [isOwn, storage.getStore()];
  });
  storage.disable();
  expect(seen).toEqual([true, undefined]);
});
