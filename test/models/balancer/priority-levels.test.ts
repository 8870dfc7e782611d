import { describe, expect, test } from '@jest/globals';
import { constant, defineActor, ms, reject, s, type CallError, type NodeRef } from '../../../sim/index.ts';
import { loadBalancer, randomBackend, type LoadBalancerOptions } from '../../../models/index.ts';
import { World } from '../../../sim/world/world.ts';
import { drive } from '../../support/bare-world.ts';

interface Echo {
  ask(payload: { readonly pool?: string }): { readonly by: string };
  health(payload: object): true;
}

/**
 * Counts how many of 2,000 requests each backend serves while those in `down` fail their probes. Rejections are counted
 * by code.
 */
function shares(
  servers: number,
  down: readonly string[],
  options: (backends: readonly NodeRef<Echo>[]) => Partial<LoadBalancerOptions<Echo, unknown>>,
  pool?: string,
): Record<string, number> {
  const world = new World({ seed: 'levels' });
  world.links({ latency: constant(100) });
  const actor = defineActor<object, Echo>({
    role: 'server',
    init: () => ({}),
    on: {
      ask: (_state, _payload, ctx) => ({ by: ctx.self.id }),
      health(_state, _payload, ctx) {
        if (down.includes(ctx.self.id)) throw reject('sick');
        return true;
      },
    },
  });
  const backends = Array.from({ length: servers }, (_, i) => `s${i + 1}`).map((id) =>
    world.node<object, Echo>(id, { actor }),
  );
  const balancer = loadBalancer<Echo, unknown>({
    backends,
    policy: randomBackend() as never,
    active: { interval: '100ms', timeout: '50ms', down: 1 },
    ...options(backends),
  });
  const target: NodeRef<Echo> = world.node('lb', { actor: balancer });
  const answered: Record<string, number> = {};
  world.node('asker', {
    actor: defineActor<object, object>({
      role: 'asker',
      init: () => ({}),
      start: (_state, ctx) =>
        ctx.spawn(
          (function* asking() {
            yield* ctx.sleep(s(1));
            for (let i = 0; i < 2_000; i++) {
              let by: string;
              try {
                ({ by } = yield* ctx.call(target, 'ask', pool === undefined ? {} : { pool }, { timeout: ms(100) }));
              } catch (error) {
                by = (error as CallError).code;
              }
              answered[by] = (answered[by] ?? 0) + 1;
            }
          })(),
        ),
    }),
  });
  drive(world, s(5));
  return answered;
}

describe('priority levels', () => {
  const levels = [0, 0, 0, 0, 0, 1, 1, 1, 1, 1];
  /** Returns the fraction of requests that level 0 serves. */
  const first = (down: number[], overProvisioning?: number): number => {
    const priorities = { levels, ...(overProvisioning === undefined ? {} : { overProvisioning }) };
    const names = down.map((i) => `s${i}`);
    const answered = shares(10, names, () => ({ priorities }));
    const of = (ids: readonly number[]): number => ids.reduce((sum, i) => sum + (answered[`s${i}`] ?? 0), 0);
    expect(of(down)).toBe(0);
    return of([1, 2, 3, 4, 5]) / 2_000;
  };

  test('the first level takes all traffic while it is healthy enough, and then 1.4 times its healthy fraction', () => {
    expect(first([])).toBe(1);
    expect(first([1])).toBe(1);
    expect(Math.abs(first([1, 2]) - 0.84)).toBeLessThan(0.03);
    expect(Math.abs(first([1, 2], 1) - 0.6)).toBeLessThan(0.04);
    expect(first([1, 2, 3, 4, 5])).toBe(0);
  });

  test('split the load by health when they are not healthy enough together', () => {
    // 28 % and 56 %.
    expect(Math.abs(first([1, 2, 3, 4, 6, 7, 8]) - 1 / 3)).toBeLessThan(0.04);
  });

  test('reject invalid options', () => {
    expect(() => first([], 0.5)).toThrow('balancer.priorities.overProvisioning: got 0.5');
    expect(() => shares(2, [], () => ({ priorities: { levels: [0] } }))).toThrow('expected 2 levels, one for each');
  });
});

test.each([
  ['none', { 'no-route': 2_000 }],
  ['any', { s1: expect.any(Number), s2: expect.any(Number) }],
] as const)('a request that matches no pool goes to %s', (fallback, expected) => {
  const options = (backends: readonly NodeRef<Echo>[]) => ({
    pools: { one: [backends[0] as NodeRef<Echo>] },
    poolOf: (_message: string, payload: unknown) => (payload as { pool?: string }).pool,
    fallback,
  });
  expect(shares(2, [], options, 'other')).toEqual(expected);
  expect(shares(2, [], options, 'one')).toEqual({ s1: 2_000 });
});
