/** Compares checks with their definitions on small histories. Times lie on a coarse grid, so boundaries are often hit. */
import { describe, expect, test } from '@jest/globals';
import { NEVER } from '../../sim/base/time.ts';
import * as checks from '../../sim/check/index.ts';
import { explainable, registerSpec } from './brute-force.ts';
import { numbers } from './register-histories.ts';
import { bruteCausal, bruteGuarantees, brutePram, smallSessions } from './session-oracle.ts';
import { Stage } from './stage.ts';
import {
  bruteSerializable,
  bruteSnapshot,
  historyOf,
  inRealTime,
  never,
  smallTransactions,
} from './transaction-oracle.ts';

const TICK = 500_000;
const range = (length) => [...Array(length).keys()];
const isOk = ({ outcome }) => outcome === 'ok';
const statusOf = (holds) => (holds === undefined ? 'undecided' : holds ? 'held' : 'violated');
const everyPair = (items, holds) => items.every((a) => items.every((b) => holds(a, b)));

function verdictOf(check, operations, rest = {}) {
  const view = { operations, end: 30 * TICK, faults: [], nodes: [], neverBegun: () => [], ...rest };
  return check.begin(view).finish();
}

/** `compare` returns a verdict, and whether it should hold (undefined: undecided). Both results must occur. */
function expectAgreement(compare, count = 400) {
  const statuses = range(count).map((seed) => {
    const below = numbers(seed);
    const [{ status }, holds] = compare({ seed, below, pick: (...items) => items[below(items.length)] });
    expect(`seed ${seed}: ${status}`).toBe(`seed ${seed}: ${statusOf(holds)}`);
    return status;
  });
  expect(statuses).toEqual(expect.arrayContaining(['held', 'violated']));
}

/** Generates operations of separate clients that start within `ticks`. Events at one instant have a random order. */
function randomOperations({ below, pick }, ticks, fields = (_id) => ({})) {
  const starts = range(below(8)).map(() => below(10 * ticks));
  return starts
    .sort((a, b) => a - b)
    .map((from, id) => {
      const outcome = pick('ok', 'ok', 'ok', 'ok', 'ok', 'fail', 'info', 'pending');
      const to = from + 1 + below(25);
      return {
        id,
        client: `c${id}`,
        f: 'get',
        key: '',
        outcome,
        invoked: 10 * from + id,
        completed: outcome === 'ok' || outcome === 'fail' ? 10 * to + id : Number.MAX_SAFE_INTEGER,
        invokedAt: Math.floor(from / 10) * TICK,
        completedAt: outcome === 'pending' ? NEVER : Math.floor(to / 10) * TICK,
        ...fields(id),
      };
    });
}

describe('SLOs', () => {
  /** `requests` includes those that a blocked client never sent. */
  function randomLoad(random) {
    const ticks = random.pick(5, 9, 10, 20);
    const end = ticks * TICK;
    const operations = randomOperations(random, ticks - 2);
    const count = random.below(3);
    const unsent = { first: random.below(ticks - 1) * TICK, every: TICK, count, until: end };
    const due = range(count).map((i) => ({ outcome: 'pending', invokedAt: unsent.first + i * TICK }));
    const window = random.pick(undefined, 10 * TICK);
    return { operations, requests: [...operations, ...due], window, view: { end, neverBegun: () => [unsent] } };
  }

  function lowestShare(requests, isGood, window, end) {
    if (requests.length === 0 || window > end) return undefined;
    const shareOf = (some) => (some.length === 0 ? 1 : some.filter(isGood).length / some.length);
    if (window === undefined) return shareOf(requests);
    const times = requests.map(({ invokedAt }) => invokedAt);
    const shares = [];
    for (let from = Math.min(...times); shares.length === 0 || from + window - TICK <= Math.max(...times); from += TICK)
      shares.push(shareOf(requests.filter(({ invokedAt }) => from <= invokedAt && invokedAt < from + window)));
    return Math.min(...shares);
  }

  const latencyOf = ({ invokedAt, completedAt }) => completedAt - invokedAt;

  test('availability and the error rate count failed, hanging and unsent requests', () => {
    expectAgreement((random) => {
      const { operations, requests, window, view } = randomLoad(random);
      const patience = Math.max(1_000_000, ...requests.filter(isOk).map((one) => 2 * latencyOf(one)));
      const counted = requests.filter((one) => one.outcome !== 'pending' || view.end - one.invokedAt > patience);
      const share = lowestShare(counted, isOk, window, view.end);
      const atLeast = random.pick(1 / 3, 1 / 2, 2 / 3, 4 / 5);
      const exclusive = random.pick(true, false);
      const verdict = verdictOf(checks.availabilitySlo({ atLeast, exclusive, window }), operations, view);
      const errors = verdictOf(checks.errorRateSlo({ atMost: 1 - atLeast, exclusive, window }), operations, view);
      expect([verdict.measured?.value, errors.status]).toEqual([share, verdict.status]);
      return [verdict, share && (exclusive ? share > atLeast : share >= atLeast)];
    });
  });

  test('latency counts the requests that were due before the end, unless a fault excuses them', () => {
    expectAgreement((random) => {
      const { operations, requests, window, view } = randomLoad(random);
      const within = random.pick(1, 2, 3) * TICK;
      const excuse = random.pick(undefined, 'faults');
      const fault = { at: 4 * TICK, until: 5 * TICK };
      const isExcused = (from) => excuse !== undefined && from + within >= fault.at && from <= fault.until;
      const counted = requests.filter(({ invokedAt }) => invokedAt + within <= view.end && !isExcused(invokedAt));
      const share = lowestShare(counted, (one) => isOk(one) && latencyOf(one) <= within, window, view.end);
      const check = checks.latencySlo({ within, share: 0.5, window, excuse });
      const verdict = verdictOf(check, operations, { ...view, faults: [fault] });
      expect(verdict.measured?.value).toBe(share);
      return [verdict, share && share >= 0.5];
    });
  });
});

test('lastWritesKept: no acknowledged write started after the final value was acknowledged', () => {
  expectAgreement((random) => {
    const writes = randomOperations(random, 5, (id) => ({ f: 'write', key: random.pick('x', 'y'), input: id }));
    const finalOf = (key) => random.pick(undefined, ...writes.filter((op) => op.key === key))?.id;
    const values = random.below(10) === 0 ? undefined : new Map(['x', 'y'].map((key) => [key, finalOf(key)]));
    const isKept = ({ key, invokedAt }) => {
      const final = writes[values.get(key)];
      return final !== undefined && (!isOk(final) || final.completedAt >= invokedAt);
    };
    const holds = values && writes.some(isOk) ? writes.filter(isOk).every(isKept) : undefined;
    return [verdictOf(checks.lastWritesKept({ values: () => values }), writes), holds];
  });
});

test('quorumIntersection: a successful read meets each earlier successful write of its key', () => {
  expectAgreement((random) => {
    const used = randomOperations(random, 5, (operation) => ({
      operation,
      kind: random.pick('read', 'write'),
      key: random.pick('x', 'x', 'x', 'y'),
      members: [...random.pick('a', 'b', 'ab', 'bc')],
    }));
    const [reads, writes] = ['read', 'write'].map((kind) => used.filter((op) => isOk(op) && op.kind === kind));
    const meets = (read) =>
      writes
        .filter((write) => write.key === read.key && inRealTime(write, read))
        .every(({ members }) => members.some((member) => read.members.includes(member)));
    const holds = reads.length > 0 && writes.length > 0 ? reads.every(meets) : undefined;
    return [verdictOf(checks.quorumIntersection({ quorums: () => used }), used), holds];
  });
});

test('generatedIds: ids grow over time and on each node, as numbers or as strings', () => {
  expectAgreement((random) => {
    const type = random.pick(Number, String);
    const all = randomOperations(random, 6, (id) => ({
      f: 'generate',
      node: random.pick('a', 'b', undefined),
      output: type(4 + id + random.below(5)),
    }));
    const options = { sortedWithin: random.pick(undefined, 0, TICK), monotonicPerNode: random.pick(true, false) };
    const mustGrow = (a, b) =>
      b.invokedAt - a.completedAt >= options.sortedWithin ||
      (options.monotonicPerNode && a.node !== undefined && a.node === b.node);
    const holds = everyPair(all.filter(isOk), (a, b) => !inRealTime(a, b) || !mustGrow(a, b) || a.output < b.output);
    return [verdictOf(checks.generatedIds(options), all), all.some(isOk) ? holds : undefined];
  });
});

test('timestampOracle: lists of integers are distinct, and grow in lexicographic order', () => {
  expectAgreement((random) => {
    const all = randomOperations(random, 4, (id) => ({
      f: 'timestamp',
      output: [id >> 1, ...range(random.below(3)).map(() => random.below(3))],
    }));
    const isLegal = (a, b) =>
      inRealTime(a, b) ? `${a.output}` < `${b.output}` : a === b || `${a.output}` !== `${b.output}`;
    return [checks.checkLinearizable(checks.timestampOracle(), all), everyPair(all.filter(isOk), isLegal)];
  });
});

test('register: a wrong order from the model does not hide a violation', () => {
  expectAgreement((random) => {
    const value = () => random.below(2);
    const all = randomOperations(random, 4, () =>
      random.pick(
        { f: 'write', input: value() },
        { f: 'cas', input: [value(), value()] },
        { f: 'read', output: value() },
      ),
    ).filter(isOk);
    const order = all.map(({ id }) => id);
    return [checks.checkLinearizable(checks.register({ initial: 0 }), all, order), explainable(all, registerSpec(0))];
  });
});

test('appendStore: reads may branch in many ways, but may not end inside an appended string', () => {
  expectAgreement((random) => {
    let value = '';
    const all = randomOperations(random, 2, (id) => {
      if (id % 2 === 1) return { f: 'read', output: random.below(5) === 0 ? value.slice(0, -1) : value };
      const f = random.pick('write', 'write', 'append');
      value = `${f === 'append' ? value : ''}${id};`;
      return { f, input: `${id};` };
    });
    const step = (state, op) => {
      if (op.f !== 'read') return op.f === 'append' ? state + op.input : op.input;
      return !isOk(op) || op.output === state ? state : undefined;
    };
    return [
      checks.checkLinearizable(checks.appendStore({ initial: '' }), all),
      explainable(all, { init: () => '', step }),
    ];
  });
});

test('growOnlySet: reads include the initial elements, which may be added again', () => {
  expectAgreement((random) => {
    const all = randomOperations(random, 4, () =>
      random.pick(
        { f: 'add', input: random.below(2) },
        { f: 'read', output: random.pick([0], [0], [0, 1], [0, 1], [1]) },
      ),
    );
    const step = (state, op) => {
      if (op.f === 'add') return op.input === 1 ? '0,1' : state;
      return !isOk(op) || `${op.output}` === state ? state : undefined;
    };
    return [
      checks.checkLinearizable(checks.growOnlySet({ initial: [0] }), all),
      explainable(all, { init: () => '0', step }),
    ];
  });
});

test.each([
  ['a map', () => new Map(), (view, event) => view.set(event, (view.get(event) ?? 0) + 1), (log) => log.toSorted()],
  ['a record', () => ({}), (view, event) => (view[event] = (view[event] ?? 0) + 1), (log) => log.toSorted()],
  ['a list', () => [], (view, event) => view.push(event), (log) => log],
  ['a set', () => new Set(), (view, event) => view.add(event), (log) => [...new Set(log)].sort()],
])('viewMatchesLog: %s equals the replay of its log', (_, initial, apply, normalise) => {
  expectAgreement(({ below }) => {
    const [log, applied] = range(2).map(() => range(below(3)).map(() => below(2)));
    const actual = initial();
    for (const event of applied) apply(actual, event);
    const nouns = { name: 'matches', view: 'report', events: 'sales' };
    const check = checks.viewMatchesLog({ ...nouns, initial, apply, viewed: () => actual, logged: () => log });
    const holds = `${normalise(log)}` === `${normalise(applied)}`;
    return [verdictOf(check, []), holds && log.length === 0 ? undefined : holds];
  }, 150);
});

test('eventually: the predicate is true between the healing and the deadline, both included', () => {
  expectAgreement(({ below, pick }) => {
    const healedAt = pick(undefined, 0, 2, 3);
    const end = 3 + below(4);
    const trueAt = below(end + 1);
    const stage = new Stage([checks.eventually('met', ({ now }) => now === trueAt * TICK, { within: 2 * TICK })], {
      healedAt: healedAt && healedAt * TICK,
      end: end * TICK,
    });
    for (const tick of range(end + 1)) stage.set('n1', {}, tick * TICK);
    const isMet = healedAt <= trueAt && trueAt <= healedAt + 2;
    return [stage.verdict('met'), isMet || healedAt + 2 <= end ? isMet : undefined];
  });
});

test('boundedStaleness: few enough writes lie entirely between a read and the write that it returns', () => {
  expectAgreement((random) => {
    const writes = randomOperations(random, 6, (id) => ({ f: 'write', input: id }));
    const source = random.pick(undefined, ...writes);
    const invoked = 100 * (6 + random.below(3)) + 9;
    const times = { invoked, completed: 1_000, invokedAt: 6 * TICK, completedAt: 10 * TICK };
    const read = {
      id: writes.length,
      client: 'r',
      f: 'read',
      key: '',
      outcome: 'ok',
      output: source?.id ?? null,
      ...times,
    };
    const missed = writes.filter((op) => isOk(op) && inRealTime(op, read) && (!source || inRealTime(source, op)));
    const versions = random.below(3);
    const holds = source?.outcome === 'fail' ? undefined : missed.length <= versions;
    return [verdictOf(checks.boundedStaleness({ versions }), [...writes, read]), holds];
  });
});

test.each([
  ['causalPlus', (history) => bruteCausal(history, 'causal+')],
  ['causalMemory', (history) => bruteCausal(history, 'causal memory')],
  ['pram', brutePram],
  ['readYourWrites', (history) => bruteGuarantees(history)?.['read your writes']],
  ['monotonicWrites', (history) => bruteGuarantees(history)?.['monotonic writes']],
  ['writesFollowReads', (history) => bruteGuarantees(history)?.['writes follow reads']],
])('%s checks its consistency model, and is undecided without a successful read', (name, oracle) => {
  expectAgreement(({ seed }) => {
    const history = smallSessions(seed, true);
    const hasRead = history.some((op) => isOk(op) && op.f !== 'write');
    return [verdictOf(checks[name](), history), hasRead ? oracle(history) : undefined];
  });
});

test.each([
  ['serializable', (history) => bruteSerializable(history, never)],
  ['strictSerializable', (history) => bruteSerializable(history, inRealTime)],
  ['snapshotIsolation', (history) => bruteSnapshot(history, never)],
  ['readCommitted', (history) => checks.checkTransactions(history, 'read committed').status === 'held'],
])('%s checks its isolation level', (name, oracle) => {
  expectAgreement(({ seed }) => {
    const history = smallTransactions(seed, { registers: false, finalRead: true, predicates: false });
    return [verdictOf(checks[name](), history), oracle(history)];
  }, 150);
});

test.each([
  ['ok', 'held'],
  ['fail', 'undecided'],
  ['info', 'undecided'],
])('if the only transaction ends with %s, its isolation level is %s', (outcome, status) => {
  const [only] = historyOf([{ client: 'c', micros: [['w', 'x', 1]], from: 0, to: 1 }]);
  const other = { ...only, id: 1, f: 'ping' };
  expect(verdictOf(checks.serializable(), [{ ...only, outcome }, other]).status).toBe(status);
});
