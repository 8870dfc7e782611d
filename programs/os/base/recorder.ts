/**
 * Records the calls of client libraries as the history of a run, without changes to the program. See http-calls.ts,
 * redis-commands.ts and sql-queries.ts.
 */
import { checkOptions, ConfigError, type Invocation } from '../../../sim/index.ts';
import { Copier } from '../../../sim/base/values/copier.ts';
import { asHost } from './as-host.ts';

/** The outcome of an operation. `info` means that the request may or may not have taken effect. */
export type Ending = 'ok' | 'fail' | 'info';

export interface OpenOperation {
  /** Reports that the operation has been started, so that a report does not attribute the caller's next calls to it. */
  readonly detach?: (() => void) | undefined;
  end(ending: Ending, output?: unknown): void;
}

export interface Recorder {
  /**
   * Starts an operation. Returns undefined if shrinking has removed it from this run; its caller then never gets a
   * response.
   */
  begin(invocation: Invocation): OpenOperation | undefined;
}

/** Hooks that turn a program's outgoing calls into operations. */
export interface Recording {
  /** Instruments the program's `http` module before its first use. */
  http?(module: Record<string, unknown>, recorder: Recorder): void;
  /** Wraps the program's `fetch`. */
  fetch?(given: typeof fetch, recorder: Recorder): typeof fetch;
  /** Instruments the exports of a package file after it has been loaded. */
  module?(file: string, exports: unknown, recorder: Recorder): void;
}

/** Receives the outcome of a request. */
export interface Listener {
  answered(answer: unknown): void;
  failed(error: unknown): void;
}

/** Returns a promise that settles like `answer`, after notifying the listener. */
export async function followed<T>(listener: Listener, answer: T): Promise<Awaited<T>> {
  let settled: Awaited<T>;
  try {
    settled = await answer;
  } catch (error) {
    listener.failed(error);
    throw error;
  }
  listener.answered(settled);
  return settled;
}

/** Returns a promise that never settles, for an operation that shrinking has removed. */
export const silence = (): Promise<never> => new Promise(() => undefined);

const copyForHistory = <T>(value: T): T => asHost(() => new Copier().copy(value, 'recorded'));

/** Runs `work` and records it as an operation. */
async function recorded<T>(
  recorder: Recorder,
  invocation: Invocation,
  work: () => Promise<T> | T,
  ending: (error: unknown) => Ending,
): Promise<T> {
  const operation = recorder.begin(copyForHistory(invocation));
  if (operation === undefined) return silence();
  try {
    const started = work();
    operation.detach?.();
    const result = await started;
    operation.end('ok', copyForHistory(result) ?? null);
    return result;
  } catch (error) {
    operation.end(ending(error), (error as Error | undefined)?.message);
    throw error;
  }
}

interface OperationOptions {
  /** Whether an error means that the operation certainly had no effect. */
  readonly isDefiniteFailure?: (error: unknown) => boolean;
}

/** Implements `orrery.operation`. */
export function programOperation<T>(
  recorder: Recorder,
  invocation: Invocation,
  work: () => Promise<T> | T,
  options: OperationOptions = {},
): Promise<T> {
  checkOptions(options, { isDefiniteFailure: true }, 'orrery.operation');
  const { isDefiniteFailure = () => false } = options;
  if (typeof isDefiniteFailure !== 'function')
    throw new ConfigError('orrery.operation: isDefiniteFailure', isDefiniteFailure, 'a function that takes the error');
  return recorded(recorder, invocation, work, (error) => (isDefiniteFailure(error) === true ? 'fail' : 'info'));
}

/** Normalises a value of a service for checks. A numeric string becomes a number, because Redis returns counters as strings. */
export function plain(value: unknown): unknown {
  if (Buffer.isBuffer(value)) return plain(value.toString());
  if (typeof value === 'string' && value !== '' && String(Number(value)) === value) return Number(value);
  return value === undefined || value === null ? null : (JSON.parse(JSON.stringify(value)) as unknown);
}

/** Whether the request certainly did not reach the server, and so had no effect. */
export const neverArrived = (error: unknown): boolean =>
  ['ECONNREFUSED', 'ENOTFOUND'].includes(String((error as NodeJS.ErrnoException | undefined)?.code));
