import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { earlyAck } from '../../bench/deep-bugs/early-ack.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import {
  ConfigError,
  crash,
  isolate,
  NEVER,
  orderRules,
  parseFault,
  parseSchedule,
  partition,
  pause,
  replay,
  replayOrder,
  reproOf,
  run,
  scheduleJson,
  STEP_VERBS,
} from '../../sim/internal.ts';
import { pilotRun } from '../../sim/run/pilot.ts';
import { anyFault } from './arbitraries.ts';

const raft = bundledScenarios.find(({ name }) => name === 'raft-partition');
const commits = (faults, more = {}) => run(earlyAck, { seed: 'a', params: { fixed: true }, faults, ...more });

/** Returns the times of the steps in which `node` does `verb` to `name`, in the run with these faults. */
function timesOf(node, verb, name, faults = []) {
  const times = [];
  pilotRun(
    earlyAck,
    { seed: 'a', params: { fixed: true } },
    {
      until: NEVER,
      begin: (live) => faults.forEach((fault) => live.add(fault)),
      step(step) {
        if (step.node.id === node && step.actions.some((one) => one.verb === verb && one.name === name))
          times.push(step.at);
      },
    },
  );
  return times;
}

describe('a fault with `after`', () => {
  test('starts after the nth matching step since a time', () => {
    const after = { node: 'p1', replies: 'dec*', nth: 3, since: '1s', delay: '5us' };
    const { faults, schedule, digest } = commits([crash({ node: 'p1', after, for: '50ms' })]);
    expect(faults[0].at).toBe(timesOf('p1', 'replies', 'decide').filter((at) => at >= 1e6)[2] + 5);
    expect(schedule[0]).not.toHaveProperty('after');
    expect(commits(parseSchedule(schedule)).digest).toBe(digest);
  });

  test('can wait for another fault, and end at a step', () => {
    const { faults, schedule, status } = commits([
      pause({ id: 'B', node: 'p2', after: { node: 'p1', receives: 'read', since: 'A ends' }, for: '1ms' }),
      isolate({ id: 'A', node: 'p2', at: '1s', until: { node: 'coordinator', sends: 'prepare', nth: 2 } }),
    ]);
    const [first, second] = faults;
    const plain = parseSchedule(schedule);
    expect(first.until).toBe(timesOf('coordinator', 'sends', 'prepare', plain).filter((at) => at > 1e6)[1] + 1);
    expect(second.at).toBe(timesOf('p1', 'receives', 'read', plain).find((at) => at >= first.until) + 1);
    expect(status).toBe('held');
  });

  test('targets the node and the peer of its step', () => {
    const after = { role: 'participant', replies: 'prepare' };
    const groups = [['$node'], ['p1', 'p2', '$peer']];
    const [{ groups: sides }] = commits([partition({ groups, after, for: '1s' })]).schedule;
    expect(sides.map((side) => side.length)).toEqual([1, 2]);
    expect(sides.flat().sort()).toEqual(['coordinator', 'p1', 'p2']);
  });

  test('crashes whichever node becomes the leader', () => {
    const faults = [crash({ node: '$node', after: { becomes: 'leader' }, for: '1s' })];
    for (const seed of ['a', 'b']) {
      const short = { ...raft, duration: () => 2e6 };
      expect(run(short, { seed, faults }).faults[0].struck[0].phase).toBe('leader');
    }
  });

  test.each([
    [{ after: { node: 'p1', replies: 'decid' }, for: '1s' }, 'replies: decide'],
    [{ after: { node: 'p1', sends: 'decide' }, for: '1s' }, 'receives: decide'],
    [{ after: { node: 'p1', replies: 'decide', nth: 999 }, for: '1s' }, '999'],
    [{ at: '1s', until: { becomes: 'leader' } }, 'leader'],
  ])('leaves the run undecided if its step never occurs: %j', (timing, named) => {
    const result = commits([crash({ node: 'p1', ...timing })]);
    expect(result).toMatchObject({ status: 'undecided', expectation: { met: false } });
    expect(result.verdicts.filter(({ status }) => status === 'held')).toEqual([]);
    expect(result.verdicts[0].message).toContain(named);
    expect(replay(earlyAck, JSON.parse(JSON.stringify(reproOf(result)))).outcome).toBe('identical');
  });

  test.each([
    [{ after: { node: 'p3', sends: 'x' } }, 'faults[0].after.node'],
    [{ after: { role: 'participent', sends: 'x' } }, 'faults[0].after.role'],
    [{ after: { sends: 'x', since: 'F1 starts' } }, 'faults[0].after.since'],
    [{ after: { sends: 'x', since: 'soon' } }, 'faults[0].after.since'],
    [{ after: { writes: 'log' }, node: '$peer' }, 'faults[0].node'],
    [{ after: { writes: 'log', peer: 'p1' } }, 'faults[0].after.peer'],
    [{ after: { sends: 'x', writes: 'y' } }, 'faults[0].after'],
    [{ after: { send: 'x' } }, 'faults[0].after.send'],
    [{ after: { sends: 'x' }, at: '1s' }, 'faults[0].at'],
    [{ at: '1s', node: '$node' }, 'faults[0].node'],
    [{ at: '1s', for: '1s', until: { sends: 'x' } }, 'faults[0].for'],
  ])('rejects %j', (fields, field) => {
    const faults = [{ kind: 'crash', node: 'p1', ...fields }];
    expect(() => commits(faults)).toThrow(expect.objectContaining({ name: 'ConfigError', field }));
  });

  test('is rejected in a directed run', () => {
    const director = replayOrder({ ...orderRules(), taken: [] });
    expect(() => commits([crash({ node: 'p1', after: { sends: '*' } })], { director })).toThrow(ConfigError);
  });
});

describe('a step with a deadline', () => {
  const step = { node: 'p1', replies: 'decide', since: '1s' };
  const timeOfStep = () => timesOf('p1', 'replies', 'decide').find((at) => at >= 1e6);

  test('starts its fault only if it comes before the deadline, and the run is decided either way', () => {
    const at = timeOfStep();
    const by = (deadline) => commits([pause({ node: 'p2', after: { ...step, deadline }, for: '1ms' })]);
    expect(by(at + 1)).toMatchObject({ status: 'held', faults: [{ at: at + 1 }] });
    expect(by(at)).toMatchObject({ status: 'held', faults: [], schedule: [], digest: commits([]).digest });
  });

  test('ends its fault at the step or at the deadline, whichever is first', () => {
    const end = (until) => commits([pause({ node: 'p2', at: '1s', until })]).faults[0].until;
    const natural = end({ node: 'coordinator', sends: '*' });
    expect(end({ node: 'coordinator', sends: '*', deadline: natural + 5 })).toBe(natural);
    expect(end({ node: 'coordinator', sends: '*', deadline: natural - 5 })).toBe(natural - 5);
    expect(end({ node: 'coordinator', sends: '*', delay: '1s', deadline: natural + 5 })).toBe(natural + 5);
    expect(end({ fires: 'nothing', deadline: '2s' })).toBe(2e6);
  });

  test('counts as the start and end of a fault that is left out, and the result replays', () => {
    const result = commits([
      pause({ id: 'A', node: 'p2', after: { sends: 'nothing', deadline: '1s' }, for: '1s' }),
      pause({ id: 'B', node: 'p2', after: { ...step, since: 'A ends' }, for: '1ms' }),
    ]);
    expect(result.faults).toMatchObject([{ id: 'B', at: timeOfStep() + 1 }]);
    expect(replay(earlyAck, reproOf(result)).outcome).toBe('identical');
  });
});

describe('the parser of steps', () => {
  const name = fc.string({ minLength: 1 });
  const steps = fc
    .tuple(
      fc.constantFrom(...STEP_VERBS),
      name,
      fc.oneof(fc.record({ node: fc.oneof(name, fc.array(name, { minLength: 1 })) }), fc.record({ role: name })),
      fc.record(
        {
          nth: fc.integer({ min: 1 }),
          since: fc.oneof(fc.nat(), fc.constantFrom('F1 starts', 'a.b ends')),
          delay: fc.integer({ min: 1 }),
        },
        { requiredKeys: [] },
      ),
    )
    .map(([verb, what, who, rest]) => ({ [verb]: what, ...who, ...rest }));

  test('restores every step from its JSON', async () => {
    const property = fc.property(steps, steps, (after, until) => {
      const faults = parseSchedule([{ kind: 'pause', node: '$node', after, until }]);
      expect(faults[0]).toMatchObject({ after, until });
      expect(parseSchedule(JSON.parse(JSON.stringify(scheduleJson(faults))))).toEqual(faults);
      expect(parseSchedule(JSON.parse(JSON.stringify(faults)))).toEqual(faults);
    });
    await fc.assert(property, { seed: 39 });
  });

  test('accepts a damaged step, or names it in a ConfigError', async () => {
    const key = fc.constantFrom('node', 'role', 'peer', 'nth', 'since', 'delay', 'sends', 'boots', 'other');
    const damaged = fc.tuple(steps, key, fc.anything()).map(([step, field, value]) => ({ ...step, [field]: value }));
    const property = fc.property(fc.oneof(damaged, fc.jsonValue()), (after) => {
      try {
        parseFault({ kind: 'restart', node: 'n1', after }, 'f');
      } catch (error) {
        expect(error).toMatchObject({ name: 'ConfigError', field: expect.stringMatching(/^f\.after/) });
      }
    });
    await fc.assert(property, { seed: 39, numRuns: 500 });
  });

  test('gives every kind of fault a step instead of its start, and keeps its other fields', async () => {
    const property = fc.property(anyFault, steps, (fault, after) => {
      const stated = parseFault({ ...fault, at: undefined, after }, 'f');
      expect(stated).toEqual({ ...parseFault(fault, 'f'), at: NEVER, after });
    });
    await fc.assert(property, { seed: 39, numRuns: 200 });
  });
});
