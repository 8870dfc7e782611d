/** What the final state of a queue or a consumer group says about its work. */
import { describe, expect, test } from '@jest/globals';
import { BacklogRisks } from '../../../design/ledger/backlog-risks.ts';
import { ConsumerProgress } from '../../../design/ledger/consumer-progress.ts';
import { stuckPartition } from '../../../design/ledger/group-statuses.ts';
import { finalHoldings } from '../../../design/ledger/holdings.ts';
import { Progress } from '../../../design/ledger/progress.ts';
import { WorkStatuses } from '../../../design/ledger/work-statuses.ts';
import { OUT_OF_ATTEMPTS } from '../../../models/log/processor-threads.ts';
import { ms, s } from '../../../sim/index.ts';

const ID = 'users-1';
const QUEUE = { kind: 'queue', node: { id: 'jobs' } };
const DEAD_LETTERS = { kind: 'queue', node: { id: 'parked' } };
const MESSAGE = { id: ID, attempts: 2 };
const PUBLISHED = [{ event: 'published', message: MESSAGE }];

/** `nodes` has the state of each node that is up, and the status of the others. */
const viewOf = (nodes, fields) => ({
  end: s(32),
  faults: [],
  healedAt: 0,
  metrics: { total: () => 0, findGauge: () => undefined },
  state: ({ id }) => (typeof nodes[id] === 'object' ? nodes[id] : undefined),
  node: ({ id }) => ({
    status: typeof nodes[id] === 'object' ? 'up' : nodes[id],
    disk: { log: () => nodes[id].journal ?? [] },
  }),
  ...fields,
});
const queueState = (fields) => ({ ready: [], inFlight: {}, dead: [], ...fields });
const entriesWith = (jobs) => new Map([[ID, { id: ID, jobs }]]);
const jobOf = (outcome, completedAt) => ({ key: 'jobs', input: ID, outcome, completedAt });

describe('an acknowledged message', () => {
  const READY = { ready: [MESSAGE] };
  const DEAD = { dead: [MESSAGE] };
  const FORWARDED = { ...DEAD, forwarded: 1 };
  const FORWARDS = { deadLetters: DEAD_LETTERS };

  function stateOf(options, state, outcomes, parked = queueState()) {
    const entries = entriesWith(outcomes.map(jobOf));
    const view = viewOf({ jobs: queueState(state), parked });
    const calls = [{ node: 'jobs', caller: 'api', message: 'publish', payload: MESSAGE, acknowledgedAt: 1 }];
    const read = finalHoldings({ queue: { ...QUEUE, ...options } }, view, entries, new WorkStatuses(view, entries), []);
    const [{ times, status }] = read({ ...entries.get(ID), calls });
    return status?.cause?.key ?? status?.state ?? `done ${times}`;
  }

  test.each([
    ['with unlimited attempts', 'pending', {}, READY, ['fail']],
    ['with one attempt left', 'pending', { maxAttempts: 3 }, READY, ['fail']],
    ['whose last attempt has failed', 'out-of-attempts jobs', { maxAttempts: 2 }, READY, ['fail']],
    ['whose last attempt has timed out', 'out-of-attempts jobs', { maxAttempts: 2 }, READY, ['info']],
    ['that is about to be dead-lettered', 'pending', { maxAttempts: 2, ...FORWARDS }, READY, ['fail']],
    ['that was dropped while its job still runs', 'pending', {}, DEAD, ['pending']],
    ['that was dropped after two successful jobs', 'done 2', {}, DEAD, ['ok', 'fail', 'ok']],
    ['that only the journal shows as finished', 'done 1', {}, { journal: [{ event: 'finished', id: ID }] }, []],
    ['that has disappeared', 'done 0', {}, { journal: PUBLISHED }, ['fail']],
    ['that its broker keeps', 'deadLettered', { deadLetters: 'kept' }, DEAD, []],
    ['that has yet to be forwarded', 'deadLettered', FORWARDS, DEAD, []],
  ])('%s is: %s', (_name, expected, options, state, outcomes) => {
    expect(stateOf(options, state, outcomes)).toBe(expected);
  });

  test.each([
    ['has it', 'deadLettered', queueState({ ...READY, journal: PUBLISHED })],
    ['has dropped it too', 'out-of-attempts parked', queueState({ ...DEAD, journal: PUBLISHED })],
    ['has dropped a sibling', 'deadLettered', queueState({ dead: [{ id: `${ID}/1` }], journal: PUBLISHED })],
    ['was wiped', 'missing-from parked', queueState()],
    ['was destroyed', 'missing-from parked', 'gone'],
  ])('whose dead-letter queue %s is: %s', (_name, expected, parked) => {
    expect(stateOf(FORWARDS, FORWARDED, [], parked)).toBe(expected);
  });
});

describe('a consumer group', () => {
  const GROUP = {
    kind: 'processor',
    group: 'group',
    members: [{ id: 'member' }],
    coordinator: { id: 'coordinator' },
    brokers: [{ id: 'broker' }],
    input: ['p'],
    output: [],
  };
  const broker = { replicas: { p: { role: 'leader', log: [{ offset: 0, message: MESSAGE }] } } };
  const memberAt = (processed, fields) => ({ partitions: { p: { processed, ...fields } } });
  const IDLE = { partitions: {} };
  const SKIPPED = { outcome: 'fail', error: OUT_OF_ATTEMPTS };
  const FIRST = { commitsFirst: 'log' };

  function read({ member = memberAt(1), committed = 0, jobs = [], journal, nodes, ...options }) {
    const coordinator = { groups: { group: { committed: { p: committed } } } };
    const view = viewOf({ broker, member, coordinator, parked: { journal }, ...nodes });
    const entries = entriesWith(jobs.map((job) => ({ key: 'group', input: ID, ...job })));
    const statuses = new WorkStatuses(view, entries).in({ ...GROUP, ...options });
    const { cause, state = statuses ? 'done' : 'unknown', mayRepeat = false } = statuses?.get(ID)?.[0] ?? {};
    return { state: cause?.key ?? state, mayRepeat, stuck: stuckPartition(GROUP, view)?.cause };
  }

  test.each([
    ['is ahead of its commit', 'done', {}],
    ['is behind its commit', 'pending', { member: memberAt(0), committed: 1 }],
    ['has yet to write its result', 'pending', { member: memberAt(1, { written: { offset: 0 } }) }],
    ['stopped after its commit', 'done', { member: 'down', committed: 1 }],
    ['committed first and never finished', 'not-passed-on log', FIRST],
    ['committed first and finished', 'done', { ...FIRST, jobs: [{ outcome: 'ok' }] }],
    ['left the job to another group', 'not-passed-on log', { ...FIRST, jobs: [{ outcome: 'ok', key: 'other' }] }],
    ['gave up', 'out-of-attempts group', { jobs: [SKIPPED] }],
    ['kept a dead letter', 'deadLettered', { jobs: [SKIPPED], deadLetters: DEAD_LETTERS, journal: PUBLISHED }],
    ['lost a dead letter', 'missing-from parked', { jobs: [SKIPPED], deadLetters: DEAD_LETTERS }],
    ['has no coordinator', 'unknown', { nodes: { coordinator: 'down' } }],
    ['has no broker', 'unknown', { nodes: { broker: 'down' } }],
  ])('that %s leaves its message: %s', (_name, state, given) => {
    expect(read(given).state).toBe(state);
  });

  test.each([
    ['reads the partition', memberAt(0), false, undefined],
    ['is blocked', memberAt(0, { blockedBy: ID }), false, 'failing-jobs'],
    ['waits for a rebalance', IDLE, true, 'stalled'],
    ['is down', 'down', false, undefined],
  ])('whose member %s has a pending message', (_name, member, mayRepeat, stuck) => {
    expect(read({ member })).toEqual({ state: 'pending', mayRepeat, stuck });
  });
});

test.each([
  [{ followed: 0 }, 'down'],
  ['down', { events: new Map() }],
])('the backlog of an event handler is unknown if it is %j and its store is %j', (handler, store) => {
  const source = { kind: 'reactor', node: { id: 'handler' }, store: { id: 'store' } };
  expect(new WorkStatuses(viewOf({ handler, store }), new Map()).in(source)).toBeUndefined();
});

describe('the risk of pending work', () => {
  const CACHE = { kind: 'write-back', node: QUEUE.node };
  const rising = Array.from({ length: 32 }, (_, i) => 10 * i);

  /** `sizes` has the backlog in each second of the load. */
  function riskOf({ source = QUEUE, sizes = [], final = sizes.at(-1), done = 1, jobs = [], pending = [], view }) {
    const nodes = { up: {}, down: 'down' };
    const risks = new BacklogRisks(viewOf(nodes, view), entriesWith(jobs), [source]);
    for (const [second, length] of [...sizes, final].entries()) {
      const ready = Array.from({ length }, () => MESSAGE);
      nodes.jobs = queueState({ ready, dirty: new Map(ready.entries()) });
      if (second < sizes.length) risks.sample(s(second));
    }
    const risk = risks.about(source, pending, done) ?? risks.aboutJobs(source);
    return risk?.cause ?? risk?.code ?? 'none';
  }

  const consumedBy = (...ids) => ({ source: { ...QUEUE, consumers: ids.map((id) => ({ id })) } });
  const failures = (length) => Array.from({ length }, (_, i) => jobOf('fail', i));
  /** Half of all jobs fail, so a message is dropped with a probability of 2 ** -attemptsLeft. */
  const failed = (attemptsLeft, { count = 1, error, deadLetters } = {}) => ({
    source: { ...QUEUE, maxAttempts: 2 + attemptsLeft, deadLetters },
    jobs: ['ok', 'fail', 'pending'].map(jobOf),
    pending: Array.from({ length: count }, () => ({ failedJob: { error }, attempts: 2 })),
  });

  test.each([
    ['no sample', 'none', { final: 100 }],
    ['no consumer', 'no-consumer', consumedBy()],
    ['only stopped consumers', 'consumers-down', consumedBy('down')],
    ['one running consumer', 'none', consumedBy('down', 'up')],
    ['a growing backlog', 'overload', { sizes: rising }],
    ['a draining backlog', 'none', { sizes: rising.toReversed() }],
    ['10 items left long after the load', 'stalled', { sizes: [10] }],
    ['9 items left long after the load', 'none', { sizes: [9] }],
    ['a backlog that has shrunk since the load', 'none', { sizes: [20], final: 19 }],
    ['a job that succeeded just before the end', 'none', { sizes: [10], jobs: [jobOf('ok', s(31))] }],
    ['a job that failed just before the end', 'stalled', { sizes: [10], jobs: [jobOf('fail', s(31))] }],
    ['a job that succeeded long before the end', 'stalled', { sizes: [10], jobs: [jobOf('ok', s(29))] }],
    ['jobs that never reach the component', 'stalled', { sizes: [10], jobs: [jobOf('ok', s(31))], done: 0 }],
    ['a cache that has stopped flushing', 'stalled', { source: CACHE, sizes: [10] }],
    ['a cache that still flushes', 'none', { source: CACHE, sizes: [20], final: 19 }],
    ['10 failed jobs in a row', 'failing-jobs', { jobs: failures(10) }],
    ['9 failed jobs in a row', 'none', { jobs: failures(9) }],
    ['a success after 10 failed jobs', 'none', { jobs: [jobOf('ok', 11), ...failures(10)] }],
    ['a message with a 6% risk', 'failing-jobs', failed(4)],
    ['a message with a 3% risk', 'none', failed(5)],
    ['two messages with a 3% risk', 'failing-jobs', failed(5, { count: 2 })],
    ['a poison message', 'failing-jobs', failed(9, { error: 'poison-message' })],
    ['a fault that lasts', 'failing-jobs', { ...failed(9), view: { healedAt: undefined } }],
    ['a dead-letter queue', 'none', failed(1, { deadLetters: 'kept' })],
  ])('with %s is: %s', (_name, risk, given) => {
    expect(riskOf(given)).toBe(risk);
  });
});

test('a message that its consumer never takes is a stall until the end', () => {
  const progress = new ConsumerProgress({ end: s(10), now: s(2) }, { from: [], consumers: [{ id: 'group' }] });
  progress.taken(ID, s(1));
  const [timeline] = progress.finish(new Map([['users-2', s(5)]]));
  expect(timeline.stalls().map(({ until }) => until)).toEqual([s(2), Infinity]);
  expect(timeline.between(0, s(10))).toEqual({ ok: 1, failed: 1 });
  // The interval in which the work arrived does not count.
  expect([s(10), s(7), s(3)].map((end) => timeline.longestStall(end) + ms(20))).toEqual([s(5), s(2), s(1)]);
});

test('the progress of one endpoint does not hide the stall of another', () => {
  const progress = new Progress(s(10));
  const work = (endpoint) => ({ client: 'users', work: 'jobs', endpoint });
  progress.add(work('buy'), 'owed', s(1));
  progress.add(work('rate'), 'owed', s(1));
  progress.add(work('rate'), 'done', s(2));
  const ends = progress.timelines.map((one) => [one.of.endpoint ?? 'all', one.stalls()[0].until]);
  expect(Object.fromEntries(ends)).toEqual({ all: s(2), buy: Infinity, rate: s(2) });
});
