import { describe, expect, test } from '@jest/globals';
import { firstFinding } from '../../bench/deep-bugs/first-finding.ts';
import { SLOW_BUGS } from '../../bench/deep-bugs/index.ts';
import { serialRead } from '../../bench/deep-bugs/serial-read.ts';
import {
  always,
  asyncNodes,
  defineActor,
  defineScenario,
  diskSlow,
  eventually,
  holds,
  inOwnTurn,
  linearizable,
  linkDelay,
  loss,
  minimise,
  ms,
  parseSchedule,
  profileNamed,
  register,
  replay,
  run,
  s,
  SearchSpace,
  targetsOf,
} from '../../sim/index.ts';
import { sleep } from '../../bench/deep-bugs/waiting.ts';
import { stepsOf } from '../../explain/trace/steps.ts';
import { countingRuns } from '../../sim/run/counting-runs.ts';
import { searched } from './storm-scenarios.ts';
import { oneIn } from '../support/one-in.ts';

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
            heard({ from: ctx.sender.id, to: ctx.self.id, round, at: world.now });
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

const FIRST_STORMS = Array.from({ length: 300 }, (_, k) => k);
const stylesIn = (space) => new Set(FIRST_STORMS.flatMap((k) => space.stormAt(k)?.mix.slow?.styles ?? []));

/** Returns the numbers of the first storms that have one style, and nothing else. */
const turnsOf = (space, style = 'bare quorums') =>
  FIRST_STORMS.filter((k) => {
    const { slow, parts } = space.stormAt(k)?.mix ?? {};
    return slow?.styles.join() === style && parts.length === 0;
  });

function trialsOf(scenario, style) {
  const space = spaceOf(scenario);
  const trials = turnsOf(space, style)
    .slice(0, 10)
    .map((k) => space.trial(k));
  expect(trials.length).toBeGreaterThan(2);
  return trials;
}

/** A client calls a server every 100 ms, with a timeout of 50 ms. `ended` receives the outcome and the length of each call. */
const calling = (ended = (_call) => {}) =>
  defineScenario({
    name: 'calling',
    question: 'Do calls end?',
    duration: '2s',
    expect: holds(),
    build({ world }) {
      asyncNodes(world, 'server', ['server'], ({ listen }) => listen({ ping: () => 'pong' }));
      asyncNodes(world, 'client', ['ann'], ({ call }) => {
        setInterval(async () => {
          const begun = performance.now();
          const outcome = await call('server', 'ping', {}, '50ms').catch(() => 'timeout');
          ended({ outcome, took: performance.now() - begun });
        }, 100);
      });
      return {};
    },
    checks: () => [always('all is well', () => true)],
  });

describe('a slow world', () => {
  test.each([
    ['peers that broadcast', pinging(), ['bare quorums', 'bunches', 'late broadcasts', 'late replies']],
    ['clients that broadcast', pinging({ role: 'client' }), ['bunches', 'late broadcasts', 'late replies']],
    ['peers that do not', pinging({ fanOut: 1 }), ['bunches', 'late replies']],
    ['limits without delays', pinging({ limits: { families: ['clog'] } }), ['bunches']],
    ['a node with only a disk', SLOW_BUGS.find(({ name }) => name === 'hung-disk'), ['slow disk']],
  ])('has the styles that suit %s', async (_name, scenario, styles) => {
    expect(await inOwnTurn(() => stylesIn(spaceOf(scenario)))).toEqual(new Set(styles));
  });

  test('delays a broadcast to all but one node, by less than the period', () => {
    const lateCounts = new Set();
    for (const trial of trialsOf(pinging(), 'late broadcasts')) {
      const late = {};
      const heard = ({ from, round, at }) => {
        expect(at - ms(100) * round).toBeLessThan(ms(100));
        if (at - ms(100) * round > ms(55)) late[from + round] = (late[from + round] ?? 0) + 1;
      };
      run(pinging({ heard }), trial);
      for (const count of Object.values(late)) lateCounts.add(count);
    }
    // If the sender is the odd member, all four are late.
    expect(lateCounts).toEqual(new Set([3, 4]));
  });

  test('delivers the messages of different rounds together', () => {
    const together = trialsOf(pinging(), 'bunches').flatMap((trial) => {
      const times = [];
      run(pinging({ heard: ({ from, to, at }) => from === 'n1' && to === 'n2' && times.push(at) }), trial);
      return times.filter((at, i) => at - times[i - 1] < ms(60));
    });
    expect(together.length).toBeGreaterThan(0);
  });

  test('lets a reply come just before its timeout, and just after it', async () => {
    const calls = [];
    await inOwnTurn(() => {
      for (const trial of trialsOf(calling(), 'late replies'))
        run(
          calling((call) => calls.push(call)),
          trial,
        );
    });
    expect(calls.some(({ outcome, took }) => outcome === 'pong' && took > 44)).toBe(true);
    expect(calls.some(({ outcome }) => outcome === 'timeout')).toBe(true);
    expect(calls.filter(({ took }) => took > 10 && took < 44)).toEqual([]);
  });

  test('takes no timer without a delay for a timeout', () => {
    const actor = defineActor({
      role: 'peer',
      init: () => ({}),
      start: (_state, ctx) =>
        ctx.spawn(
          (function* () {
            for (;;) {
              yield* ctx.sleep(ms(50));
              ctx.setTimer('now', 0);
              try {
                yield* ctx.call(ctx.self.id === 'a' ? refs[1] : refs[0], 'ping', {}, { timeout: ms(20) });
              } catch {
                // The next call follows.
              }
            }
          })(),
        ),
      on: { ping: () => 'pong' },
      timers: { now() {} },
    });
    let refs;
    const scenario = pinging({ build: ({ world }) => void (refs = ['a', 'b'].map((id) => world.node(id, { actor }))) });
    const delays = trialsOf(scenario, 'late replies').flatMap(({ faults }) => faults.map((fault) => fault.for));
    expect(new Set(delays)).toEqual(new Set([ms(20)]));
  });

  test('keeps a declared bound on delays', () => {
    const limits = { maxMessageDelay: '20ms' };
    for (const style of ['late broadcasts', 'bunches', 'late replies'])
      for (const trial of trialsOf(pinging({ limits }), style))
        run(pinging({ heard: ({ round, at }) => expect(at - ms(100) * round).toBeLessThan(ms(25)) }), trial);
  });

  oneIn(
    2,
    SLOW_BUGS.map((bug) => [bug.name, bug]),
  )('finds %s, and nothing in its fix @slow', async (_name, bug) => {
    const first = (fixed, most) =>
      inOwnTurn(() => firstFinding(bug, { seed: '1', strategy: 'alternate', fixed, most }));
    const { index, violated } = await first(false, 200);
    expect(violated).not.toEqual([]);
    expect((await first(true, index + 20))?.violated ?? []).toEqual([]);
  });
});

test.each([
  ['swallows', () => {}, 'violated'],
  ['does not catch', undefined, 'held'],
])('storms soon fail a write of a node that %s the error', async (_name, handle, status) => {
  const scenario = pinging({
    build({ world }) {
      world.links({ transport: 'stream' });
      asyncNodes(world, 'server', ['server'], ({ storage, listen }) =>
        listen({
          read: async () => (await storage.get('x')) ?? null,
          write: (value) => storage.put('x', value).catch(handle),
        }),
      );
      asyncNodes(world, 'client', ['ann'], async ({ call, operation }) => {
        for (let n = 1; n <= 16; n++) {
          await sleep(100);
          const [f, input] = n % 2 === 0 ? ['read'] : ['write', n];
          await operation({ f, key: 'x', input }, () => call('server', f, input)).catch(() => {});
        }
      });
      return {};
    },
    checks: () => [linearizable(register())],
  });
  const statuses = await inOwnTurn(() => {
    const space = spaceOf(scenario);
    return FIRST_STORMS.slice(0, 60).map((k) => space.outcome(k).status);
  });
  expect(statuses.includes('violated') ? 'violated' : 'held').toBe(status);
});

test('a read that begins while a disk hangs ends soon after the fault', async () => {
  const ended = [];
  const scenario = pinging({
    build({ world }) {
      asyncNodes(world, 'reader', ['reader'], ({ storage }) => {
        setTimeout(() => storage.get('x').then(() => ended.push(world.now)), 200);
      });
      return {};
    },
  });
  const faults = [diskSlow({ node: 'reader', at: '100ms', for: '900ms', factor: 1_000_000 })];
  await inOwnTurn(() => run(scenario, { faults }));
  expect(ended.map((at) => at >= s(1) && at < ms(1_060))).toEqual([true]);
});

test('a delay with a list affects only those messages, and its step names them', () => {
  const heard = [];
  const scenario = pinging({
    heard: (ping) => heard.push(ping),
    checks: () => [always('heard', (view) => view.now < ms(150) || view.state('n2').pings['n1 1'] === true)],
  });
  const faults = [linkDelay({ id: 'F1', at: 0, for: '2s', extra: '70ms', messages: [['n1', 'n2', 0]] })];
  const result = run(scenario, { faults, record: true });
  expect(heard.filter(({ round, at }) => at - ms(100) * round > ms(50))).toMatchObject([
    { from: 'n1', to: 'n2', round: 1 },
  ]);
  const step = stepsOf(result).find(({ fault }) => fault === 'F1');
  expect(step.text).toContain('`ping` from n1 to n2');
});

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
    for (const k of turnsOf(space).slice(0, 6).toReversed()) {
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
