/** The schedules around a repro. */
import { describe, expect, test } from '@jest/globals';
import { acceptingKeys } from '../../harness/load/accepting.ts';
import { tornTail } from '../../bench/deep-bugs/torn-tail.ts';
import { targetsOf } from '../../sim/faults/core/schedule.ts';
import { resolveLimits } from '../../sim/faults/nemesis/limits.ts';
import { PROFILES } from '../../sim/faults/nemesis/profiles.ts';
import {
  always,
  defineActor,
  defineScenario,
  holds,
  investigate,
  nemesisOf,
  parseRepro,
  parseSchedule,
  replay,
  reproOf,
  run,
  SearchSpace,
  uniform,
} from '../../sim/index.ts';
import { Neighbourhood } from '../../sim/search/repros/neighbourhood.ts';

const around = (scenario, repro) => new Neighbourhood(scenario, repro, { seed: 'near', stride: 1 });
const outcomesOf = (space, count) => Array.from({ length: count }, (_, index) => space.outcome(index));
const statusesOf = (space, count) => new Set(outcomesOf(space, count).map(({ status }) => status));

/** Five nodes that ping each other. Its checks have the given results. */
const ring = (results = { calm: true }) =>
  defineScenario({
    name: 'ring',
    question: 'q',
    duration: '2s',
    expect: holds(),
    nemesis: { profiles: [], limits: { spare: ['n5'], maxDuration: '600ms' } },
    build({ world }) {
      const nodes = world.refs('n', 5);
      const tick = (_, ctx) => {
        ctx.send(ctx.random.pick(nodes), 'ping', {});
        ctx.setTimer('tick', '200ms');
      };
      const actor = defineActor({ role: 'server', init: () => ({}), start: tick, timers: { tick }, on: { ping() {} } });
      for (const [i, node] of nodes.entries()) world.node(node, { actor, zone: `z${i % 3}` });
      return {};
    },
    checks: () => Object.entries(results).map(([name, result]) => always(name, () => result)),
  });

test.each(Object.values(PROFILES).filter(({ unrestricted }) => !unrestricted))(
  'shifted faults of the profile $name keep the limits, add no overlap, and repeat in a plain run @slow',
  (profile) => {
    const scenario = ring();
    const { topology, limits } = nemesisOf(scenario);
    const { begin, heal, maxDuration } = resolveLimits(limits, topology, false);
    const overlap = (a, b) => a.at < b.at + (b.for ?? 0) && b.at < a.at + (a.for ?? 0);
    for (const strategy of ['random', 'reactive'])
      for (let k = 0; k < 4; k++) {
        const trial = new SearchSpace(scenario, { seed: 'saved', profile, strategy }).trial(k);
        const saved = ({ id }) => trial.faults.find((fault) => fault.id === id);
        for (const { seed, schedule, digest } of outcomesOf(around(scenario, reproOf(run(scenario, trial))), 6)) {
          const faults = parseSchedule(schedule);
          expect(run(scenario, { seed, faults }).digest).toBe(digest);
          for (const fault of faults) {
            expect(fault.at).toBeGreaterThanOrEqual(begin);
            expect(fault.at + (fault.for ?? 0)).toBeLessThanOrEqual(heal);
            expect(fault.for ?? 0).toBeLessThanOrEqual(Math.max(maxDuration, saved(fault).for ?? 0));
            expect(targetsOf(fault).includes('n5')).toBe(targetsOf(saved(fault)).includes('n5'));
            expect(faults.filter((other) => overlap(fault, other) && !overlap(saved(fault), saved(other)))).toEqual([]);
          }
        }
      }
  },
);

describe('the check of the repro', () => {
  const repro = reproOf(run(ring({ first: false, second: true })));
  const outcome = (results, accepted = []) => around(acceptingKeys(ring(results), accepted), repro).outcome(1);

  test('does not hide another violation, unless the project accepts that', () => {
    expect(outcome({ first: true, second: false }).violated).toEqual(['second']);
    expect(outcome({ first: true, second: false }, ['other-violation second'])).toMatchObject({
      status: 'held',
      coverage: { workWarnings: [{ code: 'other-violation', subject: 'second' }] },
    });
  });

  test('cannot be passed by renaming it', () => {
    expect(outcome({ renamed: false, second: true }).violated).toEqual(['renamed']);
    expect(outcome({ renamed: true, second: true }).status).toBe('held');
  });
});

test('a neighbour notices a check whose inputs never change', () => {
  const isSafe = (view) => view.nodes.filter(({ state }) => state?.leads).length !== 5 || !view.state('n1').isReady;
  const scenario = { ...ring(), checks: () => [always('first', isSafe)] };
  const { coverage } = around(scenario, reproOf(run(ring({ first: false })))).outcome(1);
  expect(coverage.vacuity.constantChecks).toMatchObject([{ check: 'first' }]);
});

test('the repro of an exception does not pass in a system that did no work', () => {
  const schedule = [1, 2, 3, 4, 5].map((n) => ({ kind: 'crash', node: `n${n}`, at: '0ms' }));
  const repro = { ...reproOf(run(ring())), violated: ['the run ends without an error: Error'] };
  expect(around(ring(), repro).outcome(0).status).toBe('held');
  expect(around(ring(), { ...repro, schedule }).outcome(0).status).not.toBe('held');
});

test('neighbours follow a step that an edit has moved, and pass after the fix @slow', () => {
  const space = new SearchSpace(tornTail, { seed: '2', profile: PROFILES.crashes, strategy: 'storm' });
  const failed = outcomesOf(space, 12).find(({ status }) => status === 'violated');
  const repro = parseRepro(JSON.parse(JSON.stringify(investigate(space, failed, failed.violated[0]).finding.repro)));
  const edited = {
    ...tornTail,
    build(context) {
      context.world.links({ latency: uniform(4_000, 9_000) });
      return tornTail.build(context);
    },
  };
  expect(around(tornTail, repro).outcome(0).digest).toBe(repro.digest);
  expect(replay(edited, repro).outcome).toBe('passes now');
  // Without a storm or a profile, there are only shifted faults.
  const stormless = { ...edited, nemesis: { ...edited.nemesis, profiles: [] } };
  expect(statusesOf(around(stormless, { ...repro, finding: { ...repro.finding, storm: undefined } }), 10)).toContain(
    'violated',
  );
  expect(statusesOf(around(edited, { ...repro, params: { fixed: true } }), 40)).toEqual(new Set(['held']));
});
