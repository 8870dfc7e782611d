import { expect, test } from '@jest/globals';
import { defineActor, ms, s } from '../../sim/index.ts';
import { CallLatencies } from '../../sim/world/metrics/traffic-latency.ts';
import { World } from '../../sim/world/world.ts';
import { drive, runner } from '../support/bare-world.ts';
import { runWithTraffic } from '../support/run-design.ts';

interface Waits {
  wait(payload: { us: number }): object;
}

test('call durations are within 1/32 of those that the caller measures, in the interval in which the calls ended', () => {
  const world = new World({ seed: 'latency', traffic: { latency: true } });
  const server = world.ref<Waits>('server');
  const actor = defineActor<object, Waits>({
    role: 'server',
    init: () => ({}),
    flows: {
      *wait({ us }, ctx) {
        yield* ctx.sleep(us);
        return {};
      },
    },
  });
  const measured: { isOk: boolean; took: number; at: number }[] = [];
  world.node(server, { actor });
  world.node('client', {
    actor: runner(function* (ctx) {
      for (let us = 10; us < s(100); us *= 3) {
        const began = world.now;
        let isOk = true;
        try {
          yield* ctx.call(server, 'wait', { us }, { timeout: s(20) });
        } catch {
          isOk = false;
        }
        measured.push({ isOk, took: world.now - began, at: world.now });
        yield* ctx.sleep(s(10));
      }
    }),
  });
  drive(world, s(300));
  const { every = 1, links: [link] = [] } = world.traffic?.toJSON().latency ?? {};
  expect(every).toBeGreaterThan(ms(10));
  expect(link?.started.length).toBeLessThanOrEqual(129);
  expect(link?.started.reduce((a, b) => a + b)).toBe(measured.length);
  expect(measured.filter(({ isOk }) => !isOk)).toHaveLength(1);
  for (const { isOk, took, at } of measured) {
    const [[duration = NaN, calls] = []] = link?.[isOk ? 'succeeded' : 'failed'][Math.floor(at / every)] ?? [];
    expect(calls).toBe(1);
    expect(Math.abs(duration - took)).toBeLessThanOrEqual(took / 32);
  }
});

test('call durations are recorded only on request, and change nothing else', () => {
  const design = `
duration: 3s
components:
  users: { type: clients, rate: 50/s, calls: api }
  api: { type: server, service time: exponential 5ms }`;
  const { traffic: { latency, ...traffic } = {}, ...timed } = runWithTraffic(design, { traffic: { latency: true } });
  expect(latency?.links).toHaveLength(1);
  expect({ ...timed, traffic }).toEqual(runWithTraffic(design));
});

test('latencyBy separates calls by a string field, and early failures survive the merging of intervals', () => {
  const world = new World({ seed: 'latency', traffic: { latency: true, latencyBy: 'route' } });
  const server = world.node('server', { actor: { role: 'server', init: () => ({}), on: { get: () => ({}) } } });
  world.node('client', {
    actor: runner(function* (ctx) {
      for (const payload of [{ route: 'a' }, { route: 'b' }, { route: 'a' }, { route: 7 }, {}, undefined]) {
        yield* ctx.attempt(ctx.call(server, 'get', payload, { timeout: 1 }));
        yield* ctx.sleep(s(1));
      }
    }),
  });
  drive(world, s(10));
  const { links } = world.traffic.toJSON().latency;
  const failures = links.map(({ group = 'none', failed }) => [group, failed.flat().map(([, calls]) => calls)]);
  expect(Object.fromEntries(failures)).toEqual({ a: [1, 1], b: [1], none: [1, 1, 1] });
});

test.each([
  [2 ** 19, 10],
  [2 ** 19 + 1, 20],
])('%i buckets give intervals of %i ms after one second', (buckets, every) => {
  const clock = { now: 0 };
  const latencies = new CallLatencies(clock);
  const call = { callerNode: { index: 0, id: 'a' }, to: { index: 1, id: 'b' }, message: 'get' };
  latencies.started(call);
  // Filling this many buckets with calls would be slow.
  latencies.buckets = buckets;
  clock.now = s(1);
  latencies.ended(call, true);
  expect(latencies.toJSON().every).toBe(ms(every));
});
