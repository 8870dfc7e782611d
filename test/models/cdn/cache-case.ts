/** Runs HTTP caching test cases with a client, a cache, and an origin that responds as the case specifies. */
import { constant, defineActor, hours, ms, s, type NodeRef } from '../../../sim/index.ts';
import { cdnCache, lru } from '../../../models/index.ts';
import type { CdnCacheOptions, CdnCacheProtocol, HttpRequest, HttpResponse, KeyOrder } from '../../../models/index.ts';
import { httpDate } from '../../../models/cdn/http-date.ts';
import { World } from '../../../sim/world/world.ts';
import { drive, runner } from '../../support/bare-world.ts';

/** A header field. A numeric value is a date, in seconds from now. */
type Field = readonly [name: string, value: string | number, ...rest: unknown[]];

/** One request, the origin's response if the request reaches it, and the expected result. */
export interface Step {
  readonly request_method?: string;
  readonly request_headers?: readonly Field[];
  readonly query_arg?: string;
  readonly filename?: string;
  readonly response_body?: string | null;
  /** The origin's response time in seconds. */
  readonly response_pause?: number;
  /** `Location` and `Content-Location` are relative to the request's URL. */
  readonly magic_locations?: boolean;
  /** Dates in the request are relative to the previous response. */
  readonly magic_ims?: boolean;
  /** The fields whose dates use the obsolete format. */
  readonly rfc850date?: readonly string[];
  readonly response_status?: readonly [number, string];
  readonly response_headers?: readonly Field[];
  /** The origin closes the connection. */
  readonly disconnect?: boolean;
  /** Three seconds pass after the response. */
  readonly pause_after?: boolean;
  readonly expected_type?: 'cached' | 'not_cached' | 'etag_validated' | 'lm_validated';
  readonly expected_status?: number | null;
  readonly expected_method?: string;
  readonly expected_response_text?: string | null;
  readonly expected_request_headers?: readonly Field[];
  readonly expected_response_headers?: readonly (Field | string)[];
  readonly expected_response_headers_missing?: readonly (Field | string)[];
}

interface Seen {
  /** The step that the request belongs to. */
  readonly step: number;
  readonly method: string;
  /** When the origin responded. */
  readonly at: number;
  readonly headers: Readonly<Record<string, string>>;
}

const STEP = 'req-num';
const ANSWERED = 'client-request-count';
/** Cases start late enough for recent dates to be after 1970. */
const START = hours(12);

/**
 * Returns the requests that the origin saw and the responses that the client got. A response is undefined if the cache
 * failed.
 */
export function played(
  steps: readonly Step[],
  options: Partial<CdnCacheOptions<KeyOrder>> = {},
): { readonly seen: readonly Seen[]; readonly answers: readonly HttpResponse[] } {
  const world = new World({ seed: 'case' });
  world.links({ latency: constant(ms(1)) });
  const seen: Seen[] = [];
  const origin = defineActor<object, { request(request: HttpRequest): HttpResponse }>({
    role: 'origin',
    init: () => ({}),
    flows: {
      *request({ method, url, headers = {} }, ctx) {
        const number = Number(headers[STEP]);
        const step = steps[number - 1] as Step;
        seen.push({ step: number, method, headers, at: ctx.clock.wall + s(step.response_pause ?? 0) });
        if (step.disconnect === true) yield* ctx.sleep(s(1_000));
        if (step.response_pause !== undefined) yield* ctx.sleep(s(step.response_pause));
        const isConditional = (headers['if-none-match'] ?? headers['if-modified-since']) !== undefined;
        const isUnchanged = isConditional && step.expected_type?.endsWith('validated') === true;
        const now = ctx.clock.wall;
        const own = {
          ...fields(step.response_headers, step, now, url),
          [ANSWERED]: `${number}`,
        };
        const body = step.response_body ?? `body ${number}`;
        return { status: isUnchanged ? 304 : (step.response_status?.[0] ?? 200), headers: own, body };
      },
    },
  });
  const upstreams = [world.node('origin', { actor: origin })] as unknown as CdnCacheOptions<KeyOrder>['upstreams'];
  const cache = world.node('cache', {
    actor: cdnCache({ upstreams, capacity: 10, policy: lru(), timeout: s(8), ...options }),
  }) as NodeRef<CdnCacheProtocol>;
  const answers: HttpResponse[] = [];
  const client = runner(function* (ctx) {
    yield* ctx.sleep(START);
    for (const [i, step] of steps.entries()) {
      const { request_method: method = 'GET', query_arg: query = 'page', filename } = step;
      const url = filename === undefined ? `/case?${query}` : `/case/${filename}`;
      const now = step.magic_ims === true ? (seen.at(-1)?.at ?? 0) : ctx.clock.wall;
      const headers = { ...fields(step.request_headers, step, now, url), [STEP]: String(i + 1) };
      answers.push(yield* ctx.call(cache, 'request', { method, url, headers }, { timeout: s(40) }));
      if (step.pause_after === true) yield* ctx.sleep(s(3));
    }
  });
  world.node('client', { actor: client });
  drive(world, START + s(120));
  return { seen, answers };
}

/** Header fields by name; repeated fields are joined with commas. */
function fields(given: readonly Field[] = [], step: Step, now: number, url: string): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const [name, value] of given) {
    let text = typeof value === 'number' && DATES.test(name) ? httpDate(now + s(value)) : String(value);
    if (step.rfc850date?.includes(name.toLowerCase()) === true) text = obsoleteDate(text);
    if (step.magic_locations === true && /location$/i.test(name)) text = text === '' ? url : `/case/${text}`;
    headers[name] = headers[name] === undefined ? text : `${headers[name]}, ${text}`;
  }
  return headers;
}

const DATES = /^(?:date|expires|last-modified|if-(?:un)?modified-since)$/i;
const WEEKDAYS = ['Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday', 'Sunday'];

const obsoleteDate = (date: string): string =>
  date.replace(
    /^(\w+), (\d+) (\w+) \d\d/,
    (_, weekday: string, day: string, month: string) =>
      `${WEEKDAYS.find((name) => name.startsWith(weekday))}, ${day}-${month}-`,
  );

/** Returns a description of each failed expectation, or an empty list if the cache passes. */
export function broken(steps: readonly Step[], options: Partial<CdnCacheOptions<KeyOrder>> = {}): string[] {
  const { seen, answers } = played(steps, options);
  return steps.flatMap((step, i) => {
    const number = i + 1;
    const answer = answers[i] as HttpResponse;
    const asked = seen.find((one) => one.step === number);
    // The origin also gets a background request when the client is served a stale response.
    const isFresh =
      answer.headers[ANSWERED] === String(number) || (answer.headers[ANSWERED] === undefined && asked !== undefined);
    const madeAt = seen.find((one) => String(one.step) === answer.headers[ANSWERED])?.at ?? 0;
    const wrong: string[] = [];
    const expectThat = (isSo: boolean, what: string): void => void (isSo || wrong.push(`request ${number}: ${what}`));
    const { expected_type: type, expected_status: status } = step;
    if (type === 'cached') expectThat(!isFresh, 'not from the cache');
    if (type === 'not_cached') expectThat(isFresh, 'from the cache');
    if (type === 'etag_validated') expectThat(asked?.headers['if-none-match'] !== undefined, 'not validated by tag');
    if (type === 'lm_validated') expectThat(asked?.headers['if-modified-since'] !== undefined, 'not validated by date');
    if (typeof status === 'number') expectThat(answer.status === status, `status ${answer.status}`);
    if (status === null && step.disconnect === true)
      expectThat(answer.status >= 500, `status ${answer.status} although the origin hung up`);
    if (step.expected_method !== undefined) expectThat(asked?.method === step.expected_method, 'another method');
    if (typeof step.expected_response_text === 'string')
      expectThat(answer.body === step.expected_response_text, `the body is ${String(answer.body)}`);
    for (const [name, value] of step.expected_request_headers ?? [])
      expectThat(asked?.headers[name.toLowerCase()] === value, `asked without ${name}: ${value}`);
    for (const field of step.expected_response_headers ?? [])
      expectThat(hasField(answer, field, step, madeAt), `no field ${String(field)}`);
    for (const field of step.expected_response_headers_missing ?? [])
      expectThat(!hasField(answer, field, step, madeAt), `${String(field)} is there`);
    return wrong;
  });
}

function hasField({ headers }: HttpResponse, field: Field | string, step: Step, madeAt: number): boolean {
  if (typeof field === 'string') return headers[field.toLowerCase()] !== undefined;
  const [name, value, operand] = field;
  const got = headers[name.toLowerCase()];
  if (value === '>') return Number(got) > Number(operand);
  if (value === '=') return got !== undefined && got === headers[String(operand).toLowerCase()];
  return got === fields([field], step, madeAt, '/case?page')[name];
}
