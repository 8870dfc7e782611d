import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { crashInRecovery } from '../../bench/deep-bugs/crash-in-recovery.ts';
import { earlyAck } from '../../bench/deep-bugs/early-ack.ts';
import {
  always,
  ConfigError,
  defineActor,
  defineScenario,
  holds,
  ms,
  nemesisOf,
  parseSchedule,
  run,
  s,
  scheduleJson,
} from '../../sim/index.ts';
import { faultSchedules, orreryMatchers, scenarioRuns, seeds } from '../../testing/index.ts';
import { runDetails } from '../support/run-details.ts';

expect.extend(orreryMatchers);

/** Five peers that send to each other at random times, so that no two seeds have the same steps. */
const chatter = (limits) =>
  defineScenario({
    name: 'chatter',
    question: 'Do the faults stay within the limits?',
    duration: s(2),
    recovery: false,
    build({ world }) {
      const peers = world.refs('n', 5);
      const wait = (_state, ctx) => ctx.setTimer('talk', ctx.random.between(ms(20), ms(400)));
      const talk = (state, ctx) => {
        for (const peer of peers) if (ctx.random.chance(0.4)) ctx.send(peer, ctx.random.pick(['a', 'b']), {});
        wait(state, ctx);
      };
      const actor = defineActor({
        role: 'peer',
        init: () => ({}),
        start: wait,
        timers: { talk },
        on: { a() {}, b() {} },
      });
      for (const peer of peers) world.node(peer, { actor });
      return {};
    },
    checks: () => [always('all is well', () => true)],
    nemesis: { profiles: ['crashes', 'mixed'], limits },
    expect: holds(),
  });

const sample = (scenario, options, numRuns) =>
  fc.sample(fc.tuple(faultSchedules(scenario, options), seeds()), { seed: 1, numRuns });

/** Runs the schedule, and checks the faults that it resolves to. Returns their number. */
function expectWithinLimits(scenario, faults, seed, { down, longest }) {
  const result = run(scenario, { faults, seed });
  expect(result.status).toBe('held');
  const resolved = parseSchedule(result.schedule);
  const downs = resolved.filter(({ kind }) => ['crash', 'pause', 'disk-full', 'fsync-fail'].includes(kind));
  for (const fault of resolved) {
    expect(fault.at).toBeGreaterThanOrEqual(ms(200));
    expect(fault.at + (fault.for ?? 0)).toBeLessThanOrEqual(ms(1500));
    expect(fault.for ?? 0).toBeLessThanOrEqual(longest);
    expect(JSON.stringify(fault)).not.toContain('n1');
    expect(downs.filter((one) => one.at <= fault.at && fault.at <= one.at + one.for).length).toBeLessThanOrEqual(down);
  }
  return resolved.length;
}

describe('fault schedules that are aimed at steps', () => {
  test.each([
    [{ maxConcurrentDown: 1 }, { down: 1, longest: s(2) }],
    [{ maxDuration: '300ms' }, { down: 2, longest: ms(300) }],
  ])('keep the limits %j under another seed, also if a step never occurs @slow', async (limits, bounds) => {
    const scenario = chatter({ ...limits, spare: ['n1'] });
    const aimed = (await sample(scenario, { strategy: 'reactive' }, 200)).filter(([faults]) => faults[0]?.after);
    const started = aimed.map(([faults, seed]) => expectWithinLimits(scenario, faults, seed, bounds));
    expect(aimed.length).toBeGreaterThan(150);
    expect(started.some((count, i) => count < aimed[i][0].length)).toBe(true);
    expect(started.filter((count) => count > 0).length).toBeGreaterThan(100);
  });

  test('shrink to valid schedules that keep the limits @slow', async () => {
    const scenario = chatter({ maxConcurrentDown: 1, spare: ['n1'] });
    const arbitrary = faultSchedules(scenario, { strategy: 'reactive' });
    const { counterexample } = await runDetails(
      fc.property(arbitrary, (faults) => faults.length < 8),
      { seed: 1, endOnFailure: true },
    );
    const smaller = [...arbitrary.shrink(counterexample[0], undefined)];
    expect(smaller.length).toBeGreaterThan(20);
    for (const { value } of smaller) {
      expect(parseSchedule(scheduleJson(value))).toEqual(value);
      expectWithinLimits(scenario, value, 'a', { down: 1, longest: s(2) });
    }
  });

  test('are about half of the default schedules, and none of the random ones', async () => {
    const aimed = async (strategy) =>
      (await sample(chatter({}), { strategy }, 20)).filter(([faults]) => faults[0]?.after).length;
    expect(await aimed(undefined)).toBeGreaterThan(4);
    expect(await aimed(undefined)).toBeLessThan(16);
    expect(await aimed('random')).toBe(0);
    const runs = await fc.sample(scenarioRuns(chatter({}), { strategy: 'reactive' }), { seed: 1, numRuns: 5 });
    expect(runs.some(({ faults }) => faults[0]?.after)).toBe(true);
    await expect(aimed('systematic')).rejects.toThrow(ConfigError);
  });

  test('give way to random ones under a profile without aimed moves', async () => {
    const scenario = chatter({});
    const schedules = (await sample(scenario, { strategy: 'reactive', profile: 'releases' }, 5)).flatMap(
      ([faults]) => faults,
    );
    expect(schedules.length).toBeGreaterThan(0);
    expect(schedules.every(({ at }) => at < nemesisOf(scenario).topology.end)).toBe(true);
  });

  describe.each([
    [earlyAck.name, earlyAck, 1],
    [crashInRecovery.name, crashInRecovery, 3],
  ])('of %s @slow', (_name, bug, most) => {
    const check = (params, options) =>
      runDetails(
        fc.property(faultSchedules(bug, { params, ...options }), seeds(), (faults, seed) => {
          expect(run(bug, { faults, seed, params })).toHold();
        }),
        { seed: 1, numRuns: 80 },
      );

    test('find and shrink the bug that random times miss', async () => {
      const { counterexample, errorInstance } = await check({ fixed: false });
      const [faults, seed] = counterexample;
      expect(faults.length).toBeLessThanOrEqual(most);
      expect(run(bug, { faults, seed })).toViolate();
      expect(errorInstance.message).toContain(`Seed: ${seed}`);
      expect((await check({ fixed: false }, { strategy: 'random' })).failed).toBe(false);
    });

    test('pass once it is fixed', async () => {
      expect((await check({ fixed: true })).failed).toBe(false);
    });
  });
});
