/** Tests range requests (RFC 9110 and 9111) at the origin and through a cache. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { type Flow } from '../../../sim/index.ts';
import type { HttpResponse } from '../../../models/index.ts';
import { missingIn, partOf, rangeIn, mergePieces, wholeOf } from '../../../models/cdn/byte-ranges.ts';
import { cdnWorld, told, type CdnWorld, type Edge } from './cdn-world.ts';

describe('a range of a body of 10,000 bytes', () => {
  test.each([
    ['bytes=0-499', [0, 499]],
    ['bytes=500-999', [500, 999]],
    ['bytes=-500', [9_500, 9_999]],
    ['bytes=9500-', [9_500, 9_999]],
    ['bytes=9999-12000', [9_999, 9_999]],
    ['Bytes=0-0', [0, 0]],
    ['bytes=-20000', [0, 9_999]],
    ['bytes=10000-', 'none'],
    ['bytes=-0', 'none'],
    // An unsupported range is ignored.
    ['bytes=5-4', undefined],
    ['bytes=0-1,5-9', undefined],
    ['lines=0-4', undefined],
    ['bytes=a-b', undefined],
    ['', undefined],
  ])('%s', (value, range) => {
    const found = rangeIn(value, 10_000);
    expect(typeof found === 'object' ? [found.first, found.last] : found).toEqual(range);
  });
});

test('If-Range matches by a strong ETag or a strong modification date', () => {
  const headers = {
    etag: '"a"',
    'last-modified': 'Sun, 06 Nov 1994 08:49:37 GMT',
    date: 'Sun, 06 Nov 1994 08:49:38 GMT',
  };
  const same = (condition: string, own = headers): boolean =>
    partOf({ status: 200, headers: own, body: 'ab' }, { range: 'bytes=1-', 'if-range': condition }).status === 206;
  expect([same('"a"'), same('"b"'), same('W/"a"'), same('W/"a"', { ...headers, etag: 'W/"a"' })]).toEqual([
    true,
    false,
    false,
    false,
  ]);
  expect(same(headers['last-modified'])).toBe(true);
  expect(same(headers['last-modified'], { ...headers, date: headers['last-modified'] })).toBe(false);
  expect(same('Sun, 06 Nov 1994 08:49:38 GMT')).toBe(false);
});

const TEXT = 'abcdefghijklmnopqrstuvwxyz';

test('parts merge into the whole body when none is missing, in any order', async () => {
  const range = fc.tuple(fc.nat(25), fc.nat(25)).map(([a, b]) => [Math.min(a, b), Math.max(a, b)] as const);
  await fc.assert(
    fc.property(fc.array(range, { minLength: 1, maxLength: 12 }), (ranges) => {
      const known = new Set(ranges.flatMap(([a, b]) => Array.from({ length: b - a + 1 }, (_, i) => a + i)));
      const all = ranges
        .map(([first, last]) => ({ length: 26, pieces: [{ first, text: TEXT.slice(first, last + 1) }] }))
        .reduce(mergePieces);
      for (const { first, text } of all.pieces) expect(text).toBe(TEXT.slice(first, first + text.length));
      expect(all.pieces.reduce((sum, { text }) => sum + text.length, 0)).toBe(known.size);
      expect(wholeOf(all)).toBe(known.size === 26 ? TEXT : undefined);
      const gap = missingIn(all);
      if (gap !== undefined) expect(gap.last - gap.first + 1).toBe(26 - known.size);
    }),
  );
});

type Wish = Readonly<Record<string, string>>;

/**
 * Writes a body and returns an edge's responses to a sequence of requests. `write:…` writes another body, bypassing the
 * edge.
 */
function answers(cdn: CdnWorld, wishes: readonly (Wish | string)[]): HttpResponse[] {
  const seen: HttpResponse[] = [];
  const [edge, other] = cdn.edges as readonly [Edge, Edge];
  told(cdn, function* (ctx): Flow {
    yield* ctx.call(other, 'ask', { op: 'write', key: 'k', value: TEXT, operation: 'first' });
    for (const wish of wishes) {
      if (typeof wish === 'string' && wish.startsWith('write:'))
        yield* ctx.call(other, 'ask', { op: 'write', key: 'k', value: wish.slice(6), operation: wish });
      else if (typeof wish === 'string') yield* ctx.sleep(wish);
      else seen.push(yield* ctx.call(edge, 'request', { method: 'GET', url: '/k', headers: wish }));
    }
  } as never);
  return seen;
}

const shown = ({ status, headers, body }: HttpResponse): string =>
  [status, headers['content-range'], body].filter((one) => one !== undefined).join(' ');

describe.each(['whole', 'pieces'] as const)('an edge that fetches the %s', (ranges) => {
  const edge = { ranges } as const;
  const world = (control = 'max-age=60'): CdnWorld =>
    cdnWorld({ edges: 2, edge, headers: { 'cache-control': control } });

  test('returns the requested range, from the origin and from the cache', () => {
    const part = { Range: 'bytes=0-2' };
    const cdn = world();
    const seen = answers(cdn, [part, part, { range: 'bytes=-1' }, { range: 'bytes=26-' }, {}, part]);
    expect(seen.map(shown)).toEqual([
      '206 bytes 0-2/26 abc',
      '206 bytes 0-2/26 abc',
      '206 bytes 25-25/26 z',
      '416 bytes */26',
      `200 ${TEXT}`,
      '206 bytes 0-2/26 abc',
    ]);
  });

  test('returns the whole body to a client that has parts of another version', () => {
    const [first] = answers(world(), [{ range: 'bytes=0-2' }]);
    const etag = first?.headers['etag'] as string;
    const rest = { range: 'bytes=3-', 'if-range': etag };
    expect(answers(world('max-age=1'), [rest, 'write:ABCDEF', '3s', rest]).map(shown)).toEqual([
      '206 bytes 3-25/26 defghijklmnopqrstuvwxyz',
      '200 ABCDEF',
    ]);
  });

  test('never mixes two versions, for any sequence of requests', async () => {
    const wish = fc.oneof(
      fc.tuple(fc.nat(11), fc.nat(11)).map(([a, b]) => ({ range: `bytes=${Math.min(a, b)}-${Math.max(a, b)}` })),
      fc.constant<Wish>({}),
      fc.constant('1500ms'),
      fc.constantFrom(...'123456789').map((digit) => `write:${digit.repeat(12)}`),
    );
    await fc.assert(
      fc.property(fc.array(wish, { minLength: 2, maxLength: 14 }), (wishes) => {
        const seen = answers(world('max-age=1'), ['write:000000000000', ...wishes]);
        for (const { status, headers, body } of seen) {
          const text = String(body);
          expect(new Set(text).size).toBe(1);
          const [, first, last] = /(\d+)-(\d+)/.exec(headers['content-range'] ?? '0-11') as readonly string[];
          expect(text).toHaveLength(Number(last) - Number(first) + 1);
          expect(status).toBe(headers['content-range'] === undefined ? 200 : 206);
        }
        expect(seen).toHaveLength(wishes.filter((one) => typeof one !== 'string').length);
      }),
      { numRuns: 40 },
    );
  });
});

test('two parts and the gap between them form the whole body, which is then served from the cache', () => {
  const cdn = cdnWorld({ edges: 2, edge: { ranges: 'pieces' } });
  const seen = answers(cdn, [{ range: 'bytes=0-9' }, { range: 'bytes=20-25' }, {}, {}, { range: 'bytes=9-20' }]);
  expect(seen.slice(2).map(shown)).toEqual([`200 ${TEXT}`, `200 ${TEXT}`, '206 bytes 9-20/26 jklmnopqrstu']);
  expect([cdn.count('e1', 'fetches'), cdn.count('e1', 'hits')]).toEqual([3, 2]);
});

test('stale parts are served again after revalidation', () => {
  const cdn = cdnWorld({ edges: 2, edge: { ranges: 'pieces' }, headers: { 'cache-control': 'max-age=1' } });
  const part = { range: 'bytes=3-5' };
  expect(answers(cdn, [part, '3s', part]).map(shown)).toEqual(['206 bytes 3-5/26 def', '206 bytes 3-5/26 def']);
  expect(cdn.count('e1', 'revalidated')).toBe(1);
});
