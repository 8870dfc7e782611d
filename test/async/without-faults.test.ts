/** A search of async nodes tries other timings without faults, and blames only a fault that the failure needs. */
import { describe, expect, test } from '@jest/globals';
import { always, defineScenario, explore, inOwnTurn, profileNamed, replay, searchSchedules } from '../../sim/index.ts';
import { investigate, SearchSpace } from '../../sim/index.ts';
import { violationName } from '../../sim/search/known/known-finding.ts';
import { now, scenarioOf, sleep } from './play.ts';

/** Each incarnation hits a race with probability `rate`. With `afterCrash`, a restart always shows that problem. */
const racy = ({ rate, afterCrash }) =>
  scenarioOf(
    async ({ show }) => {
      const state = { problem: now() > 0 ? afterCrash : undefined };
      show(() => state);
      await sleep(10);
      if (Math.random() < rate) state.problem ??= 'a race';
    },
    { checks: () => [always('no problem', (view) => view.state('a')?.problem ?? true)] },
  );

const actors = defineScenario({
  ...racy({ rate: 0 }),
  nemesis: {},
  build: ({ world }) => void world.node('a', { actor: { role: 'peer', init: () => ({}) } }),
});

const search = (scenario, options) =>
  inOwnTurn(() => {
    const steps = explore(scenario, { profile: profileNamed('crashes'), count: 60, ...options });
    for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
  });

const outcomes = (scenario, profile, count) =>
  inOwnTurn(() => [...searchSchedules(scenario, { seed: '1', profile: profileNamed(profile), count })]);

const kindsOf = ({ schedule }) => schedule.map(({ kind }) => kind);
const SEEDS = ['1', '2', '3', '4', '5', '6'];

describe('schedules without faults', () => {
  test('come first for async nodes, and recur', async () => {
    const all = await outcomes(racy({ rate: 0 }), 'crashes', 35);
    const faultless = all.filter(({ seed }) => seed.startsWith('1/n'));
    expect(faultless.map(({ index }) => index)).toEqual([0, 1, 2, 21, 34]);
    expect(faultless.flatMap(kindsOf)).toEqual([]);
    expect(all.flatMap(kindsOf)).toContain('crash');
  });

  test('are not added for actors', async () => {
    expect((await outcomes(actors, 'crashes', 23)).filter(({ seed }) => seed.startsWith('1/n'))).toEqual([]);
  });

  test.each([
    ['async nodes', racy({ rate: 0, afterCrash: 'lost' })],
    ['actors', actors],
  ])('are the only ones of the profile none: %s', async (_, scenario) => {
    const all = await outcomes(scenario, 'none', 12);
    expect(all.map(({ seed }) => seed)).toEqual(all.map((_one, k) => `1/n${k}`));
    expect(all.flatMap(({ schedule, violated }) => [...schedule, ...violated])).toEqual([]);
  });
});

describe('a fault that only changes the random values', () => {
  const scenario = racy({ rate: 0.08 });

  test.each([{ bail: true }, { stopEarly: true }])('is not blamed: %j', async (mode) => {
    const found = [];
    for (const seed of SEEDS) found.push(...(await search(scenario, { seed, ...mode })).findings);
    expect(found.map(kindsOf)).toEqual(SEEDS.map(() => []));
    const reseeded = found.find(({ seed, repro }) => repro.seed.includes('~') && seed !== repro.seed);
    expect(reseeded.drawn).not.toEqual([]);
    expect((await inOwnTurn(() => replay(scenario, reseeded.repro))).result.status).toBe('violated');
  });

  test('still gives a shrunk finding if the failure without faults is accepted', async () => {
    const entry = { scenario: 'probe', check: 'no problem', violation: violationName('a race'), faults: [] };
    const summary = await search(scenario, { seed: '1', bail: true, known: [{ ...entry, reason: 'It is rare.' }] });
    expect(summary.notReproduced).toEqual([]);
    for (const { minimising } of summary.findings) expect(minimising.budget).toBeGreaterThan(0);
  });
});

describe('a fault that the failure needs', () => {
  test.each([
    ['no other bug', { rate: 0, afterCrash: 'lost' }],
    ['another violation that needs no fault', { rate: 0.08, afterCrash: 'lost' }],
    ['the same violation from a bug that needs no fault', { rate: 0.08, afterCrash: 'a race' }],
  ])('is blamed, with %s', async (_, bugs) => {
    const { findings } = await search(racy(bugs), { seed: '1', strategy: 'random', bail: true });
    expect(findings.map(kindsOf)).toEqual([['crash']]);
    expect(findings[0].message).toContain(bugs.afterCrash);
    expect(findings[0].necessity.map(({ without }) => without)).toEqual(['passes']);
  });

  test('is announced after its first run, before the runs without faults', () =>
    inOwnTurn(() => {
      const space = new SearchSpace(racy({ rate: 0, afterCrash: 'lost' }), {
        seed: '1',
        profile: profileNamed('crashes'),
      });
      const outcome = Array.from({ length: 12 }, (_, i) => space.outcome(i)).find(
        ({ violated }) => violated.length > 0,
      );
      const seen = [];
      const { runs } = investigate(space, outcome, 'no problem', { progress: (best) => seen.push(best) });
      expect([seen[0].schedule, seen[0].minimising.runs, runs > 10]).toEqual([outcome.schedule, 1, true]);
    }));

  test.each([1, 3, 12, 30])('is found within a budget of %i runs', async (minimiseRuns) => {
    const options = { seed: '1', strategy: 'random', bail: true, minimiseRuns };
    const [finding] = (await search(racy({ rate: 0, afterCrash: 'lost' }), options)).findings;
    expect(kindsOf(finding)).toContain('crash');
    expect(finding.minimising.runs).toBeLessThanOrEqual(2 * minimiseRuns + 10);
  });
});
