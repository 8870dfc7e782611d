import { describe, expect, test } from '@jest/globals';
import { constant, hours, ms, s, type Context, type Flow } from '../../../sim/index.ts';
import { cdnProducts } from '../../../models/index.ts';
import { played as playedCase } from './cache-case.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import { drive } from '../../support/bare-world.ts';
import { cdnWorld, told, type CdnWorld, type Edge } from './cdn-world.ts';

const read = (key: string) => ({ op: 'read', key }) as const;
const write = (key: string, value: string) => ({ op: 'write', key, value, operation: value }) as const;

function* asksOnce(ctx: Pick<Context, 'call'>, edge: Edge): Flow {
  yield* ctx.call(edge, 'ask', read('k'));
}

/** A step of a test script: a message to send to one of the edges. */
type Act = (edges: readonly Edge[]) => readonly [edge: Edge, message: 'ask' | 'purge' | 'request', payload: unknown];

function played(cdn: CdnWorld, acts: readonly (Act | string)[], until?: number): unknown[] {
  return told(
    cdn,
    function* (ctx, log): Flow {
      for (const act of acts) {
        if (typeof act === 'string') {
          yield* ctx.sleep(act);
          continue;
        }
        const [edge, message, payload] = act(cdn.edges);
        const reply = (yield* ctx.forward(edge as never, message, payload)) as { value?: string; status?: number };
        log(String(reply.value ?? reply.status ?? 'done'));
      }
    } as never,
    until,
  );
}

const at =
  (i: number, message: 'ask' | 'purge' | 'request', payload: unknown): Act =>
  (edges) => [edges[i] as Edge, message, payload];

test('a write through one edge is visible there immediately, and at another edge after expiry or a purge', () => {
  const cdn = cdnWorld({ edges: 2, headers: { 'cache-control': 'max-age=5' } });
  const seen = played(cdn, [
    at(0, 'ask', write('k', 'old')),
    ...[0, 1].map((i) => at(i, 'ask', read('k'))),
    at(0, 'ask', write('k', 'new')),
    ...[0, 1].map((i) => at(i, 'ask', read('k'))),
    at(1, 'purge', { url: '/k' }),
    at(1, 'ask', read('k')),
  ]);
  expect(seen).toEqual(['done', 'old', 'old', 'done', 'new', 'old', 'done', 'new']);
});

describe('purges', () => {
  const headers = { 'cache-control': 'max-age=60, stale-while-revalidate=60', 'surrogate-key': 'news front' };
  const warmUp = [at(0, 'ask', write('k', 'old')), at(0, 'ask', read('k'))];
  const goesPast = at(1, 'ask', write('k', 'new'));

  test.each([
    ['a URL', { url: '/k' }, 'new'],
    ['a tag', { tag: 'front' }, 'new'],
    ['everything', {}, 'new'],
    ['another tag', { tag: 'sport' }, 'old'],
    ['a soft purge serves the stale response once and refetches in the background', { tag: 'news', soft: true }, 'old'],
  ])('%s', (_what, purge, next) => {
    const seen = played(cdnWorld({ edges: 2, headers }), [
      ...warmUp,
      goesPast,
      at(0, 'purge', purge),
      at(0, 'ask', read('k')),
    ]);
    expect(seen.at(-1)).toBe(next);
  });

  test('a response that is being fetched when its purge arrives is not stored', () => {
    const cdn = cdnWorld({ headers, service: constant(ms(100)) });
    told(cdn, function* (ctx): Flow {
      const [edge] = cdn.edges as [Edge];
      ctx.spawn(asksOnce(ctx, edge));
      yield* ctx.sleep(ms(50));
      yield* ctx.call(edge, 'purge', { url: '/k' });
      yield* ctx.sleep(ms(200));
      yield* ctx.call(edge, 'ask', read('k'));
    } as never);
    expect(cdn.count('e1', 'fetches')).toBe(2);
  });
});

describe('[A3f] a cold object with 20 concurrent requests at each of 3 edges', () => {
  const asked = (options: Parameters<typeof cdnWorld>[0]): number => {
    const cdn = cdnWorld({ edges: 3, service: constant(ms(100)), ...options });
    told(cdn, function* (ctx): Flow {
      yield* ctx.all(Array.from({ length: 60 }, (_, i) => ctx.call(cdn.edges[i % 3] as Edge, 'ask', read('k'))));
    } as never);
    return cdn.count('origin', 'requests');
  };

  test('costs the origin 60 requests, 3 when edges collapse them, and 1 behind a shield', () => {
    expect([asked({ edge: { collapses: false } }), asked({}), asked({ shield: true })]).toEqual([60, 3, 1]);
  });

  test('costs 60 if the response is private, and requests stop waiting for each other once that is known', () => {
    expect(asked({ headers: { 'cache-control': 'private' } })).toBe(60);
  });
});

describe('[A3d] the grace mode of Varnish, with a TTL of 2 s and a grace of 10 s', () => {
  const edge = { staleWhileRevalidate: s(10), keep: s(60) };
  const after = (pause: string): unknown[] => {
    const cdn = cdnWorld({ edges: 2, edge, headers: { 'cache-control': 'max-age=2' } });
    const seen = played(cdn, [
      at(0, 'ask', write('k', 'old')),
      at(0, 'ask', read('k')),
      at(1, 'ask', write('k', 'new')),
      pause,
      at(0, 'ask', read('k')),
      '100ms',
      at(0, 'ask', read('k')),
    ]);
    return [seen[3], seen[4], cdn.count('e1', 'fetches')];
  };

  test('within the grace period, the stale response is served immediately with one background fetch', () => {
    expect(after('5s')).toEqual(['old', 'new', 2]);
  });

  test('after the grace period, the request waits for the new response', () => {
    expect(after('13s')).toEqual(['new', 'new', 2]);
  });
});

describe('while the origin is down', () => {
  const get = at(0, 'request', { method: 'GET', url: '/k' });
  const seen = (options: Parameters<typeof cdnWorld>[0]): unknown => {
    const cdn = cdnWorld({ edge: { timeout: ms(100) }, ...options });
    played(cdn, [at(0, 'ask', write('k', 'v')), get, '5s', get, '10s', get], s(2));
    crash(cdn.world, cdn.world.named('origin'));
    drive(cdn.world, s(30));
    return cdn.world.named('client').state;
  };

  test('a stale response is served only for as long as it allows', () => {
    expect(seen({ headers: { 'cache-control': 'max-age=1, stale-if-error=10' } })).toEqual([
      'done',
      '200',
      '200',
      '504',
    ]);
  });

  test('a secondary origin takes over', () => {
    expect(seen({ headers: { 'cache-control': 'no-store' }, secondOrigin: true })).toEqual([
      'done',
      '200',
      '200',
      '200',
    ]);
  });
});

test('caches that poll for purges see a write that bypassed them, even after the origin restarts', () => {
  const cdn = cdnWorld({ edges: 2, synced: true });
  const look = at(0, 'ask', read('k'));
  const acts = [at(0, 'ask', write('k', 'a')), look, at(1, 'ask', write('k', 'b')), '1s', look, '4s', look];
  played(cdn, acts, s(2));
  crash(cdn.world, cdn.world.named('origin'));
  restart(cdn.world, cdn.world.named('origin'));
  drive(cdn.world, s(20));
  expect(cdn.world.named('client').state).toEqual(['done', 'a', 'done', 'b', 'b']);
  // Everything is fetched again.
  expect(cdn.count('e1', 'fetches')).toBe(3);
});

test('a versioned resource is never stale, and each version is fetched once', () => {
  const cdn = cdnWorld({ edges: 2, origin: { versioned: true } });
  const look = at(0, 'ask', read('k'));
  const seen = played(cdn, [at(0, 'ask', write('k', 'a')), look, look, at(1, 'ask', write('k', 'b')), look, look]);
  expect(seen).toEqual(['done', 'a', 'a', 'done', 'b', 'b']);
  expect(cdn.count('e1', 'hits')).toBe(2);
});

describe('[A3e] with the defaults of CloudFront', () => {
  const edge = cdnProducts.cloudFront;
  const get = at(0, 'request', { method: 'GET', url: '/k' });
  const put = at(0, 'ask', write('k', 'v'));

  test('a response without caching headers is cached for a day', () => {
    const cdn = cdnWorld({ edge, headers: {} });
    played(cdn, [put, get, '86398s', get, '4s', get], hours(24));
    expect(cdn.count('e1', 'fetches')).toBe(1);
    drive(cdn.world, hours(25));
    expect(cdn.count('e1', 'fetches')).toBe(2);
  });

  test('an error is cached for ten seconds', () => {
    const everyThreeSeconds = Array.from({ length: 5 }, () => ({
      response_status: [503, ''] as const,
      pause_after: true,
    }));
    expect(playedCase(everyThreeSeconds, edge).seen.map(({ step }) => step)).toEqual([1, 5]);
  });

  test('a minimum TTL caches even no-store responses', () => {
    const cdn = cdnWorld({ edge: { ...edge, minTtl: '5s' }, headers: { 'cache-control': 'no-store' } });
    played(cdn, [put, get, '3s', get, '3s', get]);
    expect(cdn.count('e1', 'fetches')).toBe(2);
  });

  test('each read gives an unresponsive origin three attempts of ten seconds, and writes do not fail over', () => {
    const cdn = cdnWorld({ edge, secondOrigin: true, service: hours(1) });
    const lines = told(
      cdn,
      function* (ctx, log): Flow {
        for (const asked of [read('k'), read('l'), write('k', 'v')]) {
          let end = 'answered';
          try {
            yield* ctx.call(cdn.edges[0], 'ask', asked, { timeout: s(100) });
          } catch {
            end = 'failed';
          }
          log(`${end} at ${Math.round(ctx.clock.monotonic / s(1))} s`);
        }
      } as never,
      s(200),
    );
    expect(lines).toEqual(['answered at 30 s', 'answered at 60 s', 'failed at 70 s']);
  });
});
