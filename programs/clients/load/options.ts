/** The options that the HTTP and the gRPC load generator share, and the interface between a protocol and the generator. */
import { closedLoop, openLoop, type OpenLoopOptions, type Workload } from '../../../models/client/workload.ts';
import { checkOptions, ConfigError, parsePeriod, type Context, type World } from '../../../sim/internal.ts';
import type { Distribution, Duration, Invocation, Micros, NodeOptions, OptionFields } from '../../../sim/index.ts';
import type { Ending } from '../../os/base/recorder.ts';
import type { ProgramProtocol, ProgramState } from '../../os/machine/state.ts';
import type { Thread } from '../../node/runtime/thread.ts';

/** The TLS settings of a load generator. Certificates and keys are PEM text. */
export interface LoadTlsOptions {
  /**
   * The certificate authorities to trust.
   * @defaultValue The test certificate authority and Node's bundled ones.
   */
  readonly ca?: string | readonly string[];
  /** The client's certificate, for mutual TLS. */
  readonly cert?: string;
  /** The private key of `cert`. */
  readonly key?: string;
  /**
   * The name that the server's certificate must have.
   * @defaultValue The host name of the target.
   */
  readonly servername?: string;
  /**
   * Whether to reject a server whose certificate cannot be verified.
   * @defaultValue `true`
   */
  readonly rejectUnauthorized?: boolean;
}

const TLS: OptionFields<LoadTlsOptions> = {
  ca: true,
  cert: true,
  key: true,
  servername: true,
  rejectUnauthorized: true,
};

export const checkTls = (given: LoadTlsOptions, where: string): LoadTlsOptions => checkOptions(given, TLS, where);

/** The schedule of a load generator. Specify exactly one of `rate`, `users` and `workload`. */
export interface LoadOptions {
  /**
   * The rate of an open loop, whose Poisson arrivals do not wait for responses: a number per second, a string such as
   * `'100/s'` or `'30/min'`, or a shape such as `ramp(…)`. Latency counts from the intended start of a request.
   */
  readonly rate?: OpenLoopOptions['rate'] | `${number}/${'s' | 'min' | 'h'}`;
  /**
   * With `rate`, the maximum number of requests in progress. Further requests queue, which adds to their latency.
   * @defaultValue No limit.
   */
  readonly concurrency?: number;
  /** The number of users of a closed loop. Each waits for its response before it sends the next request. */
  readonly users?: number;
  /**
   * With `users`, the time between a response and the user's next request.
   * @defaultValue `0`
   */
  readonly think?: Distribution;
  /**
   * The time at which the load starts. The default leaves the programs their first second to start up.
   * @defaultValue `'1s'`
   */
  readonly from?: Duration;
  /**
   * The time from which no request starts.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
  /**
   * The total number of requests.
   * @defaultValue No limit.
   */
  readonly operations?: number;
  /** Any workload of `orrery/models`, such as `openLoop({ arrivals: bursts(…) })`. It replaces all options above. */
  readonly workload?: Workload;
  /**
   * The time after which a request is abandoned. Its outcome is then unknown.
   * @defaultValue `'1s'`, or `'5s'` for sessions.
   */
  readonly timeout?: Duration;
  /** The clock, zone and other settings of the generator's machine. */
  readonly node?: Omit<NodeOptions<ProgramState, ProgramProtocol>, 'actor'>;
}

export const LOAD_OPTIONS: OptionFields<LoadOptions> = {
  rate: true,
  concurrency: true,
  users: true,
  think: true,
  from: true,
  until: true,
  operations: true,
  workload: true,
  timeout: true,
  node: true,
};

/** One request that is ready to be sent. */
export interface Call {
  readonly invocation: Invocation;
  /** Sends the request and returns a function that abandons it. Only the first call of `done` counts. */
  send(done: (ending: Ending, output?: unknown) => void, operation: number): () => void;
}

/** Returns request number `n`. The numbers from `random` depend only on the seed and `n`. */
export type CallSource = (n: number, random: () => number) => Call;

export interface LoadSchedule {
  readonly workload: Workload;
  readonly timeout: Micros;
  readonly node?: LoadOptions['node'];
}

/** Sends requests that depend on earlier responses, on a schedule of its own. */
export interface LoadDriver {
  /** The properties through which the generator's actor reports its summary and its problems. */
  readonly reports: object;
  start(thread: Thread, ctx: Context<unknown>): void;
}

/** A load generator for `machines()`. Create it with `httpLoad` or `grpcLoad`. */
export interface LoadGenerator extends LoadSchedule {
  /** Reads the files that it needs, relative to `folder`, and returns a function that sets up a process, or a driver. */
  readonly prepare: (
    folder: string,
  ) => ((thread: Thread) => CallSource) | { readonly driver: (world: World, machine: string) => LoadDriver };
}

export function generatorFrom(given: LoadOptions, where: string, prepare: LoadGenerator['prepare']): LoadGenerator {
  return { ...scheduleOf(given, where), prepare };
}

export function scheduleOf(given: LoadOptions, where: string): LoadSchedule {
  const timeout = parsePeriod(given.timeout ?? '1s', `${where}.timeout`);
  return { workload: workloadOf(given, where), timeout, node: given.node };
}

const COMPANIONS = {
  rate: ['concurrency', 'from', 'until', 'operations'],
  users: ['think', 'from', 'until', 'operations'],
  workload: [],
} as const;

function workloadOf(given: LoadOptions, where: string): Workload {
  const kinds = (['rate', 'users', 'workload'] as const).filter((name) => given[name] !== undefined);
  const [kind] = kinds;
  if (kind === undefined || kinds.length > 1)
    throw new ConfigError(where, kinds, 'exactly one of rate (an open loop), users (a closed loop) and workload');
  const names = (['concurrency', 'think', 'from', 'until', 'operations'] as const).filter(
    (one) => given[one] !== undefined,
  );
  const stray = names.find((name) => !(COMPANIONS[kind] as readonly string[]).includes(name));
  if (stray !== undefined) throw new ConfigError(`${where}.${stray}`, given[stray], `no value together with ${kind}`);
  if (kind === 'workload') {
    if (typeof given.workload?.arrivals === 'object') return given.workload;
    throw new ConfigError(`${where}.workload`, given.workload, 'openLoop(…) or closedLoop(…)');
  }
  const rest = { from: '1s' as const, ...Object.fromEntries(names.map((name) => [name, given[name]])) };
  try {
    if (kind === 'users') return closedLoop({ ...rest, users: given.users as number, stagger: true });
    return openLoop({ ...rest, rate: perSecond(given.rate) });
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new ConfigError(error.field.replace('workload', where), error.value, error.expected);
  }
}

const SECONDS: Readonly<Record<string, number>> = { s: 1, min: 60, h: 3_600 };

function perSecond(rate: LoadOptions['rate']): NonNullable<OpenLoopOptions['rate']> {
  if (typeof rate !== 'string') return rate as NonNullable<OpenLoopOptions['rate']>;
  const [, amount, unit] = /^(\d+(?:\.\d+)?) ?\/ ?(s|min|h)$/.exec(rate) ?? [];
  if (unit === undefined) throw new ConfigError('workload.rate', rate, "a rate such as 100, '100/s' or '30/min'");
  return Number(amount) / (SECONDS[unit] as number);
}

/** A mix of requests: a list to sample from by `weight`, or a function of the request's number, which counts from 0. */
export type LoadRequests<R> =
  | readonly (R & {
      /**
       * The relative frequency of this request in the list.
       * @defaultValue `1`
       */
      readonly weight?: number;
    })[]
  | ((n: number, random: () => number) => R);

/** Returns a function that selects each request. `complete` validates one, which for a list happens at once. */
export function mixOf<R extends object, T>(
  requests: LoadRequests<R>,
  where: string,
  complete: (request: R, where: string) => T,
): (n: number, random: () => number) => T {
  if (typeof requests === 'function') return (n, random) => complete(requests(n, random), `${where}(${n})`);
  if (!Array.isArray(requests as unknown) || requests.length === 0)
    throw new ConfigError(where, requests, 'a list of at least one request, or a function that returns one');
  let total = 0;
  const choices = requests.map((entry, i) => {
    if (typeof entry !== 'object' || entry === null) throw new ConfigError(`${where}[${i}]`, entry, 'an object');
    const { weight = 1, ...request } = entry;
    if (!(Number.isFinite(weight) && weight >= 0))
      throw new ConfigError(`${where}[${i}].weight`, weight, 'a number that is at least 0');
    return { below: (total += weight), request: complete(request as R, `${where}[${i}]`) };
  });
  if (total === 0) throw new ConfigError(where, requests, 'at least one weight above 0');
  return (_n, random) => {
    const point = random() * total;
    return choices.find(({ below }) => point < below)?.request as T;
  };
}

/** Validates one target or a list of them. `parse` returns undefined for an invalid one. */
export function targetsOf(
  given: unknown,
  where: string,
  expected: string,
  parse: (text: string) => URL | undefined,
): URL[] {
  const targets = [given]
    .flat()
    .map((one) => (typeof one === 'string' || one instanceof URL ? parse(`${one}`) : undefined));
  if (targets.length === 0 || targets.includes(undefined))
    throw new ConfigError(where, given, `${expected}, or a list of them`);
  return targets as URL[];
}

/** Validates the headers or the metadata of a request, and converts their names to lower case. */
export function headersOf(given: unknown, where: string): Readonly<Record<string, string>> {
  if (given === undefined) return {};
  if (typeof given !== 'object' || given === null) throw new ConfigError(where, given, 'an object of strings');
  return Object.fromEntries(
    Object.entries(given).map(([name, value]: [string, unknown]) => {
      if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name)) throw new ConfigError(where, name, 'a valid header name');
      if (typeof value !== 'string' || /[^\t -~\x80-\xff]/.test(value))
        throw new ConfigError(`${where}.${name}`, value, 'a string of one line in Latin-1');
      return [name.toLowerCase(), value];
    }),
  );
}

/** Checks the options that are functions. */
export function checkFunctions(given: Readonly<Record<string, unknown>>, where: string): void {
  for (const [name, value] of Object.entries(given))
    if (typeof value !== 'function') throw new ConfigError(`${where}.${name}`, value, 'a function');
}
