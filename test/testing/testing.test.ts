import { rmSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  always,
  choice,
  ConfigError,
  count,
  crash,
  defineScenario,
  flag,
  healedAt,
  holds,
  nemesisOf,
  number,
  parseSchedule,
  run,
  s,
  scheduleJson,
  span,
  topologyOf,
  type FaultSchedule,
  type NemesisLimits,
  type Scenario,
} from '../../sim/index.ts';
import {
  faultSchedules,
  orreryMatchers,
  scenarioParams,
  scenarioRuns,
  seeds,
  topologies,
  workloads,
  type PlannedOperation,
} from '../../testing/index.ts';
import { client, kvStore, openLoop, replayTrace, type KvProtocol } from '../../models/index.ts';
import { main } from '../../cli/main.ts';
import { toyScenario } from '../support/toy-scenario.ts';
import { makeFolder } from '../support/folders.ts';
import { runDetails } from '../support/run-details.ts';

expect.extend(orreryMatchers);

/** A scenario with three idle nodes. */
const idle = (nemesis: { profiles?: readonly string[]; limits?: NemesisLimits } = {}): Scenario =>
  defineScenario({
    name: 'idle',
    question: 'Does nothing happen?',
    params: {
      nodes: count(3, { min: 1, max: 5 }),
      ratio: number(0.5, { min: 0, max: 1 }),
      wait: span('20ms'),
      mode: choice('a', ['a', 'b', 'c']),
      loud: flag(false),
    },
    duration: s(10),
    build({ world, params }) {
      if (params.loud && params.nodes === 1) throw new ConfigError('nodes', 1, 'two nodes to be loud');
      const actor = { role: 'idler', init: () => ({}) };
      for (const ref of world.refs<object>('n', params.nodes)) world.node(ref, { actor });
      return {};
    },
    checks: () => [always('all is well', () => true)],
    nemesis,
    expect: holds(),
  });

/** Returns the shrunk counterexample for `fails`. */
async function shrunk<T>(arbitrary: fc.Arbitrary<T>, fails: (value: T) => boolean, seed = 1): Promise<T> {
  const outcome = await runDetails(
    fc.property(arbitrary, (value) => !fails(value)),
    { seed, numRuns: 500 },
  );
  expect(outcome.failed).toBe(true);
  return (outcome.counterexample as [T])[0];
}

describe('a scenario as the nemesis sees it', () => {
  test('has its nodes with role, zone and region, and the duration of its run', () => {
    const nodes = [
      { id: 'server', role: 'server', zone: 'zone-1', region: 'region-1' },
      { id: 'client', role: 'client', zone: 'zone-1', region: 'region-1' },
    ];
    expect(topologyOf(toyScenario)).toEqual({
      nodes: nodes.map((node) => expect.objectContaining({ id: node.id, role: node.role })),
      end: s(10),
    });
    expect(topologyOf(idle(), { nodes: 5 }).nodes).toHaveLength(5);
  });

  test('heals early enough to observe the required recovery', () => {
    const { draw, profiles, topology } = nemesisOf(toyScenario);
    for (const profile of profiles) {
      for (let k = 0; k < 20; k++) expect(healedAt(draw(profile, 's', k), topology.end)).toBeLessThanOrEqual(s(6.75));
    }
  });

  test('uses every healing profile by default, and its own limits restrict the targets', () => {
    const names = (scenario: Scenario) => nemesisOf(scenario).profiles.map(({ name }) => name);
    expect(names(idle())).toEqual(expect.arrayContaining(['crashes', 'partitions', 'clocks', 'mixed']));
    expect(names(idle())).not.toContain('safety');
    expect(names(idle({ profiles: ['clocks'] }))).toEqual(['clocks']);
    expect(() => idle({ profiles: ['clock'] })).toThrow('scenario idle: nemesis.profiles[0]: got "clock"');
    expect(nemesisOf(idle({ limits: { spare: ['n1'] } })).limits.spare).toEqual(['n1']);
  });
});

describe('arbitrary fault schedules', () => {
  const planned = faultSchedules(idle());

  test('are valid schedules for the scenario', async () => {
    await fc.assert(
      fc.property(planned, seeds(), (faults, seed) => expect(run(idle(), { faults, seed })).toHold()),
      { numRuns: 50 },
    );
  });

  test('shrink to the necessary faults, which keep their ids', async () => {
    const crashes = (faults: FaultSchedule) => faults.filter(({ kind }) => kind === 'crash').length >= 2;
    const least = await shrunk(faultSchedules(idle(), { profile: 'crashes' }), crashes);
    expect(least.map(({ kind }) => kind)).toEqual(['crash', 'crash']);
    expect(least.every(({ id }) => /^F[1-6]$/.test(id))).toBe(true);
    const [first, second] = least as [FaultSchedule[number], FaultSchedule[number]];
    expect(first.id).not.toBe(second.id);
  });

  test('shrink to short, mild faults', async () => {
    const lossy = (faults: FaultSchedule) => faults.some((fault) => fault.kind === 'loss' && fault.probability > 0.1);
    const [fault, ...rest] = await shrunk(faultSchedules(idle(), { profile: 'network' }), lossy);
    expect(rest).toEqual([]);
    expect(fault).toMatchObject({ kind: 'loss', for: 1 });
    expect((fault as { probability: number }).probability).toBeLessThanOrEqual(0.25);
  });

  test('shrink a custom example, and every shrunk schedule is valid', () => {
    const own = parseSchedule([
      { kind: 'correlated', nodes: ['n1', 'n2', 'n3'], at: '1s', for: '1s', stagger: '400ms' },
      { kind: 'crash-loop', node: 'n1', at: '2s', for: '3s', every: '1s', down: '200ms' },
      { kind: 'reorder', from: ['n1'], at: '3s', for: '2s', probability: 0.5, window: '20ms' },
    ]);
    expect(planned.canShrinkWithoutContext(own)).toBe(true);
    expect(planned.canShrinkWithoutContext([{ kind: 'crash', node: 'n9', at: 0, id: 'F1' }])).toBe(false);
    expect(planned.canShrinkWithoutContext('F1')).toBe(false);
    const smaller = [...planned.shrink(own, undefined)].map(({ value }) => value);
    expect(smaller.length).toBeGreaterThan(10);
    for (const faults of smaller) {
      expect(parseSchedule(scheduleJson(faults))).toEqual(faults);
      expect(faults).not.toEqual(own);
    }
  });

  test('reject an unknown profile', () => {
    expect(() => faultSchedules(idle(), { profile: 'partition' })).toThrow('did you mean "partitions"?');
  });

  test.each(['alternate', 'reactive', 'storm'])(
    'have no faults if the scenario lists no profile: %s',
    async (strategy) => {
      const scenario = idle({ profiles: [] });
      expect((await fc.sample(faultSchedules(scenario, { strategy }), { numRuns: 20 })).flat()).toEqual([]);
      const runs = await fc.sample(scenarioRuns(scenario, { strategy }), { numRuns: 20, seed: 1 });
      expect(runs.flatMap(({ faults }) => faults)).toEqual([]);
      expect(new Set(runs.map(({ seed }) => seed)).size).toBeGreaterThan(1);
      expect((await fc.sample(faultSchedules(scenario, { profile: 'crashes' }), { numRuns: 20 })).flat()).not.toEqual(
        [],
      );
    },
  );
});

describe('other arbitraries', () => {
  test('parameters stay within their bounds and exclude values that the scenario rejects', async () => {
    const seen = await fc.sample(scenarioParams(idle(), { mode: 'b' }), { numRuns: 300, seed: 1 });
    for (const params of seen) {
      expect(params).toMatchObject({ mode: 'b' });
      expect(params['nodes']).toBeGreaterThanOrEqual(1);
      expect(params['nodes']).toBeLessThanOrEqual(5);
      expect(params['ratio']).toBeLessThanOrEqual(1);
      expect(params['loud'] === true && params['nodes'] === 1).toBe(false);
    }
    expect(new Set(seen.map((params) => params['nodes'])).size).toBe(5);
    expect(
      new Set((await fc.sample(scenarioParams(idle()), { numRuns: 50 })).map((params) => params['mode'])).size,
    ).toBe(3);
  });

  test('irrelevant parameters shrink to their defaults', async () => {
    const least = await shrunk(scenarioParams(idle()), ({ mode }) => mode === 'c');
    expect(least).toEqual({ nodes: 3, ratio: 0.5, wait: 20_000, mode: 'c', loud: false });
  });

  test('whole runs can be generated, with parameters and matching faults and seed', async () => {
    await fc.assert(
      fc.property(scenarioRuns(idle()), (options) => expect(run(idle(), options)).toHold()),
      { numRuns: 50 },
    );
  });

  test('seeds are strings and shrink to short ones', async () => {
    expect(await shrunk(seeds(), (seed) => seed.length > 2)).toHaveLength(3);
    expect(seeds().canShrinkWithoutContext('zz')).toBe(true);
    expect(seeds().canShrinkWithoutContext('Z!')).toBe(false);
  });

  test('topologies have at least one node of the first role and unique names', async () => {
    await fc.assert(
      fc.property(topologies({ roles: ['broker'] }), ({ nodes }) => {
        expect(nodes[0]).toMatchObject({ id: 'broker1', role: 'broker' });
        expect(new Set(nodes.map(({ id }) => id)).size).toBe(nodes.length);
      }),
    );
  });
});

describe('workloads', () => {
  test('are in time order and use the given keys and names', async () => {
    await fc.assert(
      fc.property(workloads({ within: '2s', operations: 9, keys: ['a'], names: ['add', 'get'] }), (planned) => {
        expect(planned.length).toBeGreaterThan(0);
        expect(planned.length).toBeLessThan(10);
        expect(planned.map(({ at }) => at)).toEqual(planned.map(({ at }) => at).sort((x, y) => x - y));
        for (const { at, key, f } of planned) {
          expect(at).toBeLessThanOrEqual(s(2));
          expect([key, f]).toEqual(['a', expect.stringMatching(/^(add|get)$/)]);
        }
      }),
    );
  });

  /** A store that is broken when key k2 is read twice. */
  const store = (planned: readonly PlannedOperation[]): Scenario =>
    defineScenario({
      name: 'store',
      question: 'Is k2 read twice?',
      duration: s(12),
      recovery: false,
      build({ world }) {
        const target = world.node<never, KvProtocol>('store', { actor: kvStore() as never });
        world.node('c', {
          actor: client<KvProtocol>({
            target,
            workload: openLoop({ arrivals: replayTrace({ recording: planned }) }),
            operation: (_ctx, n, _draws, { entry = 0 }) => {
              const { f, key } = planned[entry] as PlannedOperation;
              return f === 'read'
                ? { message: 'get', payload: { key }, f, key }
                : { message: 'put', payload: { key, value: n }, f, key, input: n };
            },
          }),
        });
        return {};
      },
      checks: () => [
        always('k2 is not read twice', (view) => {
          const reads = view.operations.filter(({ f, key }) => f === 'read' && key === 'k2');
          return reads.length < 2;
        }),
      ],
      expect: holds(),
    });

  test('are played by a client, and shrink to what a failure needs', async () => {
    const { counterexample } = await runDetails(
      fc.property(workloads(), (planned) => expect(run(store(planned), { seed: 'w' })).toHold()),
      { seed: 1 },
    );
    expect(counterexample?.[0]).toEqual([
      { at: 0, key: 'k2', f: 'read' },
      { at: 0, key: 'k2', f: 'read' },
    ]);
  });

  test.each([
    [{ within: 0 }, 'workloads.within: got 0, expected a duration above 0'],
    [{ operations: 0 }, 'workloads.operations: got 0'],
    [{ keys: [] }, 'workloads.keys: got []'],
    [{ names: [] }, 'workloads.names: got []'],
  ])('reject %j', (options, message) => {
    expect(() => workloads(options)).toThrow(message);
  });
});

describe('matchers for runs', () => {
  const low = { seed: 'a', params: { limit: 50, gap: '20ms' } };
  const messageOf = (check: () => void): string => {
    try {
      check();
    } catch (error) {
      return (error as Error).message;
    }
    throw new Error('the expectation was met');
  };

  test('a run holds if every check held', () => {
    const held = run(toyScenario, { seed: 'a' });
    expect(held).toHold();
    expect(held).not.toViolate();
    expect(messageOf(() => expect(held).not.toHold())).toContain('toy holds, and was expected not to');
  });

  test('sometimes checks count only on request', () => {
    const early = parseSchedule([{ kind: 'crash', node: 'server', at: 0, for: '9s' }]);
    const still = { ...run(toyScenario, { seed: 'a', faults: early }), verdicts: [] };
    const never = { check: 'a failover', kind: 'sometimes', status: 'violated', message: 'it never happened' } as const;
    expect({ ...still, verdicts: [never] }).toHold();
    expect({ ...still, verdicts: [never] }).not.toHold({ exercised: true });
  });

  test('liveness counts only if every fault has healed, and an undecided check does not hold', () => {
    const base = run(toyScenario, { seed: 'a', faults: [] });
    const { healedAt: _, ...never } = base;
    const slow = {
      check: 'goodput returns',
      kind: 'slo',
      status: 'undecided',
      message: 'a fault never heals',
    } as const;
    expect({ ...never, verdicts: [slow] }).toHold();
    expect({ ...base, verdicts: [slow] }).not.toHold();
    const history = { check: 'linearizable', kind: 'history', status: 'undecided', message: 'too many steps' } as const;
    expect(messageOf(() => expect({ ...never, verdicts: [history] }).toHold())).toContain('undecided: linearizable');
  });

  test('the message has the violation, the faults, the seed and a command that reproduces the run @slow', async () => {
    const faults = parseSchedule([{ id: 'cut', kind: 'isolate', node: 'n1', at: '3s', for: '4s' }]);
    const { bundledScenarios } = await import('../../scenarios/index.ts');
    const scenario = bundledScenarios.find(({ name }) => name === 'stale-read') as Scenario;
    const result = run(scenario, { seed: "it's", faults });
    const text = messageOf(() => expect(result).toHold({ scenario: 'stale-read' }));
    expect(text).toContain('stale-read does not hold: ');
    expect(text).toContain('violated: quorums intersect');
    expect(text).toContain('cut  isolate n1, 3.0000 s to 7.0000 s');
    expect(text).toContain("Seed: it's");
    const [, command = ''] = /Replay: orrery (run stale-read .*)$/.exec(text) ?? [];
    const words = (command.match(/(?:'[^']*'|\\'|[^\s'\\])+/g) ?? []).map((word) =>
      word.replace(
        /'([^']*)'|\\(')/g,
        (_all, plain: string | undefined, quote: string | undefined) => plain ?? quote ?? '',
      ),
    );
    const folder = makeFolder('replay');
    const out: string[] = [];
    await main([...words, '--json', '--out', folder], {
      out: (line) => void out.push(line),
      err: () => {},
      colour: false,
    });
    rmSync(folder, { recursive: true, force: true });
    expect(out.join('\n')).toContain(result.digest);
  });

  test('toViolate matches the named check, and an unknown check is an error', () => {
    const result = run(toyScenario, low);
    expect(result).toViolate('the total stays below the limit');
    expect(result).toViolate();
    expect(result).not.toHold();
    expect(() => expect(result).toViolate('the total stays below the limt')).toThrow(
      'did you mean "the total stays below',
    );
    expect(
      messageOf(() => expect(run(toyScenario, { seed: 'a' })).toViolate('the total stays below the limit')),
    ).toContain('toy does not violate the total stays below the limit');
  });

  test('toBeIdenticalTo compares digests, and its message shows both runs', () => {
    expect(run(toyScenario, low)).toBeIdenticalTo(run(toyScenario, low));
    const other = run(toyScenario, { ...low, faults: [crash({ node: 'server', at: s(2), for: s(1) })] });
    const text = messageOf(() => expect(run(toyScenario, low)).toBeIdenticalTo(other));
    expect(text).toContain('the runs are not identical');
    expect(text).toContain(other.digest);
  });

  test('a value that is not a run result is rejected', () => {
    expect(() => expect({ status: 'held' }).toHold()).toThrow(
      'expect(…).toHold: got {"status":"held"}, expected the result of a run',
    );
  });
});
