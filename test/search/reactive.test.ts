import { describe, expect, test } from '@jest/globals';
import { bundledScenarios } from '../../scenarios/index.ts';
import {
  defineActor,
  defineScenario,
  holds,
  ms,
  nemesisOf,
  profileNamed,
  RandomStream,
  run,
  s,
  schedule,
  SearchSpace,
} from '../../sim/index.ts';
import { resolveLimits } from '../../sim/faults/nemesis/limits.ts';
import { Reactor } from '../../sim/faults/nemesis/reactor.ts';
import { pilotRun } from '../../sim/run/pilot.ts';

const named = (name) => bundledScenarios.find((one) => one.name === name);

/** Returns the digests of the events of a pilot run, and of the plain run with its schedule. */
function digestsOf(scenario, profile, seed) {
  const { topology, limits } = nemesisOf(scenario);
  const digests = [];
  const watched = {
    ...scenario,
    build(context) {
      const { world, duration } = context;
      world.at(duration - 1, { fire: () => digests.push(world.digest.hex()) });
      return scenario.build(context);
    },
  };
  const resolved = resolveLimits(limits, topology, profile.unrestricted);
  const reactor = new Reactor({ topology, profile, limits: resolved }, new RandomStream(seed, 'test'));
  const faults = pilotRun(watched, { seed }, { until: topology.end, step: (step, live) => reactor.step(step, live) });
  run(watched, { seed, faults: schedule(faults) });
  return { digests, faults };
}

describe('a pilot run', () => {
  test.each(['mixed', 'incidents', 'safety'])('has the events of the plain run with its schedule: %s @slow', (name) => {
    let count = 0;
    for (let seed = 0; seed < 3; seed++) {
      const { digests, faults } = digestsOf(named('raft-partition'), profileNamed(name), String(seed));
      expect(digests).toEqual([digests[0], digests[0]]);
      count += faults.length;
    }
    expect(count).toBeGreaterThan(5);
  });
});

describe('the strategies', () => {
  const space = (strategy, profile = 'crashes') =>
    new SearchSpace(named('raft-partition'), { seed: 's', profile: profileNamed(profile), strategy });

  test('alternate by default', () => {
    const both = space(undefined);
    expect(both.trial(23)).toEqual(space('random').trial(3));
    expect(both.trial(7)).toEqual(space('storm').trial(3));
    expect(both.trial(29)).toEqual(space('reactive').trial(3));
  });

  test('give a random schedule if a profile has no aimed moves', () => {
    const reactive = space('reactive', 'load').trial(0);
    expect(reactive.faults).not.toEqual([]);
    expect(reactive.faults).not.toEqual(space('random', 'load').trial(0).faults);
  });

  test('reject an unknown name', () => {
    expect(() => space('reactiv')).toThrow(/strategy/);
  });
});

test('reactive schedules leave a node time to boot before they take down its only replica', () => {
  const scenario = named('origin-outage-second-origin');
  const options = { seed: 'f', params: { rate: 10 }, profile: profileNamed('crashes'), strategy: 'reactive' };
  const space = new SearchSpace(scenario, options);
  const gaps = [0, 1, 2, 3, 4, 5, 6, 7].flatMap((index) => {
    const { faults } = space.trial(index);
    return faults
      .filter(({ kind }) => kind === 'crash' || kind === 'kill')
      .flatMap((first) =>
        faults
          .filter(({ node, at }) => node !== first.node && at >= first.at)
          .map(({ at }) => at - first.at - first.for),
      );
  });
  expect(gaps.length).toBeGreaterThan(0);
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(100_000);
});

test('reactive schedules are spread over nodes whose timers run in lock-step', () => {
  const ticker = defineActor({
    role: 'server',
    init: () => ({}),
    start: (_state, ctx) => ctx.setTimer('tick', ms(5)),
    timers: { tick: (_state, ctx) => void ctx.setTimer('tick', ms(5)) },
  });
  const ids = ['n1', 'n2', 'n3'];
  const scenario = defineScenario({
    name: 'lock-step',
    question: 'Which node crashes first?',
    duration: s(2),
    build: ({ world }) => ids.map((id) => world.node(id, { actor: ticker })),
    checks: () => [],
    expect: holds(),
  });
  const space = new SearchSpace(scenario, { seed: 's', profile: profileNamed('crashes'), strategy: 'reactive' });
  const firsts = Array.from({ length: 90 }, (_, index) =>
    space.trial(index).faults.find(({ kind }) => kind === 'crash'),
  );
  for (const id of ids) expect(firsts.filter((fault) => fault?.node === id).length).toBeGreaterThan(12);
});
