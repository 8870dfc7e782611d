/** The balance of one account after a script of calls, for each kind of component. */
import { describe, expect, test } from '@jest/globals';
import { RunLedger } from '../../../design/ledger/run-ledger.ts';
import { ASKED } from '../../../models/event-sourcing/stored-event.ts';
import { ms, s } from '../../../sim/index.ts';

const ID = 'users-1';
const DB = { id: 'db' };
const SERVED = ['sent', 'arrived', 'replied', 'succeeded'];

/** Each event takes a microsecond. `run.rows` holds the contents of the store `db`, and is absent while it is down. */
function scriptedRun(accountOf, { isDropped = false, isChecked = true } = {}) {
  const nodes = ['users', 'api', 'db', 'events', 'handler', 'other'].map((id) => ({ id, life: 0, status: 'up' }));
  const run = { rows: new Map(), history: [], isRepeated: false, ...Object.fromEntries(nodes.map((n) => [n.id, n])) };
  const observers = {};
  let file;
  const view = {
    now: 0,
    end: s(10),
    faults: [],
    nodes,
    node: (node) => run[node.id ?? node],
    state: ({ id }) => run[id].state,
    observe: (node, observer) => (observers[node] = observer),
    follow(read) {
      file = read;
      return () => isDropped;
    },
    get operations() {
      run.isRepeated = true;
      return run.history;
    },
  };
  const account = { name: 'db', unit: 'writes', ...accountOf(run) };
  run.view = view;
  run.ledger = Object.assign(new RunLedger(view, [account]), { isChecked });
  run.balance = () => run.ledger.balanceOf(account);
  run.states = () => run.balance().items.map(({ state, cause }) => cause?.key ?? state);
  run.call = (message, payload, { from = 'api', to = 'db', events = SERVED, response } = {}) => {
    const call = { callerNode: run[from], life: run[from]?.life, to: run[to], message, payload };
    for (const event of events) observers[to](event, call, ++view.now, response);
  };
  run.write = (operation, key = operation, outcome = 'ok', response) => {
    const request = { client: 'users', input: operation, outcome, invokedAt: view.now };
    run.call('ask', { op: 'write', operation, key }, { response });
    run.rows.set(key, operation);
    run.history.push({ ...request, completedAt: view.now });
    file(run.history.at(-1));
  };
  return run;
}

const store = (options, shard) => (run) => ({ shards: [{ nodes: [DB], rows: () => run.rows, ...shard }], ...options });
const MISSING = 'missing-from db';

describe('a store whose early writes are forgotten', () => {
  const REQUESTS = 2_100;
  const LOG = { log: true, keepers: [{ id: 'other' }] };

  function longRun(options, { outcome, isChecked, response } = {}) {
    const run = scriptedRun(store(options), { isDropped: true, isChecked });
    for (let i = 0; i < REQUESTS; i++) run.write(`users-${i}`, `key ${i}`, outcome, response);
    return run;
  }

  /** The write after the restart hides what has become of the latest one before it. */
  const restart = (change) => (run) => {
    const key = `key ${REQUESTS - 1}`;
    change(run.rows, key);
    run.db.life++;
    run.write(`users-${REQUESTS}`, key);
  };

  test.each([
    ['a restart', false, {}, restart(() => {})],
    ['a restart that loses the latest row', true, {}, restart((rows, key) => rows.delete(key))],
    ['a restart that restores a forgotten value', true, {}, restart((rows, key) => rows.set(key, ID))],
    ['its destruction', true, {}, (run) => (run.db.status = 'gone')],
    ['a copy of a message in a log', false, LOG, (run) => run.rows.set('copy', ID)],
    ['the loss of an early message of a log', true, LOG, (run) => run.rows.delete('key 1')],
    ['the destruction of the brokers of a log', true, LOG, (run) => (run.other.status = 'gone')],
  ])('after %s, repeats the run: %p', (_name, isRepeated, options, change) => {
    const run = longRun(options, { response: { by: 'a node outside the shard' } });
    change(run);
    expect(run.balance().items.length).toBeLessThan(REQUESTS - 500);
    expect(run.isRepeated).toBe(isRepeated);
  });

  test('has only unknown writes if it ends down', () => {
    const run = longRun({});
    delete run.rows;
    expect([run.balance().count('unknown'), run.isRepeated]).toEqual([REQUESTS, false]);
  });

  test.each([true, false])('counts the writes of failed requests only for a check: %p', (isChecked) => {
    const balance = longRun({}, { outcome: 'fail', isChecked }).balance();
    expect(balance.items.length).toBeLessThan(REQUESTS - 500);
    expect(balance.acknowledged).toBe(isChecked ? REQUESTS : balance.items.length);
  });
});

test.each([
  ['one component', ['api', 'api'], SERVED, 'repeated'],
  ['two components', ['api', 'other'], SERVED, 'done'],
  ['one component, of which one never arrived', ['api', 'api'], ['sent', 'failed'], 'done'],
])('a store without deduplication gets two attempts from %s', (_name, [first, second], events, state) => {
  const run = scriptedRun(store({}, { appliesRetries: true }));
  run.call('ask', { op: 'write', operation: ID }, { from: first, events });
  run.call('ask', { op: 'write', operation: ID }, { from: second });
  run.rows.set(ID, ID);
  expect(run.states()).toEqual([state]);
});

test('writes without an idempotency key are separate, and reads and calls without a caller are ignored', () => {
  const run = scriptedRun(store());
  for (const key of ['kept', 'lost']) run.call('ask', { op: 'write', key, value: 1 });
  run.call('ask', { op: 'read', operation: ID });
  run.call('ask', { op: 'write', operation: ID }, { from: 'outside' });
  run.rows.set('kept', 1);
  expect(run.states()).toEqual(['done', MISSING]);
});

test.each([
  [['a', 'b'], 'commit', 't', ['done']],
  [['a'], 'commit', 't', [MISSING]],
  [['b'], 'commit', 't', [MISSING]],
  [[], 'abort', 't', []],
  [[], 'commit', undefined, []],
])('with the rows %j left of a and b, the %s of transaction %s leaves %j', (kept, end, transaction, states) => {
  const run = scriptedRun(store());
  for (const [i, key] of ['a', 'b'].entries())
    run.call('write', { transaction, seq: i + 1 }, { response: { rows: [[key, 1]] } });
  run.call(end, { transaction, seq: 3 });
  for (const key of kept) run.rows.set(key, 1);
  expect(run.states()).toEqual(states);
});

describe('an event store', () => {
  const events = ['placed', 'paid'].map((type) => ({ id: `${ID}/${type}`, type }));
  const handledAs = (type) =>
    scriptedRun(store({ handovers: [{ by: 'events', from: [{ id: 'events' }], handler: { id: 'handler' }, type }] }));

  test.each([
    ['append', 'paid', SERVED, true],
    ['append', 'paid', ['sent', 'failed'], false],
    ['append', 'shipped', SERVED, false],
    ['ask', ASKED, SERVED, true],
    ['ask', 'paid', SERVED, false],
  ])('owes an %s to the handler of %s events, after %j: %p', (message, type, steps, isOwed) => {
    const run = handledAs(type);
    run.call(message, { events, op: 'write', operation: ID }, { to: 'events', events: steps });
    expect(run.states()).toEqual(isOwed ? ['skipped handler'] : []);
  });

  test.each([
    ['handler', 0, true],
    ['handler', 1, false],
    ['other', 0, false],
  ])('has passed an event on if %s polls again after %i restarts: %p', (from, restarts, isPassedOn) => {
    const run = handledAs('paid');
    run.call('append', { events }, { to: 'events' });
    run.call('follow', {}, { from, to: 'events', response: { events } });
    run[from].life += restarts;
    run.call('follow', {}, { from, to: 'events', events: ['sent'] });
    expect(run.states()).toEqual(isPassedOn ? [] : ['skipped handler']);
  });
});

test.each([
  ['each message may have an effect', {}, ['done', 'done']],
  ['the request may have one effect', { perRequest: true }, ['repeated']],
  ['their store is down', { effects: () => undefined }, ['unknown', 'unknown']],
  ['their store is destroyed', { effects: () => undefined, keepers: [{ id: 'other' }] }, [MISSING, MISSING]],
])('workers process two messages of a request, and %s', (_name, options, states) => {
  const ids = [`${ID}/0`, `${ID}/1`];
  const workers = [{ id: 'handler' }];
  const run = scriptedRun(() => ({ unit: 'effects', nodes: [DB], workers, effects: () => ids, ...options }));
  run.other.status = 'gone';
  for (const id of ids) {
    run.call('publish', { id });
    run.history.push({ client: 'handler', f: 'process', input: id, outcome: 'ok', invokedAt: 10, completedAt: 20 });
  }
  expect(run.states()).toEqual(states);
});

// The run ends at 10 s. A flush is due after 2 s, and may take another second.
test.each([
  [7_100, undefined, ['pending', 'pending'], []],
  [7_100, ID, ['done', 'pending'], []],
  [6_900, ID, ['done', 'pending'], ['stalled']],
  [6_900, 'users-2', ['done', 'done'], []],
])('two writes to a write-back cache at %i ms, with %s in its store, are %j', (at, flushed, states, risks) => {
  const stored = [() => flushed && [['key', flushed]]];
  const run = scriptedRun(store({ writeBack: { node: DB, every: '2s', stored } }));
  run.view.now = ms(at);
  for (const id of [ID, 'users-2']) run.write(id, 'key');
  run.db.state = { dirty: run.rows };
  expect([run.states(), run.balance().pendingRisks.map(({ cause }) => cause)]).toEqual([states, risks]);
});

test('deferred work is counted once, however many checks read its progress', () => {
  const run = scriptedRun(store({ handovers: [] }));
  run.write(ID);
  run.ledger.timelinesOfWork();
  expect(run.ledger.timelinesOfWork().map((one) => one.between(0, s(10)))).toEqual([{ ok: 1, failed: 0 }]);
});
