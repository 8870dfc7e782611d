import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { canonicalJson } from '../../sim/base/values/json.ts';
import { firstValueDifference } from '../../sim/check/core/value-difference.ts';
import { checkStaleness, checkVersionsBehind } from '../../sim/check/consistency/bounded-staleness.ts';
import { checkConvergence, checkStrongConvergence } from '../../sim/check/consistency/convergence.ts';
import { checkRegister } from '../../sim/check/linearizability/linearizable-register.ts';
import type { Operation } from '../../sim/history/operation.ts';
import {
  boundedStaleness,
  constant,
  converges,
  defineActor,
  defineScenario,
  holds,
  ms,
  run,
  s,
  stronglyConverges,
  type NodeRef,
  type Scenario,
} from '../../sim/index.ts';
import { bruteStale, bruteVersionsBehind } from './staleness-oracle.ts';
import { randomHistory } from './register-histories.ts';
import { smallHistory } from './register-oracle.ts';
import { sessionsFrom } from './replicated-sessions.ts';

describe('bounded staleness in time', () => {
  /** One operation per second, each taking half a second. */
  const history = sessionsFrom('a w x 1, a w x 2, b r x 1');

  test('a read may miss only the writes that were acknowledged within the bound', () => {
    expect(checkStaleness(history, s(1)).status).toBe('held');
    expect(checkStaleness(history, ms(500)).status).toBe('violated');
    expect(checkStaleness(history, ms(501)).status).toBe('held');
  });

  test('a violation names the write that was missed, and by how much', () => {
    const { message, witness } = checkStaleness(history, ms(100));
    expect(message).toBe(
      "b read x=1 (2.0000–2.5000 s) although a's write of x=2 had been acknowledged at 1.5000 s, 500ms before the read began: staler than 100ms",
    );
    expect(witness?.operations).toEqual([0, 1, 2]);
  });

  test('a bound of 0 is linearizability', () => {
    for (let seed = 0; seed < 400; seed++) {
      const operations = smallHistory(seed);
      expect([seed, checkStaleness(operations, 0).status]).toEqual([seed, checkRegister(operations).status]);
    }
  });

  test('brute force agrees on 1,000 histories, and a longer bound never refutes more @slow', () => {
    for (let seed = 0; seed < 1_000; seed++) {
      const operations = smallHistory(seed);
      const answers = [0, 1_500, 4_000, 20_000].map((within) => checkStaleness(operations, within).status);
      expect([seed, answers]).toEqual([
        seed,
        [0, 1_500, 4_000, 20_000].map((within) => (bruteStale(operations, within) ? 'held' : 'violated')),
      ]);
      expect(answers.join(' ')).toMatch(/^(violated ?)*(held ?)*$/);
    }
  });
});

describe('bounded staleness in versions', () => {
  const history = sessionsFrom('a w x 1, a w x 2, a w x 3, b r x 1');

  test('a read may be at most the given number of versions behind', () => {
    expect(checkVersionsBehind(history, 2)).toMatchObject({
      status: 'held',
      message: 'no read more than 2 versions behind: 4 operations',
    });
    const { status, message, witness } = checkVersionsBehind(history, 1);
    expect([status, witness?.operations]).toEqual(['violated', [0, 1, 2, 3]]);
    expect(message).toBe(
      "b read x=1 (3.0000–3.5000 s), 2 versions behind where 1 are allowed: a's write of x=3 (2.0000–2.5000 s) is newer write number 2",
    );
  });

  test('the store’s version numbers are used if it has them', () => {
    const version = ({ id }: Operation): number | undefined => [1, 3, 2, 1][id];
    expect(checkVersionsBehind(sessionsFrom('a w x 1, a w x 3, b w x 2, c r x 1'), 1, { version }).status).toBe(
      'violated',
    );
    expect(checkVersionsBehind(sessionsFrom('a w x 1, a w x 1, b r x 1'), 0).status).toBe('undecided');
  });

  test('brute force agrees on 1,000 histories @slow', () => {
    for (let seed = 0; seed < 1_000; seed++) {
      const operations = randomHistory(seed, {
        operations: 10,
        clients: 4,
        values: 0,
        reads: 55,
        cas: 0,
        indefinite: 5,
        failed: 5,
        wrong: 50,
      });
      const most = bruteVersionsBehind(operations);
      for (const versions of [0, 1, 2]) {
        const expected = most === undefined ? 'undecided' : most > versions ? 'violated' : 'held';
        expect([seed, versions, checkVersionsBehind(operations, versions).status]).toEqual([seed, versions, expected]);
      }
    }
  });
});

describe('eventual convergence', () => {
  const elements = { of: (state: unknown) => state as unknown[] };
  const adds = (text: string): Operation[] =>
    sessionsFrom(text).map((op) => ({
      ...op,
      f: op.f === 'write' ? 'add' : 'remove',
      input: op.f === 'write' ? op.input : op.output,
    }));
  const judged = (text: string, state: unknown[]) =>
    checkConvergence(
      [
        { replica: 'n1', state },
        { replica: 'n2', state: [...state] },
      ],
      adds(text),
      s(9),
      elements,
    );

  test('different states are reported with their replicas', () => {
    const { status, message, witness } = checkConvergence(
      [
        { replica: 'n1', state: [1] },
        { replica: 'n2', state: [1, 2] },
        { replica: 'n3', state: [1] },
      ],
      [],
      s(9),
    );
    expect(status).toBe('violated');
    expect(message).toBe(
      '`[1]` is missing (length 1) on n1 and n3, and 2 (length 2) on n2: 2 different states remained at 9.0000 s, after the system became quiescent',
    );
    expect(witness?.nodes).toEqual(['n1', 'n2']);
  });

  const compare = (...states) =>
    checkConvergence(
      states.map((state, i) => ({ replica: `n${i + 1}`, state })),
      [],
      s(9),
    );
  const padding = 'x'.repeat(200);

  test.each([
    [{ total: 7 }, { total: 8 }, '`z.total` is 7 on n1, and 8 on n2'],
    [{ rows: [{ 'a b': null }] }, { rows: [{}] }, '`z.rows[0]["a b"]` is null on n1, and missing on n2'],
    [[1, 2, 3], [1, 3], '`z[1]` is 2 (length 3) on n1, and 3 (length 2) on n2'],
    [`${padding}a${padding}`, `${padding}b`, 'xxxaxxx'],
    [new Set([1, 2]), new Set([2]), '`z.has(1)` is true on n1, and false on n2'],
    [new Map([['k', { n: 1 }]]), new Map([['k', { n: '1' }]]), '`z.get("k").n` is 1 on n1, and "1" on n2'],
    [[], {}, '`z` is [] on n1, and {} on n2'],
  ])('the first difference is named after any amount of equal data: %#', (first, second, expected) => {
    expect(compare({ padding, z: first }, { padding, z: second }).message).toContain(expected);
  });

  test('different values never get the same text', async () => {
    const value = fc.anything({ withMap: true, withSet: true, maxDepth: 3, key: fc.constantFrom('a', 'Set', 'Map') });
    const property = fc.property(value, value, (first, second) => {
      const jsons = [first, second].map((z) => canonicalJson({ padding, z }));
      fc.pre(jsons[0] !== jsons[1]);
      expect(new Set(firstValueDifference(jsons).texts).size).toBe(2);
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });

  test('a replica needs a name, and states that are all undefined do not agree', () => {
    expect(() => checkConvergence([{ replica: undefined, state: 1 }], [], s(9))).toThrow('states[0].replica');
    expect(compare(undefined, undefined).status).toBe('undecided');
    expect(compare(undefined, 1).status).toBe('violated');
  });

  test('the counts of acknowledged, indeterminate and failed additions are reported', () => {
    expect(judged('a w x 1, a w x 2?, b w x 3!, b w x 4?', [1, 2])).toMatchObject({
      status: 'held',
      message: '2 replicas agree; 1 acknowledged, 2 indeterminate (1 present), 1 failed, 2 present',
    });
  });

  test.each([
    ['lost', 'a w x 1, a w x 2', [1], "a's add of x=2 (1.0000–1.5000 s) was acknowledged but is missing"],
    ['failed', 'a w x 1!', [1], "a's add of x=1 (0.0000–0.5000 s) failed but is present"],
    ['resurrected', 'a w x 1, b r x 1', [1], "1 is there although b's remove of x=undefined"],
    ['from-nowhere', 'a w x 1', [1, 5], '5 is present but no client added it'],
  ])('an element that is %s is named', (kind, text, state, sentence) => {
    const result = judged(text, state);
    expect([result.status, result.witness?.facts?.['wrong']]).toEqual(['violated', kind]);
    if (kind !== 'resurrected') expect(result.message).toContain(sentence);
  });

  test('an element may be present if it was added again, and absent if its removal is open', () => {
    expect(judged('a w x 1, b r x 1, a w x 1', [1]).status).toBe('held');
    expect(judged('a w x 1, b r x 1?', []).status).toBe('held');
    expect(judged('a w x 1, b r x 1', []).status).toBe('held');
  });
});

describe('strong eventual convergence', () => {
  test('the same deliveries must give the same state, at any time and on any replica', () => {
    const sample = (replica: string, at: number, delivered: string, state: string) => ({
      replica,
      at,
      delivered,
      state,
    });
    expect(
      checkStrongConvergence([
        sample('n1', 1, 'a', '1'),
        sample('n2', 2, 'b', '2'),
        sample('n1', 3, 'a,b', '3'),
        sample('n2', 4, 'a,b', '3'),
      ]),
    ).toMatchObject({ status: 'held', message: 'same deliveries, same state: 3 sets of updates in 4 samples' });
    const { status, witness } = checkStrongConvergence([
      sample('n1', s(1), 'a,b', '3'),
      sample('n2', s(2), 'a,b', '4'),
    ]);
    expect([status, witness?.sentence]).toEqual([
      'violated',
      'n1 and n2 had been delivered the same updates and differed: 3 at 1.0000 s, 4 at 2.0000 s, both after a,b',
    ]);
    expect(checkStrongConvergence([sample('n1', 1, 'a', '1'), sample('n1', 2, 'a', '2')]).message).toMatch(
      /^n1 changed its state without a delivery/,
    );
  });
});

describe('as checks of a scenario', () => {
  interface Log {
    items: number[];
  }
  interface LogProtocol {
    item(payload: { readonly n: number }): void;
  }

  /** Replicas that keep items in arrival order or sorted. The second copy of each item takes a different route. */
  const scenario = (sorts: boolean, loses: boolean): Scenario =>
    defineScenario({
      name: 'replicas',
      question: 'Do they converge?',
      duration: s(5),
      recovery: false,
      build({ world }) {
        world.links({ latency: constant(ms(1)) });
        const replica = defineActor<Log, LogProtocol>({
          role: 'replica',
          init: () => ({ items: [] }),
          on: {
            item(state, { n }) {
              state.items.push(n);
              if (sorts) state.items.sort((a, b) => a - b);
            },
          },
        });
        const refs: NodeRef<LogProtocol>[] = world.refs('n', 2);
        for (const ref of refs) world.node(ref, { actor: replica });
        world.node('c', {
          actor: defineActor<Record<never, never>, Record<never, never>>({
            role: 'client',
            init: () => ({}),
            start(_state, ctx) {
              const [one, two] = refs as [NodeRef<LogProtocol>, NodeRef<LogProtocol>];
              ctx.send(one, 'item', { n: 1 });
              ctx.send(one, 'item', { n: 2 });
              ctx.send(two, 'item', { n: 2 });
              if (!loses) ctx.send(two, 'item', { n: 1 });
            },
          }),
        });
        return { nodes: refs };
      },
      checks: ({ nodes }) => [
        converges({ states: (view) => nodes.map(({ id }) => ({ replica: id, state: view.state<Log>(id)?.items })) }),
        stronglyConverges({
          roles: ['replica'],
          view: ({ state }) => ({
            delivered: (state as Log).items.toSorted((a, b) => a - b),
            state: (state as Log).items,
          }),
        }),
      ],
      expect: holds(),
    });

  const violated = (sorts: boolean, loses: boolean): string[] =>
    run(scenario(sorts, loses), { seed: 'a' }).verdicts.flatMap(({ status, check }) =>
      status === 'held' ? [] : [check],
    );

  test('sorting replicas converge, unsorted ones differ after the same deliveries, and lossy ones differ only at the end', () => {
    expect(violated(true, false)).toEqual([]);
    expect(violated(false, false)).toEqual(['the replicas converge', 'same deliveries, same state']);
    expect(violated(true, true)).toEqual(['the replicas converge']);
  });

  test('an invalid bound is rejected', () => {
    expect(() => boundedStaleness({ within: 'soon' })).toThrow('boundedStaleness.within');
    expect(() => boundedStaleness({ versions: -1 })).toThrow(
      'boundedStaleness.versions: got -1, expected an integer number of versions of at least 0',
    );
  });
});
