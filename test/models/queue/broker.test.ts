import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { queuedMessages, workQueue } from '../../../models/index.ts';
import { clockStep, constant, diskFull, fsyncFail, ms } from '../../../sim/index.ts';
import { rejectedField, repeat, Rig } from '../rig.ts';
import { ReferenceQueue } from './reference-queue.ts';

function broker(options = {}, nodeOptions = {}) {
  const rig = new Rig();
  const dead = rig.stub('dead');
  const given = { visibilityTimeout: '100ms', ...(typeof options === 'function' ? options(dead.ref) : options) };
  const queue = rig.node('queue', workQueue(given), nodeOptions);
  const publish = (id, more) => rig.call(queue, 'publish', { id, body: id, ...more });
  const poll = (wait = 0) => rig.start(queue, 'receive', { consumer: 'c', wait: ms(wait) });
  const receive = () => rig.finish(poll()).value;
  const isUp = () => rig.world.named('queue').status !== 'crashed';
  const view = { state: (node) => (isUp() ? rig.state(node) : undefined), node: ({ id }) => rig.world.named(id) };
  return { rig, queue, dead, publish, poll, receive, contents: () => queuedMessages(queue)(view) };
}

const OPTIONS = fc.record({
  delivery: fc.constantFrom('at-least-once', 'at-least-once', 'at-least-once', 'at-most-once'),
  maxAttempts: fc.constantFrom(1, 2, 5),
  capacity: fc.constantFrom(4, Infinity, Infinity),
  dedupeWindow: fc.constantFrom(0, 2, 100),
  priorities: fc.boolean(),
});
const KEY = fc.constantFrom('x', 'y', 'z');
const PUBLISH = fc.record({
  id: fc.nat(25).map(String),
  body: fc.option(fc.record({ key: KEY })),
  priority: fc.constantFrom(0, 0, 0, 1, -1),
  group: fc.constantFrom('', '', 'g', 'g', 'h'),
});
const weighted = (weight, kind, value) => ({ weight, arbitrary: fc.tuple(fc.constant(kind), value) });
const STEP = fc.oneof(
  weighted(12, 'publish', PUBLISH),
  weighted(10, 'receive', fc.oneof(fc.constant({}), fc.record({ prefers: fc.array(KEY, { maxLength: 2 }) }))),
  weighted(5, 'acknowledge', fc.nat(3)),
  weighted(2, 'extend', fc.nat(3)),
  weighted(5, 'wait', fc.constantFrom(40, 60, 100)),
  weighted(1, 'restart', fc.constant(0)),
);

test('a broker responds like the reference queue to any sequence of requests, waits and restarts', async () => {
  const agree = (options, steps) => {
    const { rig, queue, contents } = broker(options);
    const model = new ReferenceQueue(options);
    const deliveries = [];
    for (const [kind, value] of steps) {
      const { id = '0', receipt = 0 } = (typeof value === 'number' && deliveries.at(-1 - value)) || {};
      const request =
        typeof value === 'number' ? { id, receipt } : { consumer: 'c', wait: 0, ...structuredClone(value) };
      if (kind === 'wait') rig.until((model.now += value));
      else if (kind === 'restart') {
        rig.sync(queue);
        rig.restart(queue);
        model.restart();
      } else if (kind === 'extend') {
        rig.send(queue, kind, request);
        model.extend(request);
      } else {
        const response = rig.call(queue, kind, request);
        expect(response).toEqual(model[kind](request));
        if (response?.receipt) deliveries.push(response);
      }
      const ids = (messages) => messages.map((one) => one.id);
      const { queued, dead } = contents();
      expect([rig.call(queue, 'depth'), rig.gauge(queue, 'waiting') ?? 0, queued.sort(), dead]).toEqual([
        model.messages.length,
        model.waiting.length,
        ids(model.messages).sort(),
        ids(model.dead),
      ]);
    }
  };
  await fc.assert(fc.property(OPTIONS, fc.array(STEP, { maxLength: 90, size: 'max' }), agree), {
    numRuns: 80,
  });
});

describe('a generic request', () => {
  test('becomes a message with its fields, and urgent ones come first', () => {
    const { rig, queue, receive } = broker();
    const write = { op: 'write', key: 'k', value: 1, endpoint: 'e', priority: 2 };
    for (const request of [{ ...write, operation: 'late' }, ...repeat(2, () => ({ op: 'do', operation: 'urgent' }))])
      expect(rig.call(queue, 'ask', request)).toEqual({ by: 'queue' });
    expect(rig.call(queue, 'ask', { op: 'read', operation: 'read' })).toEqual({ by: 'queue' });
    expect(repeat(3, receive).map((one) => one && [one.id, one.body])).toStrictEqual([
      ['urgent', { op: 'do' }],
      ['late', write],
      undefined,
    ]);
  });

  test('without deduplication, is enqueued again under a new id and keeps its idempotency key', () => {
    const { rig, queue, publish, receive } = broker({ deduplication: false });
    repeat(2, () => rig.call(queue, 'ask', { op: 'do', operation: 'a' }));
    repeat(2, () => publish('b', { body: { key: 'k' }, isRequest: true }));
    repeat(2, () => publish('c'));
    const a = { op: 'do', operation: 'a' };
    const b = { operation: 'b', key: 'k' };
    expect(repeat(6, () => receive()?.body)).toStrictEqual([a, a, b, b, 'c', undefined]);
  });

  test.each([
    [true, ['a', 'c', 'd', undefined]],
    [undefined, ['b', 'a', 'c', 'd']],
  ])('with ordered: %s, the keys deliver %j', (ordered, ids) => {
    const { publish, receive } = broker({ ordered });
    publish('a', { body: { key: 'k' } });
    publish('b', { body: { key: 'k' }, priority: 1 });
    publish('c', { body: { key: 'other' } });
    publish('d', { body: undefined });
    expect(repeat(4, () => receive()?.id)).toEqual(ids);
  });
});

describe('a waiting consumer', () => {
  test('gets the next message of a group as soon as the first is acknowledged', () => {
    const { rig, queue, publish, poll, receive } = broker();
    for (const id of 'ab') publish(id, { group: 'g' });
    const first = receive();
    const second = poll(500);
    rig.wait(30);
    rig.call(queue, 'acknowledge', first);
    expect(second).toMatchObject({ at: 30, value: { id: 'b' } });
  });

  test.each([
    ['monotonic', 1_000],
    ['wall', 100],
  ])('on the %s clock, gets a message again at %i ms after a jump of the wall clock', (clock, at) => {
    const { rig, publish, poll, receive } = broker({ clock, visibilityTimeout: '1s' });
    publish('a');
    receive();
    rig.inject(clockStep, { node: 'queue', by: '5s' });
    expect(rig.finish(poll(2_000))).toMatchObject({ at, value: { id: 'a', attempt: 2 } });
  });
});

describe('durability', () => {
  test.each([
    [{ fsync: 'always' }, [3, 0, 3]],
    [{ fsync: 'never' }, [0, 0, 0]],
    [{ fsync: 'group' }, [13, 0, 10]],
    [{ fsync: 'never', serviceTime: constant(ms(2)) }, [2, 2, 2]],
    [{ delivery: 'at-most-once' }, [3, 3]],
  ])('with %j and fsyncs of 3 ms, a publish, a receive and an acknowledgement take %j ms', (options, times) => {
    const { rig, queue } = broker(options, { fsync: 3 });
    const request = { id: 'a', body: 0, consumer: 'c', wait: 0, receipt: 1 };
    const messages = ['publish', 'receive', 'acknowledge'].slice(0, times.length);
    expect(messages.map((message) => rig.time(queue, message, request))).toEqual(times);
  });

  test.each(['always', 'group'])(
    'with fsync %s, a failed fsync leaves a publish open and stops the broker',
    (fsync) => {
      const { rig, queue, publish, receive } = broker({ fsync });
      publish('a');
      const first = receive();
      expect(rig.phase(queue)).toBe('broker');
      rig.inject(fsyncFail, { node: 'queue', for: '50ms' });
      const { now } = rig;
      const failed = rig.finish(rig.start(queue, 'publish', { id: 'b', body: 0 }));
      expect([failed.error.definite, failed.at - now <= 10]).toEqual([false, true]);
      rig.wait(60);
      const requests = { publish: { id: 'c' }, receive: { wait: 0 }, acknowledge: first };
      for (const [message, request] of Object.entries(requests))
        expect(rig.start(queue, message, request).error).toMatchObject({ code: 'disk-failed', definite: true });
      expect(rig.phase(queue)).toBe('broken');
    },
  );

  test('a message that a crash has lost no longer counts as undelivered', () => {
    const { rig, queue, publish } = broker({ fsync: 'never' });
    rig.wait(5);
    publish('kept');
    rig.sync(queue);
    repeat(20, (i) => publish(`${i}`));
    rig.restart(queue);
    const depth = rig.call(queue, 'depth');
    expect(depth).toBeLessThan(21);
    expect([rig.gauge(queue, 'queue.undelivered'), rig.gauge(queue, 'queue.oldestAt')]).toEqual([depth, ms(5)]);
  });

  test.each([
    ['at-least-once', true],
    ['at-most-once', false],
  ])('with %s delivery, the contents tell whether a consumer has acknowledged a message', (delivery, expected) => {
    const { rig, queue, publish, receive, contents } = broker({ delivery });
    for (const id of 'abc') publish(id);
    rig.call(queue, 'acknowledge', repeat(2, receive)[0]);
    expect([...'abc'].map(contents().wasAcknowledged)).toEqual([expected, false, false]);
    rig.crash(queue);
    expect(contents()).toBeUndefined();
  });
});

describe('dead letters', () => {
  function withDeadLetters() {
    const setting = broker((deadLetterQueue) => ({ deadLetterQueue, maxAttempts: 1 }));
    const { rig, publish, receive, dead } = setting;
    const exhaust = (id) => [publish(id, { priority: 2 }), receive(), rig.wait(100), receive()];
    return { ...setting, exhaust, forwarded: () => dead.calls.map(({ at, payload }) => `${payload.id}@${at}`) };
  }

  test('are published once each, also across a restart', () => {
    const { rig, queue, dead, exhaust, forwarded } = withDeadLetters();
    [...'abc'].forEach(exhaust);
    rig.sync(queue);
    rig.restart(queue);
    exhaust('d');
    expect(forwarded()).toEqual(['a@100', 'b@200', 'c@300', 'd@400']);
    expect(dead.calls[0]).toMatchObject({ message: 'publish', payload: { body: 'a', priority: 2 } });
  });

  test('are published again until the other queue accepts them', () => {
    const { rig, dead, exhaust, forwarded } = withDeadLetters();
    dead.delay = 5_000;
    exhaust('a');
    dead.delay = 0;
    rig.wait(3_000);
    expect(forwarded()).toEqual(['a@100', 'a@1200']);
  });

  test('stay in the queue while the disk is full', () => {
    const { rig, publish, receive, contents } = withDeadLetters();
    publish('a');
    receive();
    rig.inject(diskFull, { node: 'queue', for: '200ms' });
    rig.wait(100);
    expect([receive(), contents().dead]).toEqual(['disk-full', []]);
    rig.wait(100);
    expect([receive(), contents().dead]).toEqual([undefined, ['a']]);
  });
});

test.each([
  [{ deadLetterQueue: 'dead' }, 'workQueue.deadLetterQueue'],
  [{ deadLetterQueue: null }, 'workQueue.deadLetterQueue'],
  [{ clock: 'wall', delivery: 'at-most-once' }, 'workQueue.clock'],
])('%j is rejected', (options, field) => expect(rejectedField(() => workQueue(options))).toBe(field));

test.each([
  [2, [2, 1]],
  [undefined, [undefined, undefined]],
])('with the capacity %s, its use is measured as %j', (capacity, levels) => {
  const { rig, queue, publish, receive } = broker({ capacity });
  [...'ab'].forEach((id) => publish(id));
  const full = rig.gauge(queue, 'queue limit.busy');
  if (capacity !== undefined) expect([publish('c'), ...rig.counts(queue, 'queue.rejected')]).toEqual(['queue-full', 1]);
  rig.call(queue, 'acknowledge', receive());
  expect([full, rig.gauge(queue, 'queue limit.busy')]).toEqual(levels);
});

test('the oldest undelivered message is tracked, and is 0 when there is none', () => {
  const { rig, queue, publish, receive } = broker({ delivery: 'at-most-once' });
  const steps = [() => publish('a'), () => publish('b'), receive, receive, () => publish('c')];
  const oldest = steps.map((step) => (rig.wait(1), step(), rig.gauge(queue, 'queue.oldestAt')));
  expect(oldest).toEqual([1, 1, 2, 0, 5].map((at) => ms(at)));
});
