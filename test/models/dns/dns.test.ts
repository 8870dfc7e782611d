import { describe, expect, test } from '@jest/globals';
import { constant, defineActor, ms, s, type Context, type Flow, type NodeRef } from '../../../sim/index.ts';
import {
  failoverRouting,
  geolocationRouting,
  healthChecker,
  namedAddress,
  nameServer,
  resolver,
  weightedRouting,
  type CheckedProtocol,
  type NameServerOptions,
  type NameServerProtocol,
  type ResolverProtocol,
} from '../../../models/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import { World } from '../../../sim/world/world.ts';
import { drive, runner } from '../../support/bare-world.ts';

interface SiteProtocol extends CheckedProtocol {
  who(payload: Record<never, never>): string;
}

const site = defineActor<object, SiteProtocol>({
  role: 'site',
  init: () => ({}),
  on: { health: () => ({ ok: true }), who: (_state, _payload, ctx) => ctx.self.id },
});

interface Options extends Partial<NameServerOptions> {
  readonly routing?: ReturnType<typeof failoverRouting>;
  readonly ttl?: string;
  readonly checkers?: number;
  readonly seed?: string;
  readonly regions?: readonly string[];
}

/** Builds the sites a (primary) and b, with default health checkers. */
function named({
  routing = failoverRouting(),
  ttl = '60s',
  checkers = 3,
  seed = 'dns',
  regions,
  ...options
}: Options = {}) {
  const world = new World({ seed });
  world.links({ latency: constant(ms(1)) });
  const sites = ['a', 'b'].map((id) => world.node(id, { actor: site }));
  const records = sites.map((target, i) => ({ target: target as NodeRef, ...(regions && { region: regions[i] }) }));
  const names = world.node('names', { actor: nameServer({ zone: { shop: { records, routing, ttl } }, ...options }) });
  for (let i = 1; i <= checkers; i++)
    world.node(`k${i}`, { actor: healthChecker({ targets: sites, notify: [names] }) });
  return { world, names };
}

/** Resolves the name every second and returns the answers. */
function answers({ world, names }: ReturnType<typeof named>, until: number, ask: NodeRef<ResolverProtocol> = names) {
  const seen: string[] = [];
  const actor = runner(function* (ctx): Flow {
    for (;;) {
      const { addresses } = yield* ctx.call(ask, 'resolve', { name: 'shop', from: '' });
      seen.push(addresses.map(({ id }) => id).join());
      yield* ctx.sleep(s(1) - ms(2));
    }
  });
  world.node('client', { actor });
  return {
    seen,
    to: (second: number) => drive(world, s(second)),
    end: () => drive(world, s(until)),
  };
}

const kill = (world: World, id: string) => crash(world, world.named(id));
const revive = (world: World, id: string) => restart(world, world.named(id));

describe('[A2a] health', () => {
  test('the only site for a region is returned even if it is unhealthy and another region is healthy', () => {
    const dns = named({ routing: geolocationRouting(), regions: ['', 'elsewhere'] });
    const run = answers(dns, 200);
    kill(dns.world, 'a');
    run.end();
    expect(new Set(run.seen)).toEqual(new Set(['a']));
  });

  test('a dead site is removed after three consecutive checks 30 s apart, plus the timeout of the last', () => {
    const dns = named({ checkers: 1 });
    const run = answers(dns, 300);
    run.to(100);
    kill(dns.world, 'a');
    run.end();
    const left = run.seen.indexOf('b');
    expect(left).toBeGreaterThanOrEqual(100 + 60 + 6);
    expect(left).toBeLessThanOrEqual(100 + 90 + 7);
    expect(run.seen.slice(left).every((who) => who === 'b')).toBe(true);
  });

  const report = (
    ctx: Pick<Context, 'send'>,
    names: NodeRef<NameServerProtocol>,
    isHealthy: readonly boolean[],
  ): void =>
    isHealthy.forEach((one, i) => ctx.send(names, 'report', { checker: `c${i}`, target: 'a', isHealthy: one }));

  test.each([
    [11, 2, 'a'],
    [12, 2, 'b'],
    [5, 1, 'a'],
  ])('of %d checkers %d find it healthy: the answer is %s', (count, healthy, who) => {
    const dns = named({ checkers: 0 });
    const opinions = Array.from({ length: count }, (_, i) => i < healthy);
    dns.world.node('reporter', {
      actor: runner(function* (ctx): Flow {
        report(ctx, dns.names, opinions);
        yield* ctx.sleep(1);
      }),
    });
    const run = answers(dns, 5);
    run.end();
    expect(run.seen.at(-1)).toBe(who);
  });

  test('fails open when no site is healthy', () => {
    const dns = named();
    const run = answers(dns, 200);
    run.to(1);
    kill(dns.world, 'a');
    kill(dns.world, 'b');
    run.end();
    expect(run.seen.at(-1)).toBe('a');
    expect(dns.world.metrics.counter('names', 'open').value).toBeGreaterThan(0);
  });
});

test('a recovered site regains its traffic gradually after a quiet period', () => {
  const dns = named({ routing: weightedRouting(), failBack: { quiet: '100s', over: '1000s' } });
  const run = answers(dns, 2_600);
  run.to(1);
  kill(dns.world, 'a');
  run.to(300);
  revive(dns.world, 'a');
  run.end();
  const share = (from: number, to: number): number =>
    run.seen.slice(from, to).filter((who) => who === 'a').length / (to - from);
  expect(share(300, 440)).toBe(0);
  expect(share(500, 900)).toBeGreaterThan(0.05);
  expect(share(500, 900)).toBeLessThan(0.3);
  expect(share(1_600, 2_600)).toBeCloseTo(0.5, 1);
});

test('a higher up threshold delays the return of a site', () => {
  const backAfter = (up: number): number => {
    const dns = named({ checkers: 0 });
    const targets = ['a', 'b'].map((id) => dns.world.named(id) as unknown as NodeRef<CheckedProtocol>);
    dns.world.node('k', { actor: healthChecker({ targets, notify: [dns.names], interval: '10s', up }) });
    const run = answers(dns, 500);
    run.to(1);
    kill(dns.world, 'a');
    run.to(100);
    revive(dns.world, 'a');
    run.end();
    return run.seen.indexOf('a', 100) - 100;
  };
  expect(Math.round((backAfter(20) - backAfter(3)) / 10)).toBe(17);
});

test('a drained site is not returned, although it is healthy', () => {
  const dns = named();
  dns.world.node('operator', {
    actor: runner(function* (ctx): Flow {
      yield* ctx.call(dns.names, 'drain', { target: 'a', drained: true });
      yield* ctx.sleep(s(10));
      yield* ctx.call(dns.names, 'drain', { target: 'a', drained: false });
    }),
  });
  const run = answers(dns, 20);
  run.end();
  expect(run.seen.slice(2, 9)).toEqual(Array(7).fill('b'));
  expect(run.seen.at(-1)).toBe('a');
});

test('a resolver queries again only after the TTL, or after its minimum TTL', () => {
  const asked = (holds: string): number => {
    const dns = named({ ttl: '10s', checkers: 0 });
    const own = dns.world.node('resolver', { actor: resolver({ servers: [dns.names], minTtl: holds }) });
    answers(dns, 100, own).end();
    return dns.world.metrics.counter('names', 'answers').value;
  };
  expect([asked('0s'), asked('50s')]).toEqual([10, 2]);
});

test('a connected client keeps its address for as long as that responds', () => {
  const dns = named({ ttl: '1s', checkers: 0 });
  const own = dns.world.node('resolver', { actor: resolver({ servers: [dns.names] }) });
  const address = (connectedFor?: string): NodeRef<SiteProtocol> =>
    dns.world.node(`shop ${connectedFor ?? ''}`, {
      actor: namedAddress<SiteProtocol>({
        name: 'shop',
        resolver: own,
        region: '',
        ...(connectedFor && { connectedFor }),
      }),
    });
  const known = [address(), address('5s')];
  const seen: string[] = [];
  dns.world.node('client', {
    actor: runner(function* (ctx): Flow {
      for (const pause of [s(1), s(10), s(10)]) {
        for (const to of known) seen.push(yield* ctx.call(to, 'who', {}));
        yield* ctx.call(dns.names, 'drain', { target: 'a', drained: true });
        yield* ctx.sleep(pause);
      }
    }),
  });
  drive(dns.world, s(30));
  expect(seen).toEqual(['a', 'a', 'a', 'a', 'a', 'b']);
});
