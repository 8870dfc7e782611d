import { describe, expect, test } from '@jest/globals';
import { crashInRecovery } from '../../bench/deep-bugs/crash-in-recovery.ts';
import { earlyAck } from '../../bench/deep-bugs/early-ack.ts';
import { designToTypeScript, parseDesign, scenarioOf } from '../../design/index.ts';
import { whenText } from '../../reports/search/finding-text.ts';
import { regressionOf, regressionText } from '../../reports/search/regression-text.ts';
import { markdownReport } from '../../reports/index.ts';
import { rowText } from '../../explain/facts/row-text.ts';
import { readerOf } from '../../explain/facts/trace-reader.ts';
import walAckBeforeFsync from '../../scenarios/wal.ts';
import * as orrery from '../../sim/index.ts';
import { FaultBounds } from '../../sim/search/shrinking/fault-bounds.ts';

const { crash, investigate, parseSchedule, pause, profileNamed, run, schedule, SearchSpace } = orrery;

/** Returns the finding of the first seed with which the faults violate a check. */
function findingOf(scenario, faults, options) {
  const space = new SearchSpace(scenario, { seed: 's', profile: profileNamed('mixed') });
  for (let k = 0; k < 50; k++) {
    const { seed, schedule: drawn, verdicts } = run(scenario, { seed: `s${k}`, faults });
    const check = verdicts.find(({ status }) => status === 'violated')?.check;
    if (check !== undefined)
      return investigate(space, { index: 0, seed, schedule: drawn, violated: [check], ways: [''] }, check, options)
        .finding;
  }
  throw new Error('no seed fails');
}

test('a finding is dated at its loss, not at the write @slow', () => {
  const { at, schedule: faults } = findingOf(
    walAckBeforeFsync[0],
    [crash({ node: 'store', at: '2.1s', for: '100ms' })],
    {
      minimiseRuns: 1,
    },
  );
  expect(at).toBeGreaterThanOrEqual(parseSchedule(faults)[0].at);
});

describe('a finding whose fault must follow a step', () => {
  // The pause shifts the acknowledgement, so it cannot be removed while the crash stays at its instant.
  const finding = findingOf(earlyAck, [
    pause({ id: 'F1', node: 'coordinator', at: '600ms', for: '700ms' }),
    crash({ id: 'F2', node: 'p1', after: { node: 'p1', replies: 'decide', since: 'F1 ends' }, for: '50ms' }),
  ]);

  test('loses the fault that only shifted the step', () => {
    expect(finding.schedule.map(({ id }) => id)).toEqual(['F2']);
  });

  test('names the step and the unsynced writes', () => {
    expect(finding.necessity[0].timing).toMatch(/decide.*unsynced/);
  });

  test('has a trace that shows the write without its fsync', () => {
    const options = { seed: finding.repro.seed, faults: parseSchedule(finding.schedule) };
    const result = run(earlyAck, { ...options, record: true });
    const rows = [...readerOf(result.trace).of('write', 'sync', 'crash')].filter(({ node }) => node === 'p1');
    const crashed = rows.findIndex(({ kind }) => kind === 'crash');
    expect(rows.slice(crashed - 2, crashed).map(({ kind }) => kind)).toEqual(['sync', 'write']);
    expect(rowText(rows[crashed - 1])).toContain(rows[crashed - 1].label);
    expect(result.digest).toBe(run(earlyAck, options).digest);
  });

  test('has its test in the report of its run', () => {
    const regression = regressionOf(finding);
    const { result } = orrery.replay(earlyAck, finding.repro);
    expect(markdownReport({ result, replayCommand: '', regression })).toContain(regression.lines.at(-2));
  });

  test('offers code that fails until the bug is fixed', () => {
    const { lines } = regressionText(finding.regression);
    const pasted = new Function('crash', `return { ${lines.join('\n')} }`)(crash);
    const options = { seed: pasted.seed ?? earlyAck.seed, faults: pasted.faults() };
    expect(options.faults[0].after).toMatchObject({ replies: 'decide' });
    expect(run(earlyAck, options).status).toBe('violated');
    expect(run(earlyAck, { ...options, params: { fixed: true } }).status).toBe('held');
  });
});

test('a finding without a test says why', () => {
  const faults = [crash({ node: 'p1', after: { node: 'p1', replies: 'decide', since: '1s' }, for: '50ms' })];
  for (const options of [{ minimiseRuns: 0 }, { stop: () => true }]) {
    const finding = findingOf(earlyAck, faults, options);
    expect(finding.regression).toBeUndefined();
    expect(regressionOf(finding)).toEqual({ advice: expect.stringContaining(finding.noRegression), lines: [] });
  }
});

test('a misspelt $node gets a hint', () => {
  const faults = [crash({ node: '$nod', after: { replies: 'decide' }, for: '1s' })];
  expect(() => run(earlyAck, { seed: 's', faults })).toThrow('did you mean "$node"');
});

test('a second fault is stated relative to the first', () => {
  const { regression } = findingOf(
    crashInRecovery,
    parseSchedule(run(crashInRecovery, { seed: crashInRecovery.seed }).schedule),
  );
  expect(regression.faults[1].after.since).toBe(`${regression.faults[0].id} ends`);
  const faults = parseSchedule(regression.faults);
  expect(run(crashInRecovery, { seed: regression.seed ?? crashInRecovery.seed, faults }).status).toBe('violated');
});

test('a fault that follows a step by chance gets no timing', () => {
  const scenario = { ...earlyAck, expect: orrery.holds, checks: () => [orrery.always('p1 is up', isUp)] };
  function isUp(view) {
    return view.now < 2e6 || view.state({ id: 'p1', index: 0 }) !== undefined;
  }
  const finding = findingOf(scenario, [
    orrery.destroy({ node: 'p1', after: { node: 'p1', replies: 'read', since: '1s' } }),
  ]);
  expect(finding.necessity.map(({ timing }) => timing)).toEqual([undefined]);
  expect(finding.regression.faults).toEqual(finding.schedule);
  expect(run(scenario, { seed: scenario.seed, faults: parseSchedule(finding.schedule) }).status).toBe('violated');
});

test('faults that follow their steps stay within the limits of the search', () => {
  const at = (first, second) =>
    schedule([
      crash({ id: 'A', node: 'p1', at: first, for: '100ms' }),
      crash({ id: 'B', node: 'p2', at: second, for: '100ms' }),
    ]);
  const before = at('1s', '2s');
  const bounds = new FaultBounds(earlyAck, { seed: 's', params: { fixed: false }, faults: before });
  const moved = [at('1.5s', '1.7s'), at('1.95s', '2s'), at('1ms', '2s'), at('1s', '4.8s')];
  expect(moved.map((faults) => bounds.admit(faults, before))).toEqual([true, false, false, false]);
});

test('instants are readable and exact', () => {
  expect(whenText({ fault: { at: '1661265us', for: '12340us' } })).toBe('at 1.661265s for 12.34ms');
  const faults = [
    { kind: 'clock-step', id: '1234us', node: 'a', by: '-1199114us', after: { sends: '5678us', delay: '1001us' } },
  ];
  expect(regressionText({ faults }).lines[1]).toMatch(/'1234us'.*'5678us'.*'1.001ms'.*'-1.199114s'/);
});

describe('a YAML design', () => {
  const parsed = (faults) =>
    parseDesign(
      `question: Q?
duration: 3s
components:
  users: { type: clients, rate: 20/s, calls: api }
  api: { type: server, instances: 2, calls: db }
  db: { type: kv store }
checks: { errors: at most 90% }
${faults}`,
      'steps',
    );

  test('states faults by steps, whose fields are parameters', () => {
    const { design, problems } = parsed(`faults:
  - { pause: $node, id: first, after: { node: api, sends: '*', peer: db, since: 1s, nth: 1 | 4 }, for: 100ms }
  - { isolate: db, after: { node: db, replies: '*', since: first ends }, until: { node: users, sends: '*' } }`);
    expect(problems).toEqual([]);
    const faultsWith = (params) => run(scenarioOf(design), { seed: 's', params }).faults;
    const [first, second] = faultsWith({});
    expect(first.nodes[0]).toMatch(/^api\.\d$/);
    expect(second.at).toBeGreaterThan(first.until);
    expect(faultsWith({ 'faults.0.after.nth': '4' })[0].at).toBeGreaterThan(first.at);
    expect(faultsWith({ 'faults.0.after.delay': '1001us' })[0].at).toBe(first.at + 1000);
    expect(designToTypeScript(design)).not.toMatch(/\bat:/);
  });

  test.each([
    ['{ crash: db, after: { node: bd, sends: x } }', 'faults.0.after.node'],
    ['{ crash: db, after: { node: db } }', 'faults.0.after'],
    ['{ crash: db, after: { send: x } }', 'faults.0.after.send'],
    ['{ crash: db, after: { sends: x, since: other ends } }', 'faults.0.after.since'],
    ['{ crash: db, after: { sends: x }, at: 1s }', 'faults.0.after'],
    ['{ crash: db, at: 1s, for: 1s, until: { sends: x } }', 'faults.0.until'],
    ['{ crash: $node, at: 1s }', 'faults.0.crash'],
    ['{ crash: db, for: 1s }', 'faults.0'],
  ])('reports %s', (fault, path) => {
    expect(parsed(`faults: [${fault}]`).problems.map((problem) => problem.path)).toEqual([path]);
  });

  test('suggests $node', () => {
    expect(parsed('faults: [{ crash: $nod, after: { sends: x } }]').problems[0].message).toContain('mean $node');
  });

  test('and code read every generated fault as it was verified @slow', () => {
    const scenario = scenarioOf(parsed('').design);
    const all = Object.values(orrery.PROFILES).flatMap((profile) => {
      const space = new SearchSpace(scenario, { seed: 's', profile, strategy: 'random' });
      return Array.from({ length: 30 }, (_, k) => orrery.scheduleJson(space.trial(k).faults)).flat();
    });
    const shapes = new Map(all.map((fault) => [`${fault.kind} ${Object.keys(fault).join()}`, fault]));
    expect(shapes.size).toBeGreaterThan(20);
    for (const faults of [[], ...[...shapes.values()].map((fault) => [fault])]) {
      const code = `with (orrery) return { ${regressionText({ faults }).lines.join('\n')} }.faults()`;
      expect(orrery.scheduleJson(schedule(new Function('orrery', code)(orrery)))).toEqual(faults);
      const text = regressionText({ faults }, true).lines.join('\n');
      const { design, problems } = parsed(text.startsWith('[') ? '' : text);
      expect([text, problems]).toEqual([text, []]);
      const options = { seed: 's', ...(text.startsWith('[') && { faults: parseSchedule(JSON.parse(text)) }) };
      const stated = run(scenarioOf(design), options);
      expect([text, stated.digest]).toEqual([text, run(scenario, { seed: 's', faults: parseSchedule(faults) }).digest]);
    }
  });

  test('reads a regression test as the faults that were verified', () => {
    const after = { node: 'db', replies: '*', since: '1000001us' };
    const faults = [
      { kind: 'crash', id: 'F2', node: '$peer', after, for: '12345us' },
      { kind: 'loss', id: 'F3', from: ['$node'], to: '*', probability: 0.5, after: { ...after, since: 'F2 ends' } },
      { kind: 'partition', id: 'F4', groups: [['api.1'], ['db']], at: '1.5s', until: after },
      { kind: 'clock-step', id: 'F5', node: 'db', by: '-1.3s', at: '2s' },
      { kind: 'link-delay', id: 'F6', from: ['api.2'], to: ['db'], extra: '100ms', at: '2s', stays: true },
    ];
    const { design, problems } = parsed(regressionText({ faults, seed: 'a/r1' }, true).lines.join('\n'));
    expect(problems).toEqual([]);
    const scenario = scenarioOf(design);
    const given = run(scenario, { seed: 'a/r1', faults: parseSchedule(faults) });
    expect(run(scenario, { seed: scenario.seed }).schedule).toEqual(given.schedule);
  });
});

test('a fault after a frequent step is stated by the rare step that led to it', () => {
  function* store(ctx, value) {
    ctx.disk.append('log', value);
    yield* ctx.disk.fsync();
  }
  function* move(ctx) {
    yield* store(ctx, 'begin');
    yield* store(ctx, 'end');
  }
  const actor = orrery.defineActor({
    role: 'store',
    init: () => ({ isTorn: false }),
    recover: (disk) => ({ isTorn: disk.log('log').at(-1) === 'begin' }),
    start(_state, ctx) {
      ctx.setTimer('put', 10_000);
      ctx.setTimer('move', 505_000);
    },
    timers: {
      put(_state, ctx) {
        ctx.spawn(store(ctx, 'put'));
        ctx.setTimer('put', 10_000);
      },
      move: (_state, ctx) => ctx.spawn(move(ctx)),
    },
  });
  const scenario = orrery.defineScenario({
    name: 'move',
    question: 'Is a move atomic?',
    duration: orrery.s(2),
    recovery: false,
    build: ({ world }) => ({
      node: world.node('n', { actor, disk: { fsync: orrery.constant(200), crashKeeps: 'nothing' } }),
    }),
    checks: ({ node }) => [orrery.always('a move is atomic', (view) => view.state(node)?.isTorn !== true)],
    expect: orrery.holds(),
  });
  const { regression, necessity } = findingOf(scenario, [crash({ node: 'n', at: 505_201, for: '50ms' })]);
  expect(necessity[0].timing).toContain('log');
  expect(regression.faults[0].after).toMatchObject({ fires: 'move' });
});
