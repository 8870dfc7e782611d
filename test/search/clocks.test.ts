/** A search skews the clocks that nodes read, stays within a scenario's assumptions, and says how much bad timing a failure needs. */
import { describe, expect, test } from '@jest/globals';
import { always, defineScenario, holds, ms, nemesisOf, parseSchedule, profileNamed, run, s } from '../../sim/index.ts';
import { explore } from '../../sim/search/index.ts';
import { MixedSearch } from '../../sim/search/strategies/mixed-search.ts';
import { scenarioFrom } from '../support/run-design.ts';

/** Nodes that ping each other. They measure the longest gap between their ticks, and the longest delay of a ping by true time. */
const pinging = ({ readsWall = true, limits = {}, check = () => true } = {}) =>
  defineScenario({
    name: 'pinging',
    question: 'Is the timing within its bounds?',
    duration: '4s',
    nemesis: { limits },
    build({ world }) {
      const hosts = world.refs('host', 3);
      const store = world.node('store', { actor: { role: 'store', init: () => ({}), on: { ping() {} } } });
      const actor = {
        role: 'host',
        init: () => ({ ticks: 0, seen: 0 }),
        start: (_, ctx) => ctx.setTimer('tick', '100ms'),
        timers: {
          tick(state, ctx) {
            state.ticks++;
            if (readsWall) state.seen = ctx.clock.wall;
            ctx.send(store, 'ping', {});
            ctx.setTimer('tick', '100ms');
          },
        },
      };
      for (const host of hosts) world.node(host, { actor });
      return { hosts };
    },
    checks: ({ hosts }) => [always('timing', (view) => check(view, hosts))],
    expect: holds(),
  });

function schedulesOf(scenario, count = 120, options = {}) {
  const search = new MixedSearch(scenario, { seed: '1', profiles: nemesisOf(scenario).profiles, ...options });
  return Array.from({ length: count }, (_, index) => {
    const { seed, schedule, status } = search.outcome(index);
    return { seed, status, faults: parseSchedule(schedule) };
  });
}

const isStanding = ({ kind, at, for: length }) => kind === 'clock-offset' && at <= ms(400) && length >= s(1);
const skewIn = (view) => {
  const walls = view.nodes.map(({ id }) => view.clock(id).wall);
  return Math.max(...walls) - Math.min(...walls);
};

describe('standing skew @slow', () => {
  test('is in a fair share of the schedules, with other faults, and only on nodes that read their wall clock', () => {
    const schedules = schedulesOf(pinging());
    const skewed = schedules.filter(({ faults }) => faults.some(isStanding));
    expect(skewed.length / schedules.length).toBeGreaterThan(0.3);
    expect(skewed.filter(({ faults }) => faults.some(({ kind }) => kind === 'crash')).length).toBeGreaterThan(10);
    const shifted = schedules
      .flatMap(({ faults }) => faults)
      .filter(({ kind }) => kind === 'clock-offset' || kind === 'clock-step');
    expect(shifted.filter(({ node }) => node === 'store')).toEqual([]);
  });

  test.each([
    ['no node reads its wall clock', pinging({ readsWall: false }), {}],
    ['the profile has no clock faults', pinging(), { profiles: [profileNamed('crashes')] }],
    ['the limits exclude them', pinging({ limits: { families: ['crash', 'partition'] } }), {}],
  ])('is absent if %s', (_, scenario, options) => {
    const hasSkew = ({ faults }) => faults.filter(isStanding).length > 1;
    expect(schedulesOf(scenario, 60, options).filter(hasSkew)).toEqual([]);
  });
});

describe('no schedule exceeds an assumption @slow', () => {
  test('about skew, as the clocks of the run show', () => {
    const statuses = (limits) =>
      schedulesOf(pinging({ limits, check: (view) => skewIn(view) <= ms(300) + 1 })).map(({ status }) => status);
    expect(statuses({ maxClockSkew: '300ms' })).not.toContain('violated');
    expect(statuses({ maxClockSkew: '330ms' })).toContain('violated');
  });

  const LIMITS = { maxClockDriftPpm: 500, maxPause: '120ms', maxMessageDelay: '80ms' };
  const excess = ({ kind, mode, ppm, window, extra, for: length = Infinity }) =>
    (kind === 'clock-drift' && Math.abs(ppm) > 500) ||
    ['clock-freeze', 'bandwidth', 'node-bandwidth'].includes(kind) ||
    ((kind === 'pause' || kind === 'stall' || mode === 'pause') && length > ms(120)) ||
    (kind === 'clog' && length > ms(80)) ||
    (kind === 'reorder' && window > ms(80)) ||
    (extra !== undefined && !((extra.max ?? extra.value) <= ms(80)));

  test.each(['alternate', 'random', 'reactive', 'storm'])(
    'about drift, pauses and delay, with the strategy %s',
    (strategy) => {
      const faultsWith = (limits) =>
        schedulesOf(pinging({ limits }), 100, { strategy }).flatMap(({ faults }) => faults);
      const bounded = faultsWith(LIMITS);
      expect(bounded.filter(excess)).toEqual([]);
      expect(bounded.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['pause', 'clog']));
      expect(faultsWith({}).some(excess)).toBe(true);
    },
  );

  test('of Linux, whose clocks run at most 10 % fast', () => {
    const rates = schedulesOf(pinging(), 400, { strategy: 'random' })
      .flatMap(({ faults }) => faults)
      .flatMap(({ kind, ppm }) => (kind === 'clock-drift' ? ppm : []));
    expect([Math.min(...rates) < -100_000, Math.max(...rates)]).toEqual([true, 100_000]);
  });

  test('that a design states', () => {
    const scenario = scenarioFrom(`
question: Is the timing bounded?
duration: 5s
components:
  users: { type: clients, rate: 5/s, calls: api }
  api: { type: server, instances: 3 }
checks: { recovery: within 5s }
limits: { max clock skew: 1s, max clock drift ppm: 500, max pause: 120ms, max message delay: 80ms }`);
    expect(nemesisOf(scenario).limits).toMatchObject({ maxClockSkew: s(1), maxClockDriftPpm: 500 });
    expect(schedulesOf(scenario, 60).flatMap(({ faults }) => faults.filter(excess))).toEqual([]);
  });
});

test.each([
  [{ maxClockSkew: 'soon' }, 'limits.maxClockSkew'],
  [{ maxClockDriftPpm: '5%' }, 'limits.maxClockDriftPpm'],
  [{ maxPause: -1 }, 'limits.maxPause'],
])('the assumption %j is rejected', (limits, field) => {
  expect(() => schedulesOf(pinging({ limits }), 1)).toThrow(expect.objectContaining({ field }));
});

describe('a finding @slow', () => {
  function summaryOf(scenario) {
    const events = explore(scenario, { seed: '1', profile: profileNamed('mixed'), count: 60, bail: true });
    for (;;) {
      const { done, value } = events.next();
      if (done) return value;
    }
  }
  const check = (view) => skewIn(view) <= ms(700);

  test('gives the skew that it needs, and passes once that is assumed', () => {
    const [{ timing }] = summaryOf(pinging({ check })).findings;
    const { failsAt, passesAt } = timing.find(({ kind }) => kind === 'skew');
    expect([failsAt > ms(700), failsAt < ms(720), passesAt <= ms(700), passesAt > ms(680)]).not.toContain(false);
    expect(summaryOf(pinging({ check, limits: { maxClockSkew: passesAt } }))).toMatchObject({
      violated: 0,
      restrictions: { timing: { skew: passesAt } },
    });
  });

  test('that needs no bad timing gives none', () => {
    const scenario = pinging({ check: (view, hosts) => hosts.every((host) => view.node(host).life === 0) });
    const [finding] = summaryOf(scenario).findings;
    expect(run(scenario).status).toBe('held');
    expect(finding).not.toHaveProperty('timing');
  });
});
