import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { causalPast } from '../../explain/facts/causal-past.ts';
import {
  editableFields,
  describeEdits,
  faultsOf,
  parseFieldInput,
  withFaultField,
  withFaultSwitched,
  withWindow,
} from '../../reports/views/plan-edits.ts';
import { firstDifference } from '../../explain/facts/first-difference.ts';
import type { Plan } from '../../reports/views/plan.ts';
import { abbreviate } from '../../reports/base/abbreviate.ts';
import { StateHistory } from '../../reports/views/state-history.ts';
import { statesAt, trackOf } from '../../reports/page/engine/states-at.ts';
import { serve, type Port } from '../../reports/page/engine/serve.ts';
import type { EngineResponse, EngineRequest, RequestName, Reply } from '../../reports/page/engine/messages.ts';
import { patchesBetween } from '../../sim/trace/state-patches.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { canonicalJson, reproOf, run, type RunResult, type Scenario, type TraceData } from '../../sim/index.ts';

const named = (name: string): Scenario => bundledScenarios.find((scenario) => scenario.name === name) as Scenario;
const recorded = (name: string, from = 0): RunResult =>
  run(named(name), { seed: named(name).seed, record: from === 0 ? true : { from } });
const traceOf = (result: RunResult): TraceData => result.trace as TraceData;

describe('states reconstructed from patches', () => {
  test.each(['lease-drift', 'canary'])('%s: match the states in the simulator at the same time @slow', (name) => {
    const whole = traceOf(recorded(name));
    const history = new StateHistory(whole);
    const end = whole.at.at(-1) as number;
    for (const share of [0.2, 0.5, 0.9]) {
      const from = Math.floor(end * share);
      const { initial } = traceOf(recorded(name, from));
      const row = whole.at.filter((at) => at < from).length;
      for (const [i, node] of whole.nodes.entries())
        expect([node, canonicalJson(history.at(i, row))]).toEqual([node, canonicalJson(initial[node])]);
    }
  });

  test('can be requested in any order', () => {
    const trace = traceOf(recorded('lease-drift'));
    const rows = trace.at.length;
    const forwards = new StateHistory(trace);
    const anyhow = new StateHistory(trace);
    for (const row of [rows, 1, rows >> 1, 7, rows - 1])
      expect(canonicalJson(anyhow.at(0, row))).toBe(canonicalJson(forwards.at(0, row)));
  });

  test('a change includes the previous value', () => {
    const trace = traceOf(recorded('lease-drift'));
    const history = new StateHistory(trace);
    const row = Number(Object.keys(trace.patches)[40]);
    const [change] = history.changes(row);
    if (change === undefined) throw new Error('no change');
    expect(canonicalJson(change.before)).not.toBe(canonicalJson(change.after));
    const { changes, changedBy } = statesAt(history, trace, { row, since: row - 1, nodes: trace.nodes });
    expect(changedBy).toBe(row);
    expect(changes[0]?.after).toBe(abbreviate(change.after));
  });

  test('replacing a long value shows the part that differs', () => {
    const slots = Array.from({ length: 40 }, () => ({ ballot: 23 }));
    const patches = { 1: [{ op: 'replace', path: ['slots'], value: slots.with(4, { ballot: 33 }) }] };
    const trace = { nodes: ['a'], node: [0], initial: { a: { slots } }, patches } as unknown as TraceData;
    const { changes } = statesAt(new StateHistory(trace), trace, { row: 1, since: 0, nodes: ['a'] });
    expect(changes).toEqual([
      { path: 'slots[4]', keys: ['slots', 4], before: '{"ballot":23}', after: '{"ballot":33}' },
    ]);
  });

  test.each([
    ['an item that leaves a Set', { op: 'remove', path: ['set', 0], value: 'x' }, ['set "x" –']],
    ['an item that joins a Set', { op: 'add', path: ['set', 1], value: 'y' }, ['set – "y"']],
    ['an insertion', { op: 'add', path: ['list', 0], value: 7 }, ['list[0] – 7']],
    ['a deleted field', { op: 'remove', path: ['n'] }, ['n 1 –']],
    ['a new state', { op: 'replace', path: [], value: { set: new Set(['x']), list: [5], n: 0 } }, ['n 1 0']],
  ])('%s is shown as what it is', (_name, patch, expected) => {
    const initial = { a: { set: new Set(['x']), list: [5], n: 1 } };
    const trace = { nodes: ['a'], node: [0], initial, patches: { 1: [patch] } };
    const { changes } = statesAt(new StateHistory(trace), trace, { row: 1, since: 0, nodes: ['a'] });
    expect(changes.map(({ path, before, after }) => `${path} ${before} ${after}`)).toEqual(expected);
  });

  test('an item that is appended after an equal one is at the end', () => {
    expect([...patchesBetween([7], [7, 7])]).toEqual([{ op: 'add', path: [1], value: 7 }]);
  });

  test('a primitive field can be tracked over time', () => {
    const trace = traceOf(recorded('lease-drift'));
    const history = new StateHistory(trace);
    const { points } = trackOf(history, trace, 'h2', 'token');
    expect(points.length).toBeGreaterThan(2);
    for (const [i, [at, value]] of points.entries()) {
      const row = trace.at.filter((time) => time <= at).length;
      if ((points[i + 1]?.[0] ?? Infinity) > at)
        expect((history.at(trace.nodes.indexOf('h2'), row) as { token?: number } | undefined)?.token ?? null).toBe(
          value,
        );
    }
  });

  test('patches to maps, sets and arrays follow immer’s semantics', () => {
    const trace = traceOf(recorded('canary'));
    const patches = {
      1: [{ op: 'replace', path: [], value: { map: new Map([[3, 'a']]), set: new Set(['x']), list: [1, 2, 3] } }],
      2: [
        { op: 'add', path: ['map', 4], value: { n: 1 } },
        { op: 'remove', path: ['map', 3] },
        { op: 'add', path: ['set', 0], value: 'y' },
        { op: 'remove', path: ['set', 0], value: 'x' },
        { op: 'replace', path: ['list', 'length'], value: 1 },
        { op: 'add', path: ['list', 0], value: 9 },
        { op: 'replace', path: ['map', 4, 'n'], value: 2 },
      ],
    } as unknown as TraceData['patches'];
    const node = trace.node.map(() => 0);
    const state = new StateHistory({ ...trace, node, patches, initial: {} }).at(0, 2);
    expect(state).toEqual({ map: new Map([[4, { n: 2 }]]), set: new Set(['y']), list: [9, 1] });
  });

  test('long collections show their last items', () => {
    expect(abbreviate([1, 2, 3, 4, 5, 6])).toBe('6 items: … 4, 5, 6');
    expect(abbreviate(new Set(['a', 'b', 'c', 'd', 'e']))).toBe('5 members: … "c", "d", "e"');
    expect(abbreviate('x'.repeat(1_000_000)).length).toBeLessThan(200);
    expect(abbreviate(undefined)).toBe('–');
  });
});

describe('the causal past', () => {
  test('is everything reachable through causes, sends and earlier events on the same node', async () => {
    const rows = fc.array(fc.record({ node: fc.integer({ min: -1, max: 3 }), back: fc.nat(6), far: fc.nat(6) }), {
      minLength: 1,
      maxLength: 40,
    });
    await fc.assert(
      fc.property(rows, fc.nat(39), (made, pick) => {
        const columns = {
          node: made.map(({ node }) => node),
          cause: made.map(({ back }, i) => (back === 0 ? 0 : Math.max(0, i + 1 - back))),
          sending: made.map(({ far }, i) => (far === 0 ? 0 : Math.max(0, i + 1 - far))),
        };
        const row = Math.min(made.length, pick + 1);
        const flags = causalPast(columns, [row]);
        const found = new Set<number>();
        const walk = (at: number): void => {
          if (at === 0 || found.has(at)) return;
          found.add(at);
          walk(columns.cause[at - 1] as number);
          walk(columns.sending[at - 1] as number);
          if ((columns.node[at - 1] as number) < 0) return;
          for (let earlier = 1; earlier < at; earlier++)
            if (columns.node[earlier - 1] === columns.node[at - 1]) walk(earlier);
        };
        walk(row);
        expect([...flags].flatMap((flag, i) => (flag === 1 ? [i] : []))).toEqual([...found].sort((a, b) => a - b));
      }),
    );
  });
});

describe('plan edits', () => {
  const plan: Plan = {
    scenario: 'x',
    seed: 's',
    params: { limit: 3, wait: 500_000 },
    schedule: [
      { id: 'F1', kind: 'crash', at: '2s', for: '1s', node: 'n1', restart: true },
      { id: 'F2', kind: 'partition', at: '4s', groups: [['n1'], ['*']] },
    ],
  };

  test('a fault can be removed and restored without other changes', () => {
    const without = withFaultSwitched(plan, plan, 'F1', false);
    expect(faultsOf(without).map(({ id }) => id)).toEqual(['F2']);
    expect(describeEdits(plan, without)).toEqual(['without F1']);
    expect(describeEdits(plan, withFaultSwitched(without, plan, 'F1', true))).toEqual([]);
  });

  test('moving a permanent fault keeps it permanent', () => {
    expect(faultsOf(withWindow(plan, 'F1', 2_500_000, 3_000_000))[0]).toMatchObject({ at: '2.5s', for: '500ms' });
    expect(faultsOf(withWindow(plan, 'F2', 2_500_000, 3_000_000))[1]?.['for']).toBeUndefined();
  });

  test('every edit has a description', () => {
    const changed = {
      ...withFaultField(plan, 'F1', 'restart', false),
      seed: 't',
      params: { limit: 4, wait: 1_000_000 },
    };
    expect(describeEdits(plan, changed, ['wait'])).toEqual([
      'F1 restart true → false',
      'seed s → t',
      'limit 3 → 4',
      'wait 500ms → 1s',
    ]);
  });

  test('forms edit numbers, durations and booleans', () => {
    expect(editableFields(faultsOf(plan)[0] as never)).toEqual(['at', 'for', 'restart']);
    expect(parseFieldInput('2', '1s')).toBe('2s');
    expect(parseFieldInput('250ms', '1s')).toBe('250ms');
    expect(parseFieldInput('0.5', 0.1)).toBe(0.5);
    expect(parseFieldInput('many', 0.1)).toBe('many');
    expect(parseFieldInput('true', false)).toBe(true);
  });
});

describe('the first difference between two runs', () => {
  test('does not exist for identical runs', () => {
    const trace = traceOf(recorded('canary'));
    expect(firstDifference(trace, trace)).toBeUndefined();
  });

  test('names the differing event in both runs, and ignores the start and end of faults', () => {
    const first = traceOf(recorded('lease-drift'));
    const second = traceOf(run(named('lease-drift'), { seed: 'lease-drift', faults: [], record: true }));
    const divergence = firstDifference(first, second);
    expect({ ...divergence?.first, row: 0 }).not.toEqual({ ...divergence?.second, row: 0 });
    for (const event of [divergence?.first, divergence?.second]) expect(event?.text).not.toMatch(/^fault /);
    expect(divergence?.same).toBeGreaterThan(100);
  });
});

describe('the simulator worker of a report', () => {
  const desk = (scenario: Scenario): (<K extends RequestName>(ask: EngineRequest<K>) => EngineResponse<K>) => {
    const replies: Reply[] = [];
    const port: Port = { onmessage: null, postMessage: (reply) => replies.push(reply) };
    serve([[scenario], 'noise'], port);
    return (ask) => {
      port.onmessage?.({ data: { id: 1, ask: ask as EngineRequest } });
      const reply = replies.pop() as Reply;
      if ('error' in reply) throw new Error(reply.error);
      return reply.answer as never;
    };
  };

  test('reproduces the digest of a run, and returns its states', () => {
    const scenario = named('lease-drift');
    const result = recorded('lease-drift');
    const ask = desk(scenario);
    const { outcome, repro } = ask<'run'>({
      name: 'run',
      which: 'recorded',
      plan: reproOf(result),
      record: {},
      show: false,
    });
    expect(outcome.digest).toBe(result.digest);
    expect(repro).toEqual(reproOf(result));
    const states = ask<'states'>({ name: 'states', which: 'recorded', row: 2000, since: 1000, nodes: ['client1'] });
    expect(states.states).toHaveLength(1);
  });

  test('rejects an unknown scenario', () => {
    expect(() => desk(named('canary'))<'describe'>({ name: 'describe', scenario: 'other' })).toThrow(
      'the scenario other',
    );
  });
});
