import { describe, expect, test } from '@jest/globals';
import { bundledScenarios } from '../../scenarios/index.ts';
import {
  always,
  defineActor,
  defineScenario,
  eventually,
  holds,
  ms,
  nemesisOf,
  profileNamed,
  RandomStream,
  run,
  s,
  SearchSpace,
  sometimes,
} from '../../sim/index.ts';
import { readParams } from '../../sim/run/params.ts';
import { evaluatedPilotRun } from '../../sim/run/pilot-verdicts.ts';
import { resolveLimits } from '../../sim/faults/nemesis/limits.ts';
import { Reactor } from '../../sim/faults/nemesis/reactor.ts';
import { outcomeFrom } from '../../sim/search/coverage/outcome.ts';
import { attempt } from '../../sim/search/trials/trial.ts';

const ticker = defineActor({
  role: 'server',
  init: () => ({ ticks: 0 }),
  start: (_state, ctx) => ctx.setTimer('tick', ms(50)),
  timers: {
    tick(state, ctx) {
      state.ticks++;
      ctx.setTimer('tick', ms(50));
    },
  },
});

const NODES = ['a', 'b', 'c'];
const fewestTicks = (view) => Math.min(...NODES.map((id) => view.state(id)?.ticks ?? 0));

const tickers = (checks, onBuild = (_world) => {}) =>
  defineScenario({
    name: 'tickers',
    question: 'Do the nodes tick?',
    duration: s(5),
    build({ world }) {
      onBuild(world);
      for (const id of NODES) world.node(id, { actor: ticker });
      return {};
    },
    checks,
    expect: holds(),
    recovery: false,
    nemesis: { limits: { quietBefore: '200ms', quietAfter: '1s' } },
  });

/** Requires each result of a pilot run to equal that of the plain run, and returns those results. */
function pilotResults(scenario, count) {
  const nemesis = nemesisOf(scenario);
  const params = readParams(scenario.params, undefined);
  return Array.from({ length: count }, (_, i) => String(i)).flatMap((seed) => {
    const reactor = new Reactor(
      {
        topology: nemesis.topology,
        profile: profileNamed('mixed'),
        limits: resolveLimits(nemesis.limits, nemesis.topology, false),
      },
      new RandomStream(seed, 'test'),
    );
    const { faults, result } = evaluatedPilotRun(scenario, { seed, params }, reactor, (same) => same);
    if (result === undefined) return [];
    expect(JSON.stringify(result)).toBe(JSON.stringify(run(scenario, { seed, faults })));
    return [result];
  });
}

/** Some moves need a peer, which tickers lack. With all families, the pilot finds a fault. */
const MIXED = profileNamed('mixed');

const spaceOf = (scenario) =>
  new SearchSpace(scenario, { seed: 's', profile: profileNamed('crashes'), strategy: 'reactive' });

describe('the result of a pilot run equals that of its rerun', () => {
  test('for liveness that holds in some schedules and not in others', () => {
    const checks = () => [eventually('warm', (view) => fewestTicks(view) >= 25, { within: '300ms' })];
    const statuses = pilotResults(tickers(checks), 20).map(({ status }) => status);
    expect(new Set(statuses)).toEqual(new Set(['held', 'violated']));
  });

  test('for a liveness predicate that remembers its first call', () => {
    const checks = () => {
      let first;
      return [eventually('later', ({ now }) => now > (first ??= now) + ms(200), { within: '300ms' })];
    };
    expect(pilotResults(tickers(checks), 10).length).toBeGreaterThan(2);
  });

  test.each([
    ['stale-shard-map-fenced', 'eventually'],
    ['read-skew', 'eventually'],
    ['retry-storm-budgeted', 'slo'],
    ['stale-read-write-back', 'slo'],
  ])('for %s, with a check of the kind %s @slow', (name, kind) => {
    const results = pilotResults(
      bundledScenarios.find((one) => one.name === name),
      4,
    );
    expect(results.flatMap(({ verdicts }) => verdicts.map((verdict) => verdict.kind))).toContain(kind);
  });
});

describe('a reactive search', () => {
  test.each([
    ['reads when the faults will heal', () => always('x', ({ now, healedAt = 0 }) => now > ms(100) || healedAt < s(1))],
    ['counts future faults', () => always('x', ({ now, faults }) => now > ms(100) || faults.length < 2)],
    ['is met after the faults', () => sometimes('x', ({ now, healedAt = Infinity }) => now >= healedAt)],
    ['requires liveness', () => eventually('x', (view) => fewestTicks(view) >= 5, { within: '1s' })],
  ])('has the outcomes of plain runs if a check %s', (_, check) => {
    const scenario = tickers(() => [check()]);
    const space = spaceOf(scenario);
    for (let index = 1; index <= 10; index++) {
      const trial = space.trial(index);
      const plain = outcomeFrom(index, trial, attempt(space.scenario, trial), false, space);
      expect(space.outcome(index)).toEqual(plain);
      expect(space.evaluate(index, { needsDigest: false })).toEqual({ ...plain, digest: '' });
    }
  });

  test('ends with the error of a check that throws during a fault', () => {
    const space = spaceOf(tickers(() => [always('x', (view) => view.state('a').ticks >= 0)]));
    expect(() => {
      for (let index = 1; index <= 10; index++) space.evaluate(index, { needsDigest: false });
    }).toThrow(/the check “x”, at .* while a was down, threw TypeError/);
  });

  // Three more runs before the first schedule show that no node reads its wall clock. The scenario's own run comes first,
  // and replaces that schedule if it fails.
  test.each([
    [true, [6, 1, 1, 1]],
    [false, [1, 1, 4, 1]],
  ])('reruns only its sample: the check returns %s', (answer, expected) => {
    let runs = 0;
    const scenario = tickers(
      () => [always('x', () => answer)],
      () => void runs++,
    );
    const space = new SearchSpace(scenario, {
      ...spaceOf(scenario).options,
      profile: MIXED,
      freeze: false,
    });
    const counts = expected.map((_, index) => {
      runs = 0;
      space.outcome(index);
      return runs;
    });
    expect(counts).toEqual(expected);
  });

  test.each([0, 1])('reports a rerun that differs: %i µs leak from run to run', (leak) => {
    let at = 1;
    let differences = 0;
    const scenario = tickers(
      () => [],
      (world) => void world.at((at += leak), { fire() {} }),
    );
    const space = new SearchSpace(scenario, {
      ...spaceOf(scenario).options,
      profile: MIXED,
      freeze: false,
    });
    space.evaluate(0, { needsDigest: false, diverged: () => void differences++ });
    expect(differences).toBe(leak);
  });
});

test('a search without digests still tells that a system has not recovered @slow', () => {
  const space = spaceOf(bundledScenarios.find(({ name }) => name === 'retry-storm'));
  const index = [1, 2, 3, 4, 5, 6, 7, 8].find((i) => space.outcome(i).ways.includes('not recovered'));
  expect(index).toBeDefined();
  expect(space.evaluate(index, { needsDigest: false }).ways).toContain('not recovered');
});
