import { describe, expect, test } from '@jest/globals';
import { serialRead } from '../../bench/deep-bugs/serial-read.ts';
import {
  always,
  defineActor,
  defineScenario,
  eventually,
  holds,
  loss,
  minimise,
  ms,
  parseSchedule,
  profileNamed,
  replay,
  run,
  s,
  SearchSpace,
  targetsOf,
} from '../../sim/index.ts';
import { countingRuns } from '../../sim/run/counting-runs.ts';
import { pilotRun } from '../../sim/run/pilot.ts';
import { Storm } from '../../sim/search/strategies/storm.ts';
import { searched } from './storm-scenarios.ts';

/** Each of five peers pings the others every 100 ms, or only the first of them. `heard` receives each ping. */
const pinging = ({ fanOut = 4, role = 'peer', link = {}, limits = {}, heard = (_ping) => {}, ...spec } = {}) =>
  defineScenario({
    name: 'pinging',
    question: 'Do pings arrive?',
    duration: '2s',
    recovery: false,
    expect: holds(),
    nemesis: { limits },
    build({ world }) {
      world.links(link);
      const refs = world.refs('n', 5);
      const actor = defineActor({
        role,
        init: () => ({ round: 0, pings: {}, pongs: {} }),
        start: (_state, ctx) => ctx.setTimer('tick', ms(100)),
        timers: {
          tick(state, ctx) {
            state.round++;
            const others = refs.filter(({ id }) => id !== ctx.self.id);
            for (const to of others.slice(0, fanOut)) ctx.send(to, 'ping', { round: state.round });
            ctx.setTimer('tick', ms(100));
          },
        },
        on: {
          ping(state, { round }, ctx) {
            heard({ from: ctx.sender.id, round });
            state.pings[`${ctx.sender.id} ${round}`] = true;
            ctx.send(ctx.sender, 'pong', { round });
          },
          pong: (state, { round }, ctx) => void (state.pongs[ctx.sender.id] = round),
        },
      });
      for (const ref of refs) world.node(ref, { actor });
      return {};
    },
    checks: () => [always('all is well', () => true)],
    ...spec,
  });

const spaceOf = (scenario, profile = 'mixed') =>
  new SearchSpace(scenario, { seed: '1', profile: profileNamed(profile), strategy: 'storm' });
const listedIn = (faults) => faults.flatMap(({ messages = [] }) => messages);

/** Returns the numbers of the first storms that have bare quorums if the scenario broadcasts. */
const turnsOf = (space) => Array.from({ length: 40 }, (_, k) => k).filter((k) => space.stormAt(k)?.mix.quorums);

function trialsOf(scenario) {
  const space = spaceOf(scenario);
  const trials = turnsOf(space).map((k) => space.trial(k));
  expect(trials.length).toBeGreaterThan(2);
  return trials;
}

describe('a storm with bare quorums', () => {
  test('lets a broadcast reach a majority and no more', () => {
    const sizes = new Set();
    for (const trial of trialsOf(pinging())) {
      const reached = {};
      const [{ at, for: length }] = trial.faults;
      const heard = ({ from, round }) => {
        if (ms(100) * round > at && ms(100) * round < at + length)
          reached[from + round] = (reached[from + round] ?? 1) + 1;
      };
      run(pinging({ heard }), trial);
      for (const size of Object.values(reached)) sizes.add(size);
    }
    expect(sizes).toEqual(new Set([2, 3]));
  });

  test.each(['datagram', 'stream'])('heals, and a plain run repeats it, on %s links @slow', (transport) => {
    const isCurrent = ({ round, pongs }) => Object.values(pongs).filter((one) => one === round).length === 4;
    const checks = () => [eventually('all respond', (view) => isCurrent(view.state('n1')), { within: '500ms' })];
    const scenario = pinging({ link: { transport }, checks });
    const space = spaceOf(scenario);
    for (const k of turnsOf(space).toReversed()) {
      const { schedule, digest, status } = space.outcome(k);
      const trial = spaceOf(scenario).trial(k);
      const result = run(scenario, trial);
      expect(listedIn(trial.faults).length).toBeGreaterThan(20);
      expect(parseSchedule(schedule)).toEqual(trial.faults);
      expect([status, result.status, result.digest]).toEqual(['held', 'held', digest]);
      expect(result.network.dropped > 0).toBe(transport === 'datagram');
    }
  });

  test('keeps the spared nodes, the quiet periods and the lengths', () => {
    const limits = {
      spare: ['n1'],
      quietBefore: '500ms',
      quietAfter: '1s',
      minDuration: '200ms',
      maxDuration: '400ms',
    };
    for (const fault of trialsOf(pinging({ limits })).flatMap(({ faults }) => faults)) {
      expect(fault).toHaveProperty('messages');
      expect(targetsOf(fault)).not.toContain('n1');
      expect(fault.at >= ms(500) && fault.at + fault.for + (fault.window ?? 0) <= s(1)).toBe(true);
      expect(fault.for >= ms(200) && fault.for <= ms(400)).toBe(true);
    }
  });

  test.each([{ maxFaults: 1 }, { kinds: ['loss'] }, { families: ['loss'] }, { roles: { peer: ['loss'] } }])(
    'delays nothing with %j',
    (limits) => {
      for (const { faults } of trialsOf(pinging({ limits }))) expect(faults).toMatchObject([{ kind: 'loss' }]);
    },
  );

  test.each([
    [{ limits: { maxFaults: 0 } }, 'mixed'],
    [{ limits: { kinds: ['reorder'] } }, 'mixed'],
    [{ limits: { families: ['reorder'] } }, 'mixed'],
    [{ role: 'client' }, 'mixed'],
    [{}, 'partitions'],
  ])('gets no turn with %j under %s', (options, profile) => {
    expect(turnsOf(spaceOf(pinging(options), profile))).toEqual([]);
  });

  test('leaves its turn to the usual storm if no node broadcasts', () => {
    const space = spaceOf(pinging({ fanOut: 1 }));
    for (const k of turnsOf(space)) {
      const { faults, ...options } = space.trial(k);
      const plan = space.stormAt(k);
      const usual = new Storm({ ...plan, mix: { ...plan.mix, quorums: undefined } }, plan.mix.seed);
      expect(faults).toEqual(parseSchedule(pilotRun(space.scenario, options, usual)));
    }
  });

  test('counts as one run in a new worker, and reports only complete lists', () => {
    let runs = 0;
    const space = spaceOf(countingRuns(pinging(), () => runs++));
    const reports = [];
    const { schedule } = space.evaluate(turnsOf(space)[0], {
      needsDigest: false,
      withhold: () => reports.push('unknown'),
      progress: (faults) => reports.push(listedIn(faults).length),
    });
    expect(runs).toBe(1);
    expect(reports).toEqual(['unknown', listedIn(schedule).length]);
  });

  test('finds a protocol bug, and shrinks it to a few messages @slow', () => {
    const space = spaceOf(serialRead);
    const from = turnsOf(space).find((k) => space.outcome(k).status === 'violated');
    const [{ drawn, schedule, repro }] = searched(serialRead, 'mixed', { strategy: 'storm', from, count: 1 }).findings;
    expect(listedIn(drawn).length).toBeGreaterThan(24);
    expect(listedIn(schedule).length).toBeLessThan(10);
    expect(replay(serialRead, repro).outcome).toBe('identical');
    expect(run(serialRead, { ...space.trial(from), params: { fixed: true } }).status).toBe('held');
  });
});

describe('a long list of messages', () => {
  const shrunk = (isBroken) => {
    const scenario = pinging({
      checks: () => [always('heard', (view) => view.now < ms(1_900) || !isBroken(view.state('n1').pings))],
    });
    const messages = ['n2', 'n3', 'n4'].flatMap((id) =>
      Array.from({ length: 18 }, (_, i) => [
        [id, 'n1', i],
        ['n1', id, i],
      ]).flat(),
    );
    const faults = [loss({ id: 'F1', at: 0, for: '2s', probability: 1, messages })];
    return listedIn(
      minimise(scenario, { seed: '1', params: {}, faults }, { property: 'heard', budget: 60 }).trial.faults,
    );
  };

  test('shrinks although that renumbers the message that matters', () => {
    // Each of the 14 earlier rounds then has a ping and a pong on this link.
    expect(shrunk((pings) => pings['n2 15'] !== true)).toEqual([['n2', 'n1', 28]]);
  });

  test('shrinks although the rest is still long', () => {
    expect(shrunk((pings) => Object.keys(pings).every((one) => !/^n[23] (?!19|20)/.test(one)))).toHaveLength(36);
  });
});
