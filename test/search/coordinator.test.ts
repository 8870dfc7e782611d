/** The coordinator of a search, driven with invented results: when it stops, what it spends, and what it ignores. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Coordinator } from '../../sim/search/coordinator.ts';
import { NO_COVERAGE } from '../../sim/search/coverage/coverage.ts';
import { wantedKey } from '../../sim/search/results/findings.ts';
import { exampleBudget } from '../../sim/search/trials/shrink-budget.ts';

const NODES = [...'pqrstuvw'].map((id) => ({ id, role: id, zone: 'z', region: 'r' }));
const SUBJECT = { reach: {} };

/** `script` gives each schedule its violated checks, the nodes that it crashes, and its events. */
function system(script, options = {}) {
  const outcomeAt = (index) => {
    const { violated = [], ways = [], crashes = ['p'], events = 100, known } = script(index) ?? {};
    const schedule = crashes.map((node, i) => ({ kind: 'crash', id: `F${i + 1}`, node, at: '1s' }));
    const status = violated.length > 0 || known ? 'violated' : 'held';
    const coverage = { ...NO_COVERAGE, schedules: 1 };
    return { index, status, violated, ways, undecided: [], schedule, events, virtualTime: 1, coverage, known };
  };
  /** An investigation takes ten runs, and keeps the first of the faults from which it starts. */
  const answerTo = ({ index, property, stage }, start) => {
    const { schedule: drawn, violated, events } = outcomeAt(index);
    const [fault] = start ?? drawn;
    const causes = [`crash@${fault.node}`];
    const finding = {
      index,
      property,
      causes,
      signature: property + causes,
      impact: 'safety',
      count: 1,
      repro: {},
      drawn: start ?? drawn,
      schedule: [fault],
      minimising: { isTriggerOnly: stage === 'trigger' },
      alsoViolates: violated.filter((other) => other !== property).map((other) => ({ property: other })),
    };
    return { finding, runs: 10, runsByPurpose: { trigger: { runs: 10, events: 10 * events } } };
  };
  const start = () => new Coordinator({ nodes: NODES, count: 1000, minimised: true, stopsEarly: true, ...options });
  return { outcomeAt, answerTo, start };
}

/** Does one task at a time, at most `most`. */
function finish({ outcomeAt, answerTo, start }, search = start(), most = Infinity) {
  for (let done = 0, task; done < most && (task = search.next()) !== undefined; done++) {
    if (typeof task === 'number') search.addBatch([outcomeAt(task)]);
    else search.findings.answer(task, answerTo(task, search.findings.scheduleOf(task)));
  }
  return search;
}

/** Keeps several workers busy. `pick` chooses the task that ends next. */
function finishInParallel({ outcomeAt, answerTo, start }, workers, pick) {
  const search = start();
  const busy = new Map();
  for (;;) {
    for (const wanted of search.wanted(workers).filter((one) => !busy.has(wantedKey(one)))) {
      const answer = answerTo(wanted, search.findings.scheduleOf(wanted));
      busy.set(wantedKey(wanted), () => search.findings.answer(wanted, answer));
    }
    while (search.batches < workers && search.left > 0) {
      const indices = search.takeBatch(Math.min(search.left, 1 + pick(3)));
      busy.set(indices[0], () => search.addBatch(indices.map(outcomeAt)));
    }
    if (busy.size === 0) return search;
    const [key, end] = [...busy][pick(busy.size)];
    busy.delete(key);
    end();
  }
}

const summaryOf = (script, options) => finish(system(script, options)).summary(SUBJECT);

describe('a search with a limit of events', () => {
  const LIMITED = { maxEvents: 100_000 };

  test.each([
    ['at the limit', 1_000, {}, 100],
    ['at the limit, also if it may not stop early', 1_000, { stopsEarly: false, bail: true }, 100],
    ['after 48 schedules, however long they are', 50_000, {}, 48],
    ['only after its single failures', 50_000, { singlesEnd: 60 }, 108],
  ])('ends %s, with any number of workers', (_, events, options, schedules) => {
    const limited = system(() => ({ events }), { ...LIMITED, ...options });
    const summary = finish(limited).summary(SUBJECT);
    expect([summary.schedules, summary.reachedEventLimit, summary.stoppedEarly]).toEqual([schedules, true, undefined]);
    expect(finishInParallel(limited, 4, (count) => count - 1).summary(SUBJECT)).toEqual(summary);
  });

  test.each([99, 100])('runs all schedules of %i events, and says nothing of the limit', (events) => {
    const { schedules, reachedEventLimit } = summaryOf(() => ({ events }), LIMITED);
    expect([schedules, reachedEventLimit]).toEqual([1000, undefined]);
  });
});

describe('a search with a time limit', () => {
  const crashing = (index) => ({ violated: ['a'], crashes: [NODES[index % NODES.length].id] });
  /** Returns the schedules and the investigations among the first tasks. */
  const workOf = (script, options) => {
    const search = finish(system(script, { stopsEarly: false, ...options }), undefined, 24);
    return [search.tally.schedules, search.findings.examined.map(({ stage }) => stage)];
  };

  test('spends no more runs on further triggers than on schedules', () => {
    expect(workOf(crashing, { isTimed: true })).toEqual([21, ['trigger', 'trigger', 'trigger']]);
    expect(workOf(crashing, {})).toEqual([16, Array(8).fill(undefined)]);
  });

  test('investigates the first failure of another check at once', () => {
    const timed = system((index) => (index === 3 ? { violated: ['b'] } : crashing(index)), {
      stopsEarly: false,
      isTimed: true,
    });
    expect(finish(timed, undefined, 5).next()).toMatchObject({ index: 3, property: 'b' });
  });

  test('finds every trigger and shrinks an example, if the time suffices', () => {
    const search = finish(system(crashing, { stopsEarly: false, isTimed: true, count: 12 }));
    expect(search.findings.found).toHaveLength(NODES.length);
    expect(search.findings.examined.map(({ stage }) => stage)).toContain('example');
  });
});

describe('a search without a budget', () => {
  const failing = (news, events) => (index) => ({ events, ...news[index] });
  const a = { violated: ['a'] };

  test.each([
    ['100 schedules after a new check', { 9: a, 89: a }, 100, 110],
    ['50 after a new kind of violation', { 9: a, 99: { ...a, ways: ['twice'] } }, 100, 150],
    ['300,000 events after a new check', { 9: a, 30: { violated: ['b'] } }, 10_000, 61],
    ['8 schedules after it, however long they are', { 9: a }, 1_000_000, 18],
  ])('stops %s', (_, news, events, schedules) => {
    expect(summaryOf(failing(news, events))).toMatchObject({ schedules, stoppedEarly: true });
  });

  test.each([
    ['it has not failed', {}, {}],
    ['its failures are accepted', { 9: { known: [0] } }, {}],
    ['it has a budget after all', { 9: a }, { stopsEarly: false }],
  ])('runs every schedule if %s', (_, news, options) => {
    const { schedules, stoppedEarly } = summaryOf(failing(news, 1_000_000), options);
    expect([schedules, stoppedEarly]).toEqual([1000, undefined]);
  });

  test('does not count the events of programs', () => {
    const nodes = NODES.map((node) => ({ ...node, hasProcess: true }));
    expect(summaryOf(failing({ 9: a }, 1_000_000), { nodes }).schedules).toBe(52);
  });

  test.each([
    [100, 8],
    [10_000, 4],
    [100_000, 2],
  ])('with %i events in a run, finds %i of eight triggers', (events, triggers) => {
    const script = (index) => ({ ...a, events, crashes: [NODES[index % 8].id] });
    expect(summaryOf(script).findings).toHaveLength(triggers);
  });

  test.each([
    [undefined, 1],
    [{ schedules: 0, entries: [{}] }, 3],
  ])('with the known findings %j, starts the second check of a schedule from %i faults', (known, faults) => {
    const both = system(failing({ 0: { violated: ['a', 'b'], crashes: [...'pqr'] } }), { known });
    const search = finish(both, both.start(), 2);
    expect(search.findings.scheduleOf(search.next())).toHaveLength(faults);
    expect(finish(both, search).findings.found.map(({ drawn }) => drawn.length)).toEqual([3, 3]);
  });

  test('is not deterministic if its example does not fail again', () => {
    const flaky = system(failing({ 3: a }));
    const answerTo = (wanted, start) => (wanted.stage === 'example' ? { runs: 1 } : flaky.answerTo(wanted, start));
    expect(finish({ ...flaky, answerTo }).summary(SUBJECT).notReproduced).toEqual([3]);
  });
});

test.each([
  [{ minimiseRuns: 300, countsEvents: true }, 2_000, 300],
  [{ minimiseRuns: 300, countsEvents: true }, 25_000, 40],
  [{ minimiseRuns: 300, countsEvents: true }, 250_000, 16],
  [{ minimiseRuns: 300 }, 250_000, 300],
])('with %j, an example of %i events gets %i runs', (budget, events, runs) => {
  expect(exampleBudget(budget, { schedule: [{}, {}], events })).toBe(runs);
});

describe('the summary @slow', () => {
  const schedule = fc.record({
    violated: fc.subarray(['a', 'b', 'c']),
    crashes: fc.shuffledSubarray([...'pqrstuvw'], { minLength: 1, maxLength: 3 }),
    events: fc.constantFrom(1_000, 8_000, 40_000),
  });
  const systems = fc
    .tuple(fc.array(schedule, { size: 'medium' }), fc.constantFrom({}, { stopsEarly: false }, { bail: true }))
    .map(([all, options]) => system((index) => all[index], { count: 120, ...options }));

  test('does not depend on the number of workers, or on the order of their results', async () => {
    await fc.assert(
      fc.property(
        systems,
        fc.integer({ min: 1, max: 5 }),
        fc.iterator(fc.nat(), { minLength: Infinity }),
        (one, workers, picks) => {
          const parallel = finishInParallel(one, workers, (count) => picks.next().value % count);
          expect(parallel.summary(SUBJECT)).toEqual(finish(one).summary(SUBJECT));
        },
      ),
    );
  });

  test('does not depend on the point from which a search was resumed', async () => {
    await fc.assert(
      fc.property(systems, fc.nat(60), (one, tasks) => {
        const earlier = finish(one, one.start(), tasks);
        const resumed = one.start();
        resumed.restore(earlier.summary(SUBJECT), earlier.failures, earlier.findings.examined);
        expect(finish(one, resumed).summary(SUBJECT)).toEqual(finish(one).summary(SUBJECT));
      }),
    );
  });
});
