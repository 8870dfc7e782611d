/**
 * Reports the requests that a service handles. Every run counts them and measures their latency. Only a recorded run
 * decodes them all. Nothing here reaches the digest.
 */
import { truncate } from '../../sim/base/text.ts';
import {
  SERVICE_NAME,
  type Context,
  type RecordedRequest,
  type RequestLog,
  type RequestWait,
} from '../../sim/internal.ts';
import type { ProgramState } from '../os/machine/state.ts';
import type { ErrorWatch } from './error-watch.ts';
import type { Description, ServiceRequest } from './host.ts';

type Ctx = Context<ProgramState>;
type Recording = NonNullable<Ctx['recording']>;
type Draft<T> = { -readonly [K in keyof T]: T[K] };

const MAX_TEXT = 1_000;
const MAX_RESULT = 500;
const MAX_REASON = 200;
const MAX_WAITS = 8;
const MAX_HOLDERS = 8;
const MAX_REQUESTS = 50_000;
const MAX_CHARACTERS = 8_000_000;

/** Returns the fields of an actor that make reports show its node as a machine of a service. */
export const serviceIdentity = (product: string, service: string) => ({
  role: product,
  [SERVICE_NAME]: service,
  phase: ({ exitCode, signal }: ProgramState): string =>
    exitCode === null && signal === undefined ? product : 'ended',
});

export function reportRequest(ctx: Ctx, session: string, text: Description): ServiceRequest {
  const { recording } = ctx;
  return new MeasuredRequest(ctx, recording && new LoggedRequest(ctx, recording, session, text));
}

/** Passes a request's response to `watch` as well. */
export function watchedRequest(request: ServiceRequest, text: Description, watch: ErrorWatch): ServiceRequest {
  if (watch.hasSucceeded) return request;
  return {
    waits: (reason, holders) => request.waits(reason, holders),
    resumes: () => request.resumes(),
    ends(result, isError = false, rare) {
      watch.answered(decoded(text, MAX_TEXT), decoded(result, MAX_RESULT), isError);
      request.ends(result, isError, rare);
    },
  };
}

class MeasuredRequest implements ServiceRequest {
  readonly #ctx: Ctx;
  readonly #logged: LoggedRequest | undefined;
  /** Waits that are not for a lock, such as a long poll, move the start forward: they are not latency. */
  #start: number;
  #waitingSince: number | undefined;
  #isLock = false;
  #hasEnded = false;

  constructor(ctx: Ctx, logged: LoggedRequest | undefined) {
    this.#ctx = ctx;
    this.#logged = logged;
    this.#start = ctx.trueTime;
    ctx.count('service.requests');
  }

  waits(reason: string, holders?: readonly string[]): void {
    if (this.#hasEnded) return;
    this.resumes();
    this.#waitingSince = this.#ctx.trueTime;
    // Only a lock has a list of holders, which is empty if they are unknown.
    this.#isLock = holders !== undefined;
    if (this.#isLock) this.#ctx.count('lock.waits');
    this.#logged?.waits(reason, holders ?? [], this.#isLock);
  }

  resumes(): void {
    if (this.#waitingSince === undefined) return;
    const waited = this.#ctx.trueTime - this.#waitingSince;
    this.#waitingSince = undefined;
    if (this.#isLock) this.#ctx.observe('lock.wait', waited);
    else this.#start += waited;
    this.#logged?.resumes();
  }

  ends(result: Description, isError = false, rare?: string): void {
    if (this.#hasEnded) return;
    this.resumes();
    this.#hasEnded = true;
    // An error response, such as a unique violation, comes from a healthy server, so it is not counted as `failed`.
    this.#ctx.count('served');
    if (isError) this.#ctx.count('service.errors');
    this.#ctx.observe('service.latency', this.#ctx.trueTime - this.#start);
    this.#logged?.ends(result, isError, rare);
  }
}

/** Writes one request to the log and the trace of a recorded run. */
class LoggedRequest {
  readonly #ctx: Ctx;
  readonly #recording: Recording;
  readonly #entry: Draft<RecordedRequest>;
  #wait: Draft<RequestWait> | undefined;

  constructor(ctx: Ctx, recording: Recording, session: string, describe: Description) {
    this.#ctx = ctx;
    this.#recording = recording;
    const { log, note, isStreamed } = recording;
    const text = decoded(describe, MAX_TEXT);
    const row = note(`${session} ${isStreamed ? decoded(describe, Infinity) : text}`, 'request');
    this.#entry = { at: ctx.trueTime, node: ctx.self.id, session, text, row };
    log.requests.push(this.#entry);
    log.characters += text.length;
    if (log.requests.length > MAX_REQUESTS || log.characters > MAX_CHARACTERS) evict(log);
  }

  waits(why: string, sessions: readonly string[], isLock: boolean): void {
    const { note } = this.#recording;
    const reason = truncated(why, MAX_REASON);
    const holders = sessions.slice(0, MAX_HOLDERS);
    const isHeld = holders.length > 0;
    this.#wait = { at: this.#ctx.trueTime, reason, ...(isLock && { isLock }), ...(isHeld && { holders }) };
    this.#entry.waits = [...(this.#entry.waits ?? []).slice(0, MAX_WAITS - 1), this.#wait];
    note(`${this.#entry.session} waits for ${reason}${isHeld ? ` held by ${holders.join(', ')}` : ''}`, 'wait');
  }

  resumes(): void {
    if (this.#wait !== undefined) this.#wait.until = this.#ctx.trueTime;
  }

  ends(describe: Description, isError: boolean, rare: string | undefined): void {
    const { log, note, isStreamed } = this.#recording;
    const result = decoded(describe, MAX_RESULT);
    Object.assign(this.#entry, { endedAt: this.#ctx.trueTime, result }, isError && { isError }, rare && { rare });
    log.characters += result.length;
    note(`${this.#entry.session} → ${isStreamed ? decoded(describe, Infinity) : result}`, 'response');
  }
}

/** A formatter that throws must not make a recorded run differ from an unrecorded one. */
function decoded(describe: Description, max: number): string {
  try {
    return truncated(describe(max === Infinity), max);
  } catch (error) {
    return truncated(`(not decoded: ${String(error)})`, max);
  }
}

/** Copies the characters, because a slice would keep the whole string in memory. */
const truncated = (text: string, max: number): string => truncate(text, max).replace(/[\ud800-\udbff]…$/, '…');

const isOrdinary = ({ endedAt, isError, waits }: RecordedRequest): boolean =>
  endedAt !== undefined && isError === undefined && waits?.some(({ isLock }) => isLock) !== true;

const sizeOf = ({ text, result = '' }: RecordedRequest): number => text.length + result.length;

/** Drops the oldest requests until a fifth of the log is free. Errors, lock waits and open requests go last. */
function evict(log: RequestLog): void {
  let count = log.requests.length;
  log.characters = log.requests.reduce((sum, request) => sum + sizeOf(request), 0);
  for (const isOptionalCall of [isOrdinary, () => true]) {
    log.requests = log.requests.filter((request) => {
      const isFull = count > 0.8 * MAX_REQUESTS || log.characters > 0.8 * MAX_CHARACTERS;
      if (!isFull || !isOptionalCall(request)) return true;
      count--;
      log.omitted++;
      log.characters -= sizeOf(request);
      return false;
    });
  }
}
