import { describe, expect, test } from '@jest/globals';
import { effectStore, queueConsumer, queueProducer, workQueue } from '../../../models/index.ts';
import { constant, fsyncFail, ms, reject } from '../../../sim/index.ts';
import { rejectedField, repeat, Rig } from '../rig.ts';

const outcomes = (rig) =>
  rig.operations.map(({ input, outcome, completedAt }) => [input, outcome, completedAt / 1_000]);

describe('a producer', () => {
  function producing(options) {
    const rig = new Rig();
    const broker = rig.stub('broker');
    const given = { broker: broker.ref, every: constant(ms(1_000)), attempts: 2, ...options };
    return { rig, broker, producer: rig.node('p', queueProducer(given)) };
  }

  test('numbers its messages, and never reuses an id after a restart', () => {
    const { rig, broker, producer } = producing();
    rig.wait(2_500);
    expect(rig.state(producer)).toMatchObject({ published: 2, acknowledged: 2 });
    rig.restart(producer);
    rig.wait(1_000);
    const [first, second, third] = broker.calls.map(({ payload }) => payload);
    expect([first, second.id]).toEqual([{ id: 'p.1', body: { from: 'p' }, priority: 0, group: '' }, 'p.2']);
    expect(third.id).toMatch(/^p.+\.1$/);
    expect([rig.operations[0].key, rig.state(producer).acknowledged]).toEqual(['broker', 1]);
  });

  test('records the group of a message as its key', () => {
    const { rig, broker } = producing({ groups: ['g'] });
    rig.wait(1_000);
    expect([broker.calls[0].payload.group, rig.operations[0].key]).toEqual(['g', 'g']);
  });

  test('spreads its messages over all groups', () => {
    const { rig, broker } = producing({ groups: ['g', 'h'] });
    rig.wait(20_000);
    const groups = broker.calls.map(({ payload }) => payload.group);
    expect([new Set(groups), rig.operations.map(({ key }) => key)]).toEqual([new Set(['g', 'h']), groups]);
  });

  const unknown = reject('lost', 'lost', undefined, false);

  test.each([
    ['full', 'full', 'fail'],
    [unknown, 'full', 'info'],
    ['full', unknown, 'info'],
    ['full', undefined, 'ok'],
    [unknown, undefined, 'ok'],
  ])('after the results %s and %s, a publish is %s', (first, second, outcome) => {
    const { rig, broker } = producing();
    broker.failure = first;
    rig.wait(1_000);
    broker.failure = second;
    rig.wait(500);
    expect(outcomes(rig)).toEqual([['p.1', outcome, 1_050]]);
  });

  test.each([
    [{ priorities: [1, 'high'] }, 'queueProducer.priorities'],
    [{ priorities: [0, 1], groups: ['g'] }, 'queueProducer.priorities'],
    [{ priorities: [0, 1] }, undefined],
  ])('%j is rejected at %s', (options, field) => expect(rejectedField(() => producing(options))).toBe(field));
});

describe('an effect store', () => {
  function stored() {
    const rig = new Rig();
    const store = rig.node('store', effectStore());
    return { rig, store, apply: (id, by, once) => rig.call(store, 'apply', { id, by, once }) };
  }

  test('applies an effect once if it is asked to, and remembers it across a restart', () => {
    const { rig, store, apply } = stored();
    expect([apply('m', 'a', true), apply('m', 'b', true)]).toEqual([{ by: 'a' }, { by: 'a' }]);
    rig.restart(store);
    expect([apply('m', 'c', true), apply('m', 'd', false), apply('m', 'e', true)].map(({ by }) => by)).toEqual([
      ...'ada',
    ]);
    expect(rig.state(store)).toMatchObject({ effects: 2, again: ['m'] });
  });

  test('stops after a failed fsync', () => {
    const { rig, store, apply } = stored();
    rig.inject(fsyncFail, { node: 'store', for: '10ms' });
    apply('m', 'a', true);
    rig.wait(20);
    expect([apply('n', 'a', true), rig.phase(store)]).toEqual(['disk-failed', 'broken']);
  });
});

describe('a consumer', () => {
  /** The broker forgets acknowledged ids, so that the test can deliver a message again. */
  function consuming(options, makeStore) {
    const rig = new Rig();
    const broker = rig.node('broker', workQueue({ visibilityTimeout: '300ms', dedupeWindow: 0, maxAttempts: 2 }));
    const store = makeStore?.(rig);
    const given = { broker, work: constant(ms(10)), ...(store && { store: store.ref ?? store }), ...options };
    const consumer = rig.node('c', queueConsumer(given));
    const deliver = (id) => [rig.call(broker, 'publish', { id, body: id }), rig.wait(1_000)];
    return { rig, broker, store, consumer, deliver };
  }

  test.each([
    [undefined, { effects: ['m', 'm'], skipped: 0 }, { effects: ['m'], skipped: 0 }],
    [true, { effects: ['m'], skipped: 1 }, { effects: [], skipped: 1 }],
  ])('with idempotent: %s, a repeated message gives %j, and after a restart %j', (idempotent, before, after) => {
    const { rig, consumer, deliver } = consuming({ idempotent });
    repeat(2, () => deliver('m'));
    expect(rig.state(consumer)).toMatchObject(before);
    if (!idempotent) rig.sync(consumer);
    rig.restart(consumer);
    rig.wait(1_000);
    deliver('m');
    expect(rig.state(consumer)).toMatchObject(after);
    expect(rig.operations[0]).toMatchObject({ f: 'process', key: 'broker', background: true });
  });

  test.each([
    [false, ['ok', 'ok'], { effects: ['m', 'm'], skipped: 0 }],
    [true, ['ok', 'fail'], { effects: ['m'], skipped: 1 }],
  ])('with a store and idempotent: %s, a repeated message is %j', (idempotent, expected, state) => {
    const { rig, store, consumer, deliver } = consuming({ idempotent }, (one) => one.node('store', effectStore()));
    repeat(2, () => deliver('m'));
    expect(rig.operations.map(({ outcome }) => outcome)).toEqual(expected);
    expect(rig.state(consumer)).toMatchObject(state);
    expect(rig.state(store).effects).toBe(state.effects.length);
  });

  test.each([
    [{ failure: 'full' }, ['fail', 10], ['fail', 310]],
    [{ delay: 900 }, ['info', 210], ['info', 510]],
  ])('if the store has %j, the message is delivered again', (trouble, first, second) => {
    const { rig, store, deliver } = consuming({}, (one) => one.stub('store'));
    Object.assign(store, trouble);
    deliver('m');
    expect(outcomes(rig)).toEqual([first, second].map((one) => ['m', ...one]));
  });

  test.each([
    [{ extendEvery: '200ms' }, [700]],
    [{}, [700, 1_000]],
  ])('with %j, a job that outlasts the visibility timeout ends at %j', (options, times) => {
    const { rig, deliver } = consuming({ work: constant(ms(700)), concurrency: 2, ...options });
    deliver('m');
    expect(outcomes(rig)).toEqual(times.map((at) => ['m', 'ok', at]));
  });

  test('leaves a poison message to the dead-letter queue', () => {
    const { rig, broker, deliver } = consuming({ poison: 1 });
    deliver('m');
    expect([rig.operations.map(({ outcome }) => outcome), rig.state(broker).dead.length]).toEqual([
      ['fail', 'fail'],
      1,
    ]);
  });

  test.each([
    [true, ['m']],
    [false, ['m', 'n']],
  ])('with idempotent: %s, a failing disk lets it process %j', (idempotent, effects) => {
    const { rig, consumer, deliver } = consuming({ idempotent });
    rig.inject(fsyncFail, { node: 'c', for: '100ms' });
    [...'mn'].forEach(deliver);
    expect(rig.state(consumer).effects).toEqual(effects);
  });

  test('numbers its polls, and polls again if the broker does not respond within the wait and a round trip', () => {
    const rig = new Rig();
    const broker = Object.assign(rig.stub('broker'), { delay: 5_000 });
    rig.node('c', queueConsumer({ broker: broker.ref }));
    rig.wait(1_000);
    expect(broker.calls.map(({ at, payload }) => [at, payload.asks])).toEqual([
      [0, { session: 'c/1', seq: 1 }],
      [750, { session: 'c/1', seq: 2 }],
    ]);
  });
});
