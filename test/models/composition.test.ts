/** Tests every order of rate limiter, load balancer and cache between clients and a store. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { constant, fixedBackoff, linearizable, ms, register, s, us, type NodeRef } from '../../sim/index.ts';
import { Trace } from '../../sim/trace/trace.ts';
import { crash, restart } from '../../sim/world/nodes/lifecycle.ts';
import { World } from '../../sim/world/world.ts';
import {
  requestMix,
  cache,
  cacheServer,
  cardProvider,
  chat,
  checkout,
  client,
  kvOperations,
  kvStore,
  leastConnections,
  limiter,
  loadBalancer,
  lru,
  matching,
  mergedSet,
  multiPrimary,
  openLoop,
  payments,
  messagePosition,
  serverNode,
  singleCache,
  singleFlight,
  tokenBucket,
  warehouse,
} from '../../models/index.ts';
import type {
  ComponentProtocol,
  CacheProtocol,
  CheckoutState,
  DeviceState,
  KvProtocol,
  LoadBalancerState,
  MultiPrimaryProtocol,
  MultiPrimaryState,
  PaymentsState,
  RequestOf,
  ServerState,
  ServiceProtocol,
  WarehouseState,
} from '../../models/index.ts';
import { drive } from '../support/bare-world.ts';
import { injectIncident, incidents } from '../support/incident.ts';

type Part = 'limiter' | 'balancer' | 'cache';

const orders = (parts: readonly Part[]): Part[][] => [
  [],
  ...parts.flatMap((first) => orders(parts.filter((part) => part !== first)).map((rest) => [first, ...rest])),
];

const CHAINS = orders(['limiter', 'balancer', 'cache']);
const named = (chain: readonly Part[]): string => ['client', ...chain, 'store'].join(' → ');

interface Chain {
  readonly world: World;
  /** The names of the nodes behind the client, from front to back. */
  readonly parts: readonly string[];
  count(name: string, node?: string): number;
}

interface ChainOptions {
  readonly seed?: string;
  readonly trace?: Trace;
  readonly gap?: string;
  readonly operations?: number;
  readonly deadline?: string;
  readonly limit?: number;
}

const FSYNC = us(2_000);
const SERVICE = ms(5);
/** This is longer after the last operation than the longest timeout, the limiter's 30 s. */
const AT_REST = s(45);

/** Places each component on its own node, 1 ms apart. The store takes 5 ms, and its fsync 2 ms. */
function chainOf(order: readonly Part[], options: ChainOptions = {}): Chain {
  const { seed = 'chain', trace, gap = '100ms', operations = 100, deadline = '1s', limit = 1_000 } = options;
  const world = new World({ seed, trace });
  world.links({ latency: constant(ms(1)) });
  const parts = ['store'];
  let target: NodeRef<KvProtocol> = world.node('store', {
    actor: kvStore({ serviceTime: SERVICE }),
    disk: { fsync: constant(FSYNC) },
  });
  for (const part of [...order].reverse()) {
    if (part === 'limiter') {
      target = world.node('limiter', { actor: limiter({ target, policy: tokenBucket({ rate: limit }) }) });
    } else if (part === 'balancer') {
      target = world.node('balancer', {
        actor: loadBalancer({ backends: [target], policy: leastConnections(), passive: { ejectFor: ms(200) } }),
      });
    } else {
      target = world.node('cache', {
        actor: cache({ store: target, capacity: 3, policy: lru(), refresh: singleFlight() }),
      }) as NodeRef<CacheProtocol> as NodeRef<KvProtocol>;
    }
    parts.unshift(part);
  }
  const retry = fixedBackoff({ attempts: 3, base: ms(20), retryable: (error) => error.definite });
  const workload = openLoop({ gap, operations });
  world.node('client', {
    actor: client({ target, workload, timeout: deadline, retry, ...kvOperations({ keys: 6, readShare: 0.7 }) }),
  });
  return { world, parts, count: (name, node = 'client') => world.metrics.counter(node, name).value };
}

/** offered = ok + fail + info + open, in the counters and in the history, and one completion for each operation. */
function expectConservation({ world, count }: Chain): void {
  const { operations } = world.history;
  const ended = (outcome: string): number => operations.filter((op) => op.outcome === outcome).length;
  expect([count('ok'), count('fail')]).toEqual([ended('ok'), ended('fail')]);
  expect(count('offered')).toBe(operations.length);
  expect(ended('ok') + ended('fail') + ended('info') + ended('pending')).toBe(operations.length);
  // Operations lost with a crashed client are info in the history, and the client never counts them.
  expect(count('info')).toBeLessThanOrEqual(ended('info'));
}

/** Expects that no request has left a flow, a queue entry, a busy worker or a count behind. */
function expectRest({ world }: Chain): void {
  for (const node of world.nodes) {
    expect([node.id, node.flows.count, node.cpu.busy, node.cpu.queued]).toEqual([node.id, 0, 0, 0]);
    expect([...node.signals.values()].flat()).toEqual([]);
    for (const { inFlight } of (node.state as Partial<LoadBalancerState<unknown>>).backends ?? [])
      expect(inFlight).toBe(0);
  }
}

describe.each(CHAINS.map((order) => [named(order), order] as const))('%s', (_name, order) => {
  test('latencies add up exactly', () => {
    const chain = chainOf(order);
    drive(chain.world, s(15));
    const hops = 2 * ms(1);
    const toStore = hops * chain.parts.length + SERVICE;
    const toCache = hops * (order.indexOf('cache') + 1);
    const seen = new Map<number, number>();
    for (const op of chain.world.history.operations) {
      const latency = op.completedAt - op.invokedAt;
      if (op.f === 'write') expect(latency).toBe(toStore + FSYNC);
      else seen.set(latency, (seen.get(latency) ?? 0) + 1);
    }
    const hits = order.includes('cache') ? chain.count('hits', 'cache') : 0;
    expect(seen.get(toCache) ?? 0).toBe(hits);
    expect([...seen.values()].reduce((sum, n) => sum + n, 0)).toBe((seen.get(toStore) ?? 0) + hits);
    expect(hits > 0).toBe(order.includes('cache'));
    expect(chain.count('ok')).toBe(100);
    expectConservation(chain);
    expectRest(chain);
  });

  test('a slow store slows every request that reaches it, and the chain recovers from a crash of any component', () => {
    const chain = chainOf(order, { operations: 600, gap: '10ms', deadline: '200ms' });
    const { world } = chain;
    drive(world, ms(500));
    world.named('store').cpu.slowdown = 4;
    drive(world, s(1));
    world.named('store').cpu.slowdown = 1;
    expect(world.metrics.histogram('client', 'latency').max).toBeGreaterThanOrEqual(
      2 * ms(1) * chain.parts.length + 4 * SERVICE,
    );
    for (const [i, part] of chain.parts.entries()) {
      const at = s(1) + i * ms(800);
      drive(world, at + ms(5));
      const lost = chain.count('info');
      crash(world, world.named(part));
      expect([world.named(part).flows.count, world.named(part).cpu.busy]).toEqual([0, 0]);
      drive(world, at + ms(300));
      restart(world, world.named(part));
      drive(world, at + ms(700));
      expect(chain.count('info')).toBeGreaterThan(lost);
      const served = chain.count('ok');
      drive(world, at + ms(800));
      expect(chain.count('ok')).toBeGreaterThan(served);
      expectConservation(chain);
    }
    drive(world, AT_REST);
    expectConservation(chain);
    expectRest(chain);
  });

  test('under crashes, pauses and overload every operation completes once and nothing is left behind @slow', async () => {
    await fc.assert(
      fc.property(incidents(order.length + 2, 900), fc.string({ minLength: 1 }), (befalling, seed) => {
        const hexes = [undefined, new Trace({})].map((trace) => {
          const chain = chainOf(order, {
            seed,
            gap: '8ms',
            operations: 120,
            deadline: '100ms',
            limit: 90,
            ...(trace === undefined ? {} : { trace }),
          });
          const { world } = chain;
          for (const incident of befalling)
            injectIncident(world, world.named(['client', ...chain.parts][incident.which] as string), incident);
          drive(world, AT_REST);
          expectConservation(chain);
          expect(world.history.operations.filter((op) => op.outcome === 'pending')).toEqual([]);
          expectRest(chain);
          return world.digest.hex();
        });
        expect(hexes[1]).toBe(hexes[0]);
      }),
      { numRuns: 3 },
    );
  });

  test('the store stays linearizable behind it', () => {
    const chain = chainOf(order, { operations: 300, gap: '4ms' });
    drive(chain.world, s(5));
    const view = { operations: chain.world.history.operations, end: s(5), now: s(5), nodes: [] } as never;
    const { status, message } = linearizable(register()).begin(view).finish();
    expect([status, status === 'held' ? '' : message]).toEqual(['held', '']);
  });
});

describe('complete products', () => {
  test('a chat behind a rate limiter and a load balancer shows each admitted message once on every device', () => {
    const world = new World({ seed: 'chat' });
    const { chats, uploads, devices } = chat(world, { users: { ann: 2, bob: 1 } });
    const policy = leastConnections();
    const balancer = world.node('balancer', { actor: loadBalancer({ backends: [uploads], policy }) });
    const target = world.node('limiter', { actor: limiter({ target: balancer, policy: tokenBucket({ rate: 10 }) }) });
    world.node('host', {
      actor: client({
        target: chats,
        workload: openLoop({ gap: '1ms', operations: 1 }),
        operation: () => ({
          message: 'command',
          payload: { stream: 'talk', operation: 'open', command: { does: 'open', members: ['ann', 'bob'] } },
        }),
      }),
    });
    const says = (_ctx: unknown, n: number): RequestOf<ComponentProtocol> => {
      const operation = `ann-${n}`;
      return {
        message: 'ask',
        payload: { op: 'do', key: 'talk', value: 'ann', operation },
        f: 'say',
        input: operation,
      };
    };
    const workload = openLoop({ rate: 20, from: s(1), until: s(5) });
    world.node('ann', { actor: client<ComponentProtocol>({ target, workload, operation: says }) });
    drive(world, s(8));
    const said = world.history.operations.filter(({ f, outcome }) => f === 'say' && outcome === 'ok');
    expect(said.length).toBeGreaterThan(30);
    expect(world.metrics.counter('ann', 'fail').value).toBeGreaterThan(10);
    for (const { id } of [...devices.values()].flat()) {
      const { heard } = world.named(id).state as DeviceState;
      expect(heard.map((copy) => messagePosition(copy).place)).toEqual(said.map((_, i) => 2 + i));
    }
  });

  test('matched users can chat, and no other user receives their messages', () => {
    const world = new World({ seed: 'match' });
    const { talks } = matching(world, { people: ['ann', 'bob', 'cy'], phone: { likes: 1 } });
    const says = (_ctx: unknown, n: number): RequestOf<ComponentProtocol> => ({
      message: 'ask',
      payload: { op: 'do', key: 'ann+bob', value: 'ann', operation: `hello-${n}` },
    });
    const workload = openLoop({ rate: 5, from: s(5), until: s(7) });
    world.node('ann', { actor: client<ComponentProtocol>({ target: talks.uploads, workload, operation: says }) });
    drive(world, s(9));
    const heard = ['ann1', 'bob1', 'cy1'].map((id) =>
      (world.named(id).state as DeviceState).heard.map((copy) => messagePosition(copy).chat).sort(),
    );
    const hellos = world.metrics.counter('ann', 'ok').value;
    expect(hellos).toBeGreaterThan(3);
    const talk = Array.from({ length: hellos + 1 }, () => 'ann+bob');
    expect(heard).toEqual([
      [...talk, 'ann+cy'],
      [...talk, 'bob+cy'],
      ['ann+cy', 'bob+cy'],
    ]);
  });
});

describe('in front of servers', () => {
  const service = (front: readonly ('limiter' | 'balancer')[], servers: number) => {
    const world = new World({ seed: 'service' });
    world.links({ latency: constant(ms(1)) });
    const backends = Array.from({ length: servers }, (_, i) =>
      world.node(`s${i + 1}`, serverNode({ serviceTime: SERVICE, maxQueueTime: '50ms' })),
    );
    let target = backends[0] as NodeRef<ServiceProtocol>;
    for (const part of [...front].reverse()) {
      target =
        part === 'balancer'
          ? world.node('balancer', {
              actor: loadBalancer<ServiceProtocol, object>({
                backends,
                policy: leastConnections(),
                idempotent: ['request'],
                timeout: ms(100),
              }),
            })
          : world.node('limiter', { actor: limiter({ target, policy: tokenBucket({ rate: 300 }) }) });
    }
    const operation = () => ({ message: 'request', payload: {} }) as const;
    const workload = openLoop({ rate: 250, until: '8s' });
    world.node('client', {
      actor: client({ target, workload, operation, timeout: '1s', retry: fixedBackoff({ attempts: 2, base: ms(5) }) }),
    });
    return { world, count: (name: string, node = 'client'): number => world.metrics.counter(node, name).value };
  };

  test('a crashed backend is masked by the balancer, and seen without it @slow', () => {
    const outcomes = (['balancer', undefined] as const).map((part) => {
      const { world, count } = service(part === undefined ? ['limiter'] : ['limiter', part], 3);
      drive(world, s(2));
      crash(world, world.named('s1'));
      drive(world, s(10));
      return [count('info') + count('fail'), count('offered') - count('ok')];
    });
    expect(outcomes[0]).toEqual([0, 0]);
    expect((outcomes[1] as number[])[0]).toBeGreaterThan(1_000);
  });

  test('the load balancer retries a shed request on another server @slow', () => {
    const { world, count } = service(['balancer'], 2);
    world.start();
    world.named('s1').cpu.slowdown = 20;
    drive(world, s(10));
    expect(count('shed', 's1')).toBeGreaterThan(0);
    expect(count('retried', 'balancer')).toBeGreaterThan(0);
    const s1 = world.named('s1').state as ServerState;
    expect([s1.busy, s1.inFlight, s1.queue]).toEqual([0, 0, []]);
    expect(count('ok') + count('fail') + count('info')).toBe(count('offered'));
  });

  test('requests above the limit are rejected before they do work, and retries count against the limit @slow', () => {
    const { world, count } = service(['limiter', 'balancer'], 3);
    world.start();
    world.named('client').load.spikes.push({ factor: 4, effect: { count: 0 } });
    drive(world, s(10));
    expect(count('limited', 'limiter')).toBeGreaterThan(count('fail'));
    expect(count('admitted', 'limiter')).toBeLessThanOrEqual(300 + 300 * 10);
    expect(count('ok') + count('fail') + count('info')).toBe(count('offered'));
  });
});

/** Lists the id of each operation that the back end applied, once per application. */
type Effects = (state: never) => readonly string[];

interface Back {
  readonly node: NodeRef<ComponentProtocol>;
  readonly effects: Effects;
}

/** The back ends that apply each operation once per idempotency key. */
const BACKS: Readonly<Record<string, (world: World) => Back>> = {
  'a warehouse': (world) => ({
    node: world.node('back', { actor: warehouse({ stock: 1_000 }) }),
    effects: ({ sold }: WarehouseState) => [...sold],
  }),
  payments: (world) => ({
    node: world.node('back', { actor: payments() }),
    effects: ({ charged }: PaymentsState) => [...charged].flatMap(([order, times]) => Array<string>(times).fill(order)),
  }),
  'a checkout': (world) => {
    const stock = world.node('stock', { actor: warehouse({ stock: 1_000 }) });
    const provider = world.node('provider', { actor: cardProvider() });
    return {
      node: world.node('back', { actor: checkout({ warehouse: stock, provider }) }),
      effects: ({ over }: CheckoutState) => [...over].flatMap(([order, end]) => (end === 'bought' ? [order] : [])),
    };
  },
  'a multi-primary store': (world) => {
    const policy = mergedSet();
    const back = world.ref<MultiPrimaryProtocol>('back');
    return {
      node: world.node(back, { actor: multiPrimary({ nodes: [back], policy, writes: 'element' }) }),
      effects: ({ cells }: MultiPrimaryState) => policy.value(cells['k1']?.state as never).value as string[],
    };
  },
};

test.each(Object.entries(BACKS))(
  'behind a rate limiter, a load balancer and a caching server, %s applies each operation once despite message loss',
  (_name, back) => {
    const world = new World({ seed: 'effects' });
    world.links({ latency: constant(ms(1)), loss: 0.05 });
    const { node, effects } = back(world);
    const kept = world.node('cache', { actor: cacheServer({ capacity: 10, policy: lru() }) });
    const calls = [{ target: node as NodeRef, timeout: ms(300), cached: { tier: singleCache(kept) } }];
    const backends = ['s1', 's2'].map((name) => world.node(name, serverNode({ calls })));
    const balancer = loadBalancer<ComponentProtocol, object>({
      backends,
      policy: leastConnections(),
      idempotent: ['ask'],
    });
    const front = world.node('balancer', { actor: balancer });
    const target = world.node('limiter', { actor: limiter({ target: front, policy: tokenBucket({ rate: 500 }) }) });
    const retry = fixedBackoff({ attempts: 4, base: ms(50) });
    const workload = openLoop({ gap: '20ms', operations: 100 });
    world.node('client', { actor: client({ ...requestMix({ sideEffects: true }), target, workload, retry }) });
    drive(world, s(20));
    const done = effects(world.named('back').state as never);
    const ok = world.history.operations.filter(({ outcome }) => outcome === 'ok').map(({ input }) => input);
    expect(ok.length).toBeGreaterThan(80);
    expect(new Set(done).size).toBe(done.length);
    expect(ok.filter((name) => !done.includes(name as string))).toEqual([]);
  },
);
