/** Tests the rules for shared HTTP caches, case by case (RFC 9111, 5861, 9213). */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { s } from '../../../sim/index.ts';
import { directivesOf, targetedDirectives } from '../../../models/cdn/cache-control.ts';
import { httpDate, parseHttpDate } from '../../../models/cdn/http-date.ts';
import { broken, played, type Step } from './cache-case.ts';

const answer = (control: string, rest: Partial<Step> = {}): Step => ({
  response_headers: [['Cache-Control', control]],
  ...rest,
});
const later = { pause_after: true } as const;
const cached = { expected_type: 'cached' } as const;
const fetched = { expected_type: 'not_cached' } as const;

test.each<[string, Step[]]>([
  ['a fresh response is reused', [answer('max-age=60', later), cached]],
  ['a stale response is not reused', [answer('max-age=2', later), fetched]],
  [
    'Age from other caches counts',
    [
      answer('max-age=60', {
        response_headers: [
          ['cache-control', 'max-age=60'],
          ['age', '59'],
        ],
        ...later,
      }),
      fetched,
    ],
  ],
  ['s-maxage overrides max-age', [answer('max-age=60, s-maxage=1', later), fetched]],
  [
    'CDN-Cache-Control overrides Cache-Control',
    [
      {
        response_headers: [
          ['Cache-Control', 'no-store'],
          ['CDN-Cache-Control', 'max-age=60'],
        ],
        ...later,
      },
      cached,
    ],
  ],
  [
    'a malformed CDN-Cache-Control is ignored',
    [
      {
        response_headers: [
          ['Cache-Control', 'max-age=60'],
          ['CDN-Cache-Control', 'max-age=1, &'],
        ],
        ...later,
      },
      cached,
    ],
  ],
  ['a non-numeric lifetime means stale', [answer('max-age=soon'), fetched]],
  ['a directive inside quotes is ignored', [answer('note="max-age=60", max-age=1', later), fetched]],
  ['private responses are not shared', [answer('private, max-age=60'), fetched]],
  [
    'responses to requests with Authorization are not shared',
    [answer('max-age=60', { request_headers: [['Authorization', 'ann']] }), fetched],
  ],
  ['unless they say so', [answer('public, max-age=60', { request_headers: [['Authorization', 'ann']] }), cached]],
  ['must-understand overrides no-store for a known status', [answer('no-store, must-understand, max-age=60'), cached]],
  [
    'must-understand prevents storing an unknown status',
    [answer('must-understand, max-age=60', { response_status: [299, ''] }), fetched],
  ],
  [
    'heuristic freshness is a tenth of the time since Last-Modified',
    [
      {
        response_headers: [
          ['Last-Modified', -100],
          ['Date', 0],
        ],
        ...later,
      },
      cached,
    ],
  ],
  [
    'an unknown status is not cached heuristically',
    [
      {
        response_status: [299, ''],
        response_headers: [
          ['Last-Modified', -100],
          ['Date', 0],
        ],
      },
      fetched,
    ],
  ],
  [
    'Expires is parsed in its obsolete formats',
    [
      {
        response_headers: [
          ['Expires', 'Friday, 02-Jan-70 00:00:00 GMT'],
          ['Date', 0],
        ],
        ...later,
      },
      cached,
    ],
  ],
  [
    'an invalid Expires means expired',
    [
      {
        response_headers: [
          ['Expires', '0'],
          ['Date', 0],
        ],
      },
      fetched,
    ],
  ],
  [
    'Vary: * matches no request',
    [
      {
        response_headers: [
          ['Cache-Control', 'max-age=60'],
          ['Vary', '*'],
        ],
      },
      fetched,
    ],
  ],
  [
    'an unsafe request invalidates the URLs that its response names',
    [
      answer('max-age=60'),
      { request_method: 'PUT', query_arg: 'other', response_headers: [['Location', '/case?page']] },
      fetched,
    ],
  ],
  [
    'a stale response is revalidated by its date',
    [
      {
        response_headers: [
          ['Cache-Control', 'max-age=1'],
          ['Last-Modified', -100],
        ],
        ...later,
      },
      { expected_type: 'lm_validated', expected_status: 200 },
    ],
  ],
  ['HEAD is served from a stored GET response', [answer('max-age=60'), { request_method: 'HEAD', ...cached }]],
])('%s', (_name, steps) => {
  expect(broken(steps)).toEqual([]);
});

test('after a 304 the stored body is served with the new fields, and is fresh again', () => {
  const old = answer('max-age=2', {
    response_headers: [
      ['Cache-Control', 'max-age=2'],
      ['ETag', '"a"'],
      ['X-Who', 'ann'],
    ],
    ...later,
  });
  const unchanged = {
    expected_type: 'etag_validated',
    response_headers: [
      ['Cache-Control', 'max-age=60'],
      ['X-Who', 'bob'],
    ],
  } as const;
  const { answers } = played([old, { ...unchanged, ...later }, {}]);
  expect(answers[2]).toMatchObject({ status: 200, body: 'body 1', headers: { 'x-who': 'bob', etag: '"a"' } });
});

test('hop-by-hop fields are neither stored nor forwarded', () => {
  const fields = [
    ['Connection', 'X-Hop'],
    ['X-Hop', '1'],
    ['Keep-Alive', '5'],
    ['X-Kept', '1'],
  ] as const;
  const [first] = played([{ response_headers: fields }]).answers;
  expect(first?.headers).toEqual({ 'x-kept': '1', 'client-request-count': '1' });
});

describe('dates', () => {
  test('are formatted as HTTP requires', () => {
    expect([0, s(784_111_777), s(951_782_400)].map(httpDate)).toEqual([
      'Thu, 01 Jan 1970 00:00:00 GMT',
      'Sun, 06 Nov 1994 08:49:37 GMT',
      'Tue, 29 Feb 2000 00:00:00 GMT',
    ]);
  });

  test('match the calendar and survive a round trip', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: -62_000_000_000, max: 250_000_000_000 }), (seconds) => {
        const text = httpDate(s(seconds));
        expect(text).toBe(new Date(seconds * 1_000).toUTCString());
        expect(parseHttpDate(text)).toBe(s(seconds));
      }),
    );
  });

  test.each(['Sunday, 06-Nov-94 08:49:37 GMT', 'Sun Nov  6 08:49:37 1994'])('%s is a valid date', (text) => {
    expect(parseHttpDate(text)).toBe(s(784_111_777));
  });

  test.each(['', '0', 'Sun, 06 Nov 1994', 'Sun, 32 Nov 1994 08:49:37 GMT', 'Sun, 06 Nov 1994 25:49:37 GMT'])(
    '“%s” is not a valid date',
    (text) => {
      expect(parseHttpDate(text)).toBeUndefined();
    },
  );
});

test('the first of two repeated directives wins, but the last in a structured field', () => {
  expect(directivesOf('Max-Age=1, max-age=2, private="a, b", x').get('max-age')).toBe('1');
  expect([...directivesOf('private="a, b", x')]).toEqual([
    ['private', 'a, b'],
    ['x', true],
  ]);
  expect([...(targetedDirectives('max-age=1;a=b, max-age=2, no-store=?0, x') ?? [])]).toEqual([
    ['max-age', '2'],
    ['x', true],
  ]);
  expect(targetedDirectives('Max-Age=1')).toBeUndefined();
});

test('ignoreDirectives must be a list', () => {
  expect(() => played([], { ignoreDirectives: 'no-store' as never })).toThrow(
    /ignoreDirectives: got "no-store", expected a list/,
  );
});
