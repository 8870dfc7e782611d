/** Tests TLS termination and the response cache of the load balancer. */
import { describe, expect, test } from '@jest/globals';
import { constant, defineActor, ms, s, type Context, type Flow } from '../../../sim/index.ts';
import { loadBalancer, roundRobin, type LoadBalancerOptions } from '../../../models/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import { World } from '../../../sim/world/world.ts';
import { drive, runner } from '../../support/bare-world.ts';

interface Clock {
  ask(payload: { readonly who: string; readonly key: string }): { readonly n: number };
}

/**
 * Builds a backend that numbers its responses, and a client that follows a script of `client key` requests and pauses.
 */
function asked(options: Partial<LoadBalancerOptions<Clock, unknown>>, acts: readonly string[], until = s(100)) {
  const world = new World({ seed: 'edge' });
  world.links({ latency: constant(ms(1)) });
  const backend = defineActor<{ n: number }, Clock>({
    role: 'backend',
    init: () => ({ n: 0 }),
    on: { ask: (state) => ({ n: ++state.n }) },
  });
  const backends = [world.node('b', { actor: backend })];
  const balancer = world.node('lb', {
    actor: loadBalancer<Clock, unknown>({ backends, policy: roundRobin() as never, ...options }),
  });
  const seen: string[] = [];
  world.node('client', {
    actor: runner(function* (ctx: Pick<Context, 'call' | 'sleep' | 'clock'>): Flow {
      for (const act of acts) {
        const [who = '', key = ''] = act.split(' ');
        if (key === '') {
          yield* ctx.sleep(who);
          continue;
        }
        const from = ctx.clock.monotonic;
        const { n } = yield* ctx.call(balancer, 'ask', { who, key });
        seen.push(`${n} after ${(ctx.clock.monotonic - from) / 1_000} ms`);
      }
    }),
  });
  return {
    world,
    seen,
    end: () => drive(world, until),
    count: (name: string) => world.metrics.counter('lb', name).value,
  };
}

describe('TLS termination', () => {
  const tls = {
    clientOf: (_message: string, payload: unknown) => (payload as { readonly who: string }).who,
    handshake: constant(ms(5)),
    resumption: constant(ms(1)),
    idle: '10s',
    sessionsFor: '30s',
  } as const;

  test('costs one handshake, a cheap resumption after an idle period, and another handshake after the session expires', () => {
    const run = asked({ tls }, ['ann k', 'ann k', 'bob k', '15s', 'ann k', '40s', 'ann k']);
    run.end();
    expect(run.seen).toEqual(['1 after 9 ms', '2 after 4 ms', '3 after 9 ms', '4 after 5 ms', '5 after 9 ms']);
    expect([run.count('handshakes'), run.count('resumptions')]).toEqual([3, 1]);
  });

  test('costs every client a full handshake after a crash', () => {
    const run = asked({ tls }, ['ann k', 'bob k', '5s', 'ann k', 'bob k']);
    drive(run.world, s(2));
    crash(run.world, run.world.named('lb'));
    restart(run.world, run.world.named('lb'));
    run.end();
    expect(run.count('handshakes')).toBe(4);
  });
});

describe('the response cache', () => {
  const cached = {
    keyOf: (_message: string, payload: unknown) => {
      const { key } = payload as { readonly key: string };
      return key === 'private' ? undefined : key;
    },
    for: '2s',
    maxEntries: 2,
  } as const;

  test('serves identical requests from any client for its TTL', () => {
    const run = asked({ cached }, ['ann k', 'bob k', 'bob private', 'bob private', '2s', 'ann k']);
    run.end();
    expect(run.seen.map((line) => line[0])).toEqual(['1', '1', '2', '3', '4']);
    expect(run.count('cached')).toBe(1);
  });

  test('holds at most maxEntries responses', () => {
    const run = asked({ cached }, ['ann a', 'ann b', 'ann c', 'ann c', 'ann b', 'ann a']);
    run.end();
    expect(run.seen.map((line) => line[0])).toEqual(['1', '2', '3', '3', '2', '4']);
  });
});

test.each([
  [{ tls: {} }, 'balancer.tls.clientOf'],
  [{ tls: { clientOf: () => '', idle: 0 } }, 'balancer.tls.idle'],
  [{ cached: { keyOf: 'k' } }, 'balancer.cached.keyOf'],
  [{ cached: { keyOf: () => '', maxEntries: 0 } }, 'balancer.cached.maxEntries'],
])('%j is rejected with the field name', (options, field) => {
  expect(() => asked(options as never, [])).toThrow(field);
});
