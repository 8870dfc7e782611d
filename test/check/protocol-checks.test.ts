/**
 * Tests the protocol checks on hand-written histories and states, with cases that each must catch and cases that it
 * must accept.
 */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  atMostOneActingHolder,
  disjointQuorums,
  messageQueueDelivery,
  noAcknowledgedWriteLost,
  oneLeaderPerTerm,
  quorumIntersection,
  eachHasOne,
  exactlyOnce,
  viewMatchesLog,
  type Check,
  type NodeView,
  type Operation,
  type Outcome,
  type QuorumUsed,
  type RunView,
  type TokenUse,
  type Verdict,
} from '../../sim/index.ts';

let clock = 0;
const operation = (id: number, f: string, input: unknown, outcome: Outcome = 'ok', client = 'c1'): Operation => ({
  id,
  client,
  f,
  key: '',
  input,
  output: undefined,
  outcome,
  invoked: clock++,
  completed: outcome === 'info' || outcome === 'pending' ? Number.MAX_SAFE_INTEGER : clock++,
  invokedAt: clock,
  completedAt: clock,
});

const viewOf = (operations: readonly Operation[], nodes: readonly NodeView[] = []): RunView => ({
  now: clock,
  end: 1_000,
  healedAt: 0,
  firstFaultAt: undefined,
  nodes,
  operations,
  metrics: undefined as never,
  faults: [],
  neverBegun: () => [],
  node: (ref) => nodes.find(({ id }) => id === (typeof ref === 'string' ? ref : ref.id)) as NodeView,
  state: () => undefined,
});

const judge = (check: Check, operations: readonly Operation[]): Verdict => check.begin(viewOf(operations)).finish();

describe('no acknowledged write is lost', () => {
  const survivors = (...values: unknown[]) => noAcknowledgedWriteLost({ survivors: () => values });

  test('always balances its counts: acknowledged = survivors − unacknowledged + lost', async () => {
    const fates = fc.array(
      fc.record({ outcome: fc.constantFrom<Outcome>('ok', 'fail', 'info', 'pending'), survives: fc.boolean() }),
      { maxLength: 30 },
    );
    await fc.assert(
      fc.property(fates, (writes) => {
        const operations = writes.map(({ outcome }, i) => operation(i, 'write', i, outcome));
        const verdict = judge(survivors(...writes.flatMap(({ survives }, i) => (survives ? [i] : []))), operations);
        const lost = writes.filter(({ outcome, survives }) => outcome === 'ok' && !survives).length;
        const anyAcknowledged = writes.some(({ outcome }) => outcome === 'ok');
        expect(verdict.status).toBe(lost > 0 ? 'violated' : anyAcknowledged ? 'held' : 'undecided');
        const facts = verdict.witness?.facts as Record<string, number> | undefined;
        if (facts !== undefined) {
          expect(facts['lost']).toBe(lost);
          expect(facts['acknowledged']).toBe(
            (facts['survivors'] as number) - (facts['unacknowledgedPresent'] as number) + lost,
          );
        }
      }),
      { numRuns: 200 },
    );
  });

  test('[K8] gives the counts of the first Jepsen reports', () => {
    // total, acknowledged, survivors, acknowledged and lost
    const published = [
      { total: 1000, acknowledged: 950, present: 952, lost: 0, unacknowledged: 2 },
      { total: 2000, acknowledged: 1998, present: 872, lost: 1126, unacknowledged: 0 },
      { total: 2000, acknowledged: 2000, present: 566, lost: 1434, unacknowledged: 0 },
    ];
    for (const { total, acknowledged, present, lost, unacknowledged } of published) {
      const operations = Array.from({ length: total }, (_, i) =>
        operation(i, 'add', i, i < acknowledged ? 'ok' : 'info'),
      );
      const kept = [
        ...Array.from({ length: present - unacknowledged }, (_, i) => i),
        ...Array.from({ length: unacknowledged }, (_, i) => acknowledged + i),
      ];
      const verdict = judge(noAcknowledgedWriteLost({ survivors: () => kept, f: 'add' }), operations);
      expect(verdict.status).toBe(lost === 0 ? 'held' : 'violated');
      expect(verdict.message).toContain(`${lost === 0 ? '' : `${lost} of `}${acknowledged} acknowledged writes`);
      expect(Number(/(\d+) unacknowledged/.exec(verdict.message)?.[1] ?? 0)).toBe(unacknowledged);
    }
  });

  test('names the first lost writes and the nodes that acknowledged them', () => {
    const first: Operation = { ...operation(0, 'write', 'a'), node: 'n1' };
    const { witness } = judge(survivors('b'), [first, operation(1, 'write', 'b')]);
    expect(witness).toMatchObject({ operations: [0], nodes: ['n1'] });
    expect(witness?.sentence).toMatch(/1 of 2 acknowledged writes are lost: c1 wrote "a", acknowledged by n1/);
  });

  test('is violated by a value that no client wrote', () => {
    expect(judge(survivors('a', 'ghost'), [operation(0, 'write', 'a')])).toMatchObject({
      status: 'violated',
      message: expect.stringMatching(/no client wrote/),
    });
  });

  test('is undecided if the surviving values cannot be read', () => {
    expect(judge(noAcknowledgedWriteLost({ survivors: () => undefined }), [operation(0, 'write', 'a')]).status).toBe(
      'undecided',
    );
  });
});

const nodeWith = (id: string, role: string, state: unknown, more: Partial<NodeView> = {}): NodeView => ({
  id,
  role,
  phase: role,
  status: 'up',
  zone: 'z',
  region: 'r',
  life: 0,
  state,
  ...more,
});

describe('one leader per term', () => {
  const check = oneLeaderPerTerm<{ leads?: number }>({ leader: ({ leads }) => leads, roles: ['replica'] });
  const after = (...steps: [string, number | undefined, Partial<NodeView>?][]): Verdict => {
    const work = check.begin(viewOf([]));
    for (const [id, leads, more] of steps)
      work.handled?.(nodeWith(id, 'replica', leads === undefined ? {} : { leads }, more));
    return work.finish();
  };

  test('holds if each term has one leader, even if a node leads again', () => {
    expect(after(['n1', 1], ['n2', 2], ['n1', undefined], ['n1', 3], ['n2', 2]).status).toBe('held');
  });

  test('is violated by two leaders in one term, even if the first stepped down long ago', () => {
    const verdict = after(['n1', 1], ['n1', undefined], ['n2', 2], ['n2', 1]);
    expect(verdict).toMatchObject({ status: 'violated', witness: { nodes: ['n1', 'n2'], facts: { term: 1 } } });
  });

  test('ignores the state of a crashed node', () => {
    expect(after(['n1', 1], ['n2', 1, { status: 'crashed' }]).status).toBe('held');
  });

  test('watches only the given roles', () => {
    const nodes = [nodeWith('n1', 'replica', {}), nodeWith('c1', 'client', {})];
    expect(check.watches?.(viewOf([], nodes))).toEqual(['n1']);
  });
});

describe('quorum intersection', () => {
  const uses = (...quorums: [QuorumUsed['kind'], string[]][]): Verdict => {
    const operations = quorums.map(([kind], i) => operation(i, kind, i));
    return judge(
      quorumIntersection({
        quorums: () => quorums.map(([kind, members], i) => ({ kind, key: '', members, operation: i })),
      }),
      operations,
    );
  };

  test('is violated by a read that misses every replica of an earlier write', () => {
    const verdict = uses(['write', ['n1', 'n2']], ['read', ['n2', 'n3']], ['write', ['n1']], ['read', ['n2', 'n3']]);
    expect(verdict).toMatchObject({ status: 'violated', witness: { operations: [2, 3] } });
  });

  test('lets a read miss a write that comes later', () => {
    expect(uses(['read', ['n2']], ['write', ['n1']]).status).toBe('held');
  });

  test('finds disjoint quorums exactly when R + W is at most N', () => {
    for (let n = 1; n <= 7; n++) {
      for (let r = 1; r <= n; r++) {
        for (let w = 1; w <= n; w++) {
          const found = disjointQuorums(n, r, w);
          expect(found === undefined).toBe(r + w > n);
          if (found === undefined) continue;
          expect([found.read.length, found.write.length]).toEqual([r, w]);
          expect(new Set([...found.read, ...found.write]).size).toBe(r + w);
          expect(Math.max(...found.read, ...found.write)).toBeLessThanOrEqual(n);
        }
      }
    }
  });

  test('rejects an invalid quorum size', () => {
    expect(() => disjointQuorums(3, 0, 1)).toThrow(/r: got 0, expected an integer from 1 to 3/);
    expect(() => disjointQuorums(3, 1, 4)).toThrow(/w: got 4/);
  });
});

describe('at most one holder acts', () => {
  const check = atMostOneActingHolder<TokenUse[]>({ accepted: (state) => state });
  const judged = (tokens: readonly number[]): Verdict => {
    const work = check.begin(viewOf([]));
    const accepted: TokenUse[] = [];
    for (const token of tokens) {
      accepted.push({ holder: `h${token}`, token });
      work.handled?.(nodeWith('document', 'resource', accepted));
    }
    return work.finish();
  };

  test('is violated exactly when a token follows a higher one', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 8 }), (tokens) => {
        const falls = tokens.some((token, i) => i > 0 && token < (tokens[i - 1] as number));
        expect(judged(tokens).status).toBe(falls ? 'violated' : 'held');
      }),
      { numRuns: 200 },
    );
  });

  test('remembers the highest token when the resource restarts', () => {
    const work = check.begin(viewOf([]));
    work.handled?.(nodeWith('document', 'resource', [{ holder: 'b', token: 2 }]));
    work.handled?.(nodeWith('document', 'resource', [{ holder: 'a', token: 1 }], { life: 1 }));
    expect(work.finish()).toMatchObject({
      status: 'violated',
      witness: { nodes: ['document', 'a', 'b'], facts: { stale: 1, highest: 2 } },
    });
  });
});

describe('no acknowledged message is lost', () => {
  const check = (queued: string[] = [], dead: string[] = [], atMostOnce = false) =>
    messageQueueDelivery({ contents: () => ({ queued, dead }), atMostOnce });
  const published = (id: number, message: string, outcome: Outcome = 'ok') =>
    operation(id, 'publish', message, outcome);
  const processed = (id: number, message: string, outcome: Outcome = 'ok') =>
    operation(id, 'process', message, outcome, 'w1');

  test('holds if every acknowledged message is processed or dead-lettered', () => {
    expect(
      judge(check([], ['b']), [published(0, 'a'), published(1, 'b'), processed(2, 'a'), published(3, 'c', 'info')])
        .status,
    ).toBe('held');
  });

  test('is violated by an acknowledged message that is missing', () => {
    expect(judge(check(), [published(0, 'a'), published(1, 'b'), processed(2, 'b')])).toMatchObject({
      status: 'violated',
      witness: { operations: [0], facts: { lost: 1 } },
    });
  });

  test('is undecided while messages are queued', () => {
    expect(judge(check(['a']), [published(0, 'a')])).toMatchObject({ status: 'undecided' });
  });

  test('holds with queued messages if they are allowed', () => {
    const allowing = messageQueueDelivery({ contents: () => ({ queued: ['a'], dead: [] }), late: 'allowed' });
    expect(judge(allowing, [published(0, 'a')]).status).toBe('held');
    expect(judge(allowing, [published(0, 'b')]).status).toBe('violated');
  });

  test.each(['info', 'pending'] as const)(
    'does not count a message as lost if a consumer may have processed it: %s',
    (outcome) => {
      expect(judge(check(), [published(0, 'a'), processed(1, 'a', outcome)]).status).toBe('held');
    },
  );

  test('checks only the given subscriber', () => {
    const history = [published(0, 'a'), { ...processed(1, 'a'), key: 'one' }];
    const of = (subscriber: string) => messageQueueDelivery({ contents: () => ({ queued: [], dead: [] }), subscriber });
    expect(judge(of('one'), history).status).toBe('held');
    expect(judge(of('two'), history).status).toBe('violated');
  });

  test('is violated by a message that was never published', () => {
    expect(judge(check(), [processed(0, 'ghost')])).toMatchObject({
      status: 'violated',
      message: expect.stringMatching(/was never published/),
    });
  });

  test('allows a message to be processed twice, unless atMostOnce is set', () => {
    const history = [published(0, 'a'), processed(1, 'a'), processed(2, 'a')];
    expect(judge(check(), history).status).toBe('held');
    expect(judge(check([], [], true), history)).toMatchObject({ status: 'violated', witness: { operations: [2] } });
  });
});

describe('exactly-once processing', () => {
  const check = (effects: readonly string[] | undefined) => exactlyOnce({ f: 'pay', effects: () => effects });
  const paid = (id: number, order: string, outcome: Outcome = 'ok') => operation(id, 'pay', order, outcome);

  test('holds if each successful operation has one effect, and each with an unknown outcome has at most one', () => {
    const history = [paid(0, 'a'), paid(1, 'b', 'info'), paid(2, 'c', 'info'), paid(3, 'd', 'fail')];
    expect(judge(check(['a', 'b']), history)).toMatchObject({ status: 'held' });
  });

  test.each([
    ['two effects of one operation', ['a', 'a'], 'ok', /a took effect 2 times/],
    ['two effects of one of unknown outcome', ['a', 'a'], 'info', /a took effect 2 times/],
    ['no effect of one that ended ok', [], 'ok', /was acknowledged to c1 but had no effect/],
    ['an effect of one that certainly failed', ['a'], 'fail', /as failed but took effect/],
    ['an effect that no client requested', ['a', 'ghost'], 'ok', /ghost took effect but no client requested it/],
  ] as const)('is violated by %s', (_what, effects, outcome, message) => {
    const verdict = judge(check(effects), [paid(7, 'a', outcome)]);
    expect(verdict).toMatchObject({ status: 'violated', message: expect.stringMatching(message) });
  });

  test('is undecided if the effects cannot be read', () => {
    expect(judge(check(undefined), [paid(0, 'a')]).status).toBe('undecided');
  });
});

describe('each order has its bill', () => {
  const check = (orders: readonly string[] | undefined, bills: readonly string[]) =>
    eachHasOne({ name: 'billed once', cause: 'order', effect: 'bill', causes: () => orders, effects: () => bills });

  test('holds if the lists match', () => {
    expect(judge(check(['a', 'b'], ['b', 'a']), []).status).toBe('held');
  });

  test.each([
    ['an order without one', ['a', 'b'], ['a'], 'order b has no bill'],
    ['an order with two', ['a'], ['a', 'a'], 'order a has 2 bills'],
    ['a bill of nothing', ['a'], ['a', 'ghost'], 'there is a bill for ghost, but no such order'],
  ])('is violated by %s', (_what, orders, bills, message) => {
    expect(judge(check(orders, bills), [])).toMatchObject({ status: 'violated', message });
  });

  test('is undecided if the lists cannot be read or are empty', () => {
    expect(judge(check(undefined, []), []).status).toBe('undecided');
    expect(judge(check([], []), [])).toMatchObject({ status: 'undecided', unjudged: true });
  });
});

describe('a view matches its log', () => {
  const check = (viewed: unknown, sold: readonly string[] | undefined) =>
    viewMatchesLog({
      name: 'every sale counts',
      view: 'sales report',
      events: 'sales',
      viewed: () => viewed as Map<string, number> | undefined,
      logged: () => sold,
      initial: () => new Map<string, number>(),
      apply: (view, thing) => void view.set(thing, (view.get(thing) ?? 0) + 1),
    });

  test('holds whatever the order of the entries', () => {
    const view = new Map([['tea', 2], ['jam', 1]]); // prettier-ignore
    expect(judge(check(view, ['jam', 'tea', 'tea']), [])).toMatchObject({
      status: 'held',
      message: 'the sales report matches 3 sales',
    });
  });

  test.each([
    ['a sale that it lacks', [['tea', 1]], 'the sales report shows 1 for tea, but the sales add up to 2'],
    ['one that counts twice', [['tea', 3]], 'the sales report shows 3 for tea, but the sales add up to 2'],
    ['an entry that it lacks', [], 'the sales report shows nothing for tea, but the sales add up to 2'],
    [
      'entries of nothing',
      [['tea', 2], ['ink', 1], ['jam', 1]], // prettier-ignore
      'the sales report shows 1 for ink, but the sales add up to nothing (and 1 more differ)',
    ],
  ])('is violated by %s', (_what, view, message) => {
    const verdict = judge(check(new Map(view as [string, number][]), ['tea', 'tea']), []);
    expect(verdict).toMatchObject({ status: 'violated', message });
  });

  test('is undecided if the view or the log cannot be read, or there are no events', () => {
    expect(judge(check(undefined, ['tea']), []).status).toBe('undecided');
    expect(judge(check(new Map(), undefined), []).status).toBe('undecided');
    expect(judge(check(new Map(), []), [])).toMatchObject({ status: 'undecided', unjudged: true });
  });
});
