import { describe, expect, test } from '@jest/globals';
import { workQueue, type QueueProtocol, type WorkQueueOptions } from '../../../models/index.ts';
import {
  constant,
  crash,
  defineActor,
  defineScenario,
  holds,
  ms,
  run,
  s,
  type Context,
  type Fault,
  type Flow,
  type NodeRef,
} from '../../../sim/index.ts';

type Script = (ctx: Context<object>, broker: NodeRef<QueueProtocol>) => Flow;

/** Runs `script` against a broker for 10 s and returns the broker's metrics. */
function measure(options: WorkQueueOptions, script: Script, faults: readonly Fault[] = []) {
  const scenario = defineScenario({
    name: 'queue-delay',
    question: 'How long do messages wait?',
    duration: '10s',
    build({ world }) {
      const broker = world.node('broker', { actor: workQueue(options), disk: { fsync: constant(0) } });
      const start = (_: object, ctx: Context<object>): void => ctx.spawn(script(ctx, broker));
      world.node('client', { actor: defineActor<object, object>({ role: 'client', init: () => ({}), start }) });
      return {};
    },
    checks: () => [],
    expect: holds(),
  });
  const { gauges, histograms } = run(scenario, { seed: '1', faults }).metrics;
  return {
    delay: histograms.find(({ name }) => name === 'queue.delay')?.summary,
    level: (gauge: string) => gauges.find(({ name }) => name === gauge)?.value,
  };
}

/** Publishes at 0, 1 and 2 s, and receives one message at 4 s and one at 6 s, without acknowledging. */
const threeInTwoOut: Script = function* (ctx, broker) {
  for (const id of ['a', 'b', 'c']) {
    yield* ctx.call(broker, 'publish', { id, body: id });
    yield* ctx.sleep('1s');
  }
  for (const pause of ['1s', '2s'] as const) {
    yield* ctx.sleep(pause);
    yield* ctx.call(broker, 'receive', { consumer: 'me', wait: 0 });
  }
};

const seconds = (us = NaN): number => us / s(1);

describe('the metrics of a work queue', () => {
  test.each(['at-least-once', 'at-most-once'] as const)('cover delivered and waiting messages (%s)', (delivery) => {
    const { delay, level } = measure({ delivery, visibilityTimeout: '1min' }, threeInTwoOut);
    expect(delay?.count).toBe(3);
    expect(seconds(delay?.min)).toBeCloseTo(4, 1);
    expect(seconds(delay?.p50)).toBeCloseTo(5, 1);
    // The third message still waits at the end.
    expect(seconds(delay?.max)).toBeCloseTo(8, 1);
    expect([level('waiting'), level('queue.undelivered')]).toEqual([1, 1]);
    expect(seconds(level('queue.oldestAt'))).toBeCloseTo(2, 1);
  });

  test('measure only the first delivery of a message', () => {
    const { delay, level } = measure({ visibilityTimeout: ms(100) }, threeInTwoOut);
    // One message is delivered twice, and two still wait.
    expect(delay?.count).toBe(3);
    expect([level('waiting'), level('queue.undelivered')]).toEqual([3, 2]);
  });

  test('include the wait before a crash of the broker', () => {
    const { delay } = measure({ visibilityTimeout: '1min' }, threeInTwoOut, [
      crash({ node: 'broker', at: '2500ms', for: '500ms' }),
    ]);
    expect(seconds(delay?.min)).toBeCloseTo(4, 1);
  });

  test('are not returned to a scrape', () => {
    let names: string[] = [];
    measure({}, function* (ctx, broker) {
      yield* threeInTwoOut(ctx, broker);
      const { gauges, histograms } = (yield* ctx.forward(broker, '/metrics', {})) as typeof ctx.measured;
      names = [...gauges.map(([name]) => name), ...histograms.map(({ name }) => name)];
    });
    expect(names).toEqual(['waiting']);
  });
});
