import { describe, expect, test } from '@jest/globals';
import {
  always,
  atMostOneActingHolder,
  boundedStaleness,
  causal,
  conservation,
  counter,
  defineActor,
  defineScenario,
  eventually,
  explore,
  fifoQueue,
  generatedIds,
  holds,
  linearizable,
  messageOrder,
  messageQueueDelivery,
  monotonicReads,
  noAcknowledgedWriteLost,
  noRequestLost,
  oneLeaderPerTerm,
  pause,
  profileNamed,
  raftInvariants,
  register,
  run,
  s,
  sequential,
  serializable,
  sometimes,
  stronglyConverges,
  exactlyOnce,
  type Check,
  type Scenario,
  type Verdict,
} from '../../sim/index.ts';
import { Stage } from './stage.ts';

/** Returns the verdict for a history of successful operations with these names. */
function over(check: Check, names: readonly string[]): Verdict {
  const stage = new Stage([check]);
  for (const [i, f] of names.entries()) stage.operate('ann', f, '', i, f === 'read' ? null : undefined);
  return stage.verdict(check.name);
}

describe('a check that has nothing to evaluate is undecided', () => {
  const survivors = () => [];
  test.each<[Check, string]>([
    [linearizable(register()), 'no read or cas succeeded; clients invoked 1 get and 1 put'],
    [linearizable(counter()), 'no read succeeded'],
    [linearizable(fifoQueue()), 'no dequeue succeeded'],
    [sequential(), 'no read or cas succeeded'],
    [causal(), 'no read or cas succeeded'],
    [monotonicReads(), 'no read or cas succeeded'],
    [boundedStaleness({ within: '1s' }), 'no read or cas succeeded'],
    [boundedStaleness({ versions: 1 }), 'no read or cas succeeded'],
    [noAcknowledgedWriteLost({ survivors }), 'no write succeeded'],
    [exactlyOnce({ f: 'charge', effects: survivors }), 'no charge succeeded'],
    [messageQueueDelivery({ contents: () => ({ queued: [], dead: [] }) }), 'no publish succeeded'],
    [messageOrder(), 'no message was published and processed'],
    [generatedIds(), 'no generate succeeded'],
    [conservation({ total: 1, accounts: ['a'] }), 'no read succeeded'],
    [serializable(), 'no txn succeeded'],
  ])('%j', (check, why) => {
    const verdict = over(check, ['get', 'put']);
    expect(verdict).toMatchObject({ status: 'undecided', unjudged: true });
    expect(verdict.message).toContain(`not evaluated: ${why}`);
  });

  test('and suggests the operation that was probably meant', () => {
    expect(over(linearizable(register()), ['reed', 'write']).message).toContain('did you mean "read"?');
  });

  test('even if there were writes, but no operation that could contradict them', () => {
    expect(over(linearizable(register()), ['write', 'write']).status).toBe('undecided');
    expect(over(linearizable(register()), ['read']).status).toBe('held');
  });

  test('even if there are effects of operations with another name', () => {
    expect(over(exactlyOnce({ f: 'charge', effects: () => ['0'] }), ['pay']).status).toBe('undecided');
    expect(over(noAcknowledgedWriteLost({ survivors: () => [0] }), ['put']).status).toBe('undecided');
  });

  test('if it never saw the state of a watched node', () => {
    const checks = [
      oneLeaderPerTerm({ leader: () => undefined }),
      atMostOneActingHolder({ accepted: () => [], roles: ['replica'] }),
      stronglyConverges({ view: () => undefined }),
      ...raftInvariants({ view: () => undefined as never }),
    ];
    for (const { check, status, unjudged } of new Stage(checks).verdicts())
      expect([check, status, unjudged]).toEqual([check, 'undecided', true]);
  });
});

describe('an unknown role is rejected', () => {
  const roles = ['replcia'];
  test.each<[string, Check]>([
    ['always', always('fine', () => true, { roles })],
    ['sometimes', sometimes('fine', () => true, { roles })],
    ['eventually', eventually('fine', () => true, { roles, within: '1s' })],
    ['oneLeaderPerTerm', oneLeaderPerTerm({ leader: () => 1, roles })],
    ['atMostOneActingHolder', atMostOneActingHolder({ accepted: () => [], roles })],
    ['stronglyConverges', stronglyConverges({ view: () => undefined, roles })],
    ['noRequestLost', noRequestLost({ needs: roles, within: '1s' })],
    ['raftInvariants', raftInvariants({ view: () => undefined as never, roles })[0] as Check],
  ])('by %s, with a suggestion', (_name, check) => {
    expect(() => new Stage([check])).toThrow(/got "replcia", expected a role of this world.*did you mean "replica"\?/);
  });

  test('even next to a known role, and so is an unknown node', () => {
    expect(() => new Stage([always('fine', () => true, { roles: ['replica', 'arbiter'] })])).toThrow('got "arbiter"');
    expect(() => new Stage(raftInvariants({ view: () => undefined as never, nodes: ['n1', 'n9'] }))).toThrow(
      'invariants: nodes: got "n9"',
    );
  });
});

/** A server that receives one request per second, recorded under this operation name. */
const asked = (f: string): Scenario =>
  defineScenario({
    name: 'asked',
    question: 'Is what clients do judged?',
    duration: s(10),
    recovery: false,
    build: ({ world }) => ({
      client: world.node('client', {
        actor: defineActor<Record<never, never>, object>({
          role: 'client',
          init: () => ({}),
          start: (_state, ctx) => ctx.setTimer('ask', '1s'),
          timers: {
            ask(_state, ctx) {
              ctx.completed(ctx.invoked({ f, key: 'x', input: null }), 'ok', null);
              ctx.setTimer('ask', '1s');
            },
          },
        }),
      }),
    }),
    checks: () => [linearizable(register()), always('fine', () => true)],
    expect: holds(),
  });

describe('in a run', () => {
  test('a check that was not evaluated does not meet the expectation', () => {
    expect(run(asked('read'), { seed: 'a' })).toMatchObject({ status: 'held', expectation: { met: true } });
    expect(run(asked('get'), { seed: 'a' })).toMatchObject({
      status: 'undecided',
      expectation: { met: false, why: 'undecided: linearizable register' },
    });
  });

  test('no check holds if a fault would have started after the end', () => {
    const late = run(asked('read'), { seed: 'a', faults: [pause({ node: 'client', at: '10s', for: '1s' })] });
    expect(late.verdicts.map(({ status }) => status)).toEqual(['undecided', 'undecided']);
    expect(late.verdicts[1]?.message).toContain('F1 would have started after the end of the run');
  });
});

test('a search counts schedules with unevaluated checks separately from those that held', () => {
  const summaryOf = (f: string) => {
    const search = explore(asked(f), { seed: 'a', profile: profileNamed('clocks'), strategy: 'random', count: 3 });
    for (;;) {
      const step = search.next();
      if (step.done === true) return step.value;
    }
  };
  expect(summaryOf('read')).toMatchObject({ held: 3, undecided: 0, unjudged: 0, coverage: { unjudged: {} } });
  expect(summaryOf('get')).toMatchObject({
    held: 0,
    undecided: 0,
    unjudged: 3,
    coverage: { unjudged: { 'linearizable register': 3 } },
  });
});
