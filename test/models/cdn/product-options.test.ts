/** The options by which cache products differ, each compared with the default. */
import { describe, expect, test } from '@jest/globals';
import { cdnProducts, type CdnProduct } from '../../../models/index.ts';
import { played, type Step } from './cache-case.ts';

type Fields = Readonly<Record<string, string | number>>;

/** A response with these fields, followed by a pause of three seconds. */
const response = (fields: Fields, rest: Partial<Step> = {}): Step => ({
  response_headers: Object.entries(fields),
  pause_after: true,
  ...rest,
});
const request = (fields: Fields): Step => ({ request_headers: Object.entries(fields) });

const FRESH = { 'cache-control': 'max-age=100' };
const BRIEF = { 'cache-control': 'max-age=1' };

const reachesOrigin = (steps: readonly Step[], options: CdnProduct = {}): boolean =>
  played(steps, options).seen.some(({ step }) => step === steps.length);

describe('without Date, the time of receipt is used', () => {
  test('for Expires', () => {
    expect([2, 9].map((expires) => reachesOrigin([response({ expires }), {}]))).toEqual([true, false]);
    expect(reachesOrigin([response({ expires: 2, date: 'yesterday' }), {}])).toBe(true);
  });

  test('for heuristic freshness', () => {
    expect(reachesOrigin([response({ 'last-modified': -500 }), {}])).toBe(false);
  });

  test('after a 304, instead of the stored Date', () => {
    const validated = response({ expires: 2 }, { expected_type: 'etag_validated' });
    expect(reachesOrigin([response({ date: 0, expires: 1, etag: '"a"' }), validated, {}])).toBe(true);
  });
});

test.each<[CdnProduct, Step[]]>([
  [{ statuses: [200] }, [response(FRESH, { response_status: [404, ''] }), {}]],
  [{ heuristic: false }, [response({ 'last-modified': -500 }), {}]],
  [{ heuristic: { statuses: [410] } }, [response({ 'last-modified': -500 }), {}]],
  [{ heuristic: { fraction: 0.001 } }, [response({ 'last-modified': -500 }), {}]],
  [{ apparentAge: true }, [response({ ...FRESH, date: -200 }), {}]],
  [{ expiresFrom: 'clock' }, [response({ date: -200, expires: -100 }), {}]],
  [{ setCookie: 'uncacheable' }, [response({ ...FRESH, 'set-cookie': 'id=1' }), {}]],
  [{ responsePragma: true }, [response({ ...FRESH, pragma: 'no-cache' }), {}]],
  [{ bypassHeaders: ['Cookie'] }, [response(FRESH), request({ cookie: 'id=1' })]],
  [{ requestDirectives: ['no-cache'] }, [response(FRESH), request({ 'cache-control': 'no-cache' })]],
  [{ requestDirectives: ['pragma'] }, [response(FRESH), request({ pragma: 'no-cache' })]],
  [{ requestDirectives: ['max-age'] }, [response(FRESH), request({ 'cache-control': 'max-age=2' })]],
  [{ requestDirectives: ['min-fresh'] }, [response(FRESH), request({ 'cache-control': 'min-fresh=99' })]],
])('%j turns a hit into a miss', (options, steps) => {
  expect([reachesOrigin(steps), reachesOrigin(steps, options)]).toEqual([false, true]);
});

test.each<[CdnProduct, Step[]]>([
  [{ heuristic: { minTtl: '10s' } }, [response({ 'last-modified': -5 }), {}]],
  [{ storesDespite: ['authorization'] }, [response(FRESH, request({ authorization: 'secret' })), {}]],
  [{ storesDespite: ['vary-star'] }, [response({ ...FRESH, vary: '*' }), {}]],
  [{ requestDirectives: ['max-stale'] }, [response(BRIEF), request({ 'cache-control': 'max-stale' })]],
  [{ requestDirectives: ['only-if-cached'] }, [request({ 'cache-control': 'only-if-cached' })]],
  [
    { invalidatesLocations: false },
    [response(FRESH), response({ location: '/case?page' }, { request_method: 'POST', filename: 'form' }), {}],
  ],
])('%j saves a request to the origin', (options, steps) => {
  expect([reachesOrigin(steps), reachesOrigin(steps, options)]).toEqual([true, false]);
});

test('max-stale does not override must-revalidate', () => {
  const steps = [
    response({ 'cache-control': 'max-age=1, must-revalidate' }),
    request({ 'cache-control': 'max-stale' }),
  ];
  expect(reachesOrigin(steps, { requestDirectives: ['max-stale'] })).toBe(true);
});

test('a stripped cookie reaches only the client that caused the fetch', () => {
  const { answers } = played([response({ ...FRESH, 'set-cookie': 'id=1' }), {}], { setCookie: 'strip' });
  expect(answers.map(({ headers, body }) => [headers['set-cookie'], body])).toEqual([
    ['id=1', 'body 1'],
    [undefined, 'body 1'],
  ]);
});

test('nginx renews freshness after a 304, but keeps the stored fields', () => {
  const steps = [
    response({ ...BRIEF, etag: '"a"', note: 'old' }),
    response({ ...FRESH, note: 'new' }, { expected_type: 'etag_validated' }),
    {},
  ];
  const { answers, seen } = played(steps, cdnProducts.nginx);
  expect([seen.length, answers[2]?.headers['note']]).toEqual([2, 'old']);
});

test('Apache serves a stale response after a 503, but not if the origin is unreachable', () => {
  const status = (failure: Step): number | undefined =>
    played([response(BRIEF), failure], cdnProducts.apache).answers[1]?.status;
  expect([status({ response_status: [503, ''] }), status({ disconnect: true })]).toEqual([200, 504]);
});

test('a partial response that was not requested is passed on, not fetched again', () => {
  const step = response(
    { 'content-range': 'bytes 0-1/9' },
    { ...request({ range: 'bytes=0-1' }), response_status: [206, ''] },
  );
  expect(played([step]).seen).toHaveLength(1);
});

test.each([{ statuses: 200 }, { heuristic: { share: 1 } }, { setCookie: 'drop' }, { requestDirectives: ['maxage'] }])(
  '%j is rejected',
  (options) => expect(() => played([], options as never)).toThrow(`cdnCache.${Object.keys(options)[0]}`),
);
