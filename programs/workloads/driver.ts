/** Calls the adapter of a workload inside a program's process, and records the calls as operations. */
import { ms, s, type Invocation, type Micros } from '../../sim/index.ts';
import { plain, type Recorder } from '../os/base/recorder.ts';
import { amountOf } from './counter.ts';
import { NO_GRANT, type Plan } from './plan.ts';

export type Adapter = Readonly<Record<string, ((input?: unknown) => unknown) | undefined>>;

/** The state that the clients of a lock share in one run. */
interface Contention {
  /** Whether `acquire` has returned a grant other than `undefined`. */
  hasTokens: boolean;
  /** The first `acquire` has no rivals until this time, so that its result shows the form of a grant. */
  aloneUntil?: Micros;
  hasOverrun: boolean;
  /** The time at which the latest holder's work or lease ends. */
  heldUntil: Micros;
}

/** The surroundings of the driver in one process. */
export interface Client {
  readonly plan: Plan;
  readonly adapter: Adapter;
  readonly contention: Contention;
  readonly begin: Recorder['begin'];
  /** Returns the time of the run, which restarts and clock faults do not affect. */
  now(): Micros;
  /** Returns an integer that is unique in the run. */
  unique(): number;
  random(): number;
  sleep(ms: number): Promise<void>;
}

export type Driver = (client: Client) => Promise<void>;

const LOAD_FROM = s(1);
/** A job and a critical section take this long, so that faults can interrupt them. */
const WORK_MS = 200;
const MAX_ALONE = s(2);
const POLL_MS = 20;
/** The number of operations in a burst, and the number of intervals from one burst to the next. */
const BURST = 4;
const BURST_PERIOD = 10;

/** SETNX and Lua scripts refuse with 0. A blocking `acquire` need not return anything, unless its other grants are values. */
const isRefusal = ({ contention }: Client, result: unknown): boolean =>
  result === undefined ? contention.hasTokens : result === false || result === null || result === 0;

/** Calls and records the adapter's function `f`. Returns undefined unless it succeeded. */
async function call(
  client: Client,
  invocation: Invocation,
  argument = invocation.input,
): Promise<{ readonly result: unknown } | undefined> {
  const { adapter, plan } = client;
  const { f } = invocation;
  const operation = client.begin({ essential: client.now() >= plan.finalFrom, ...invocation });
  if (operation === undefined) return undefined;
  try {
    const started = adapter[f]?.(argument);
    operation.detach?.();
    const result = await started;
    if (f === 'acquire' && isRefusal(client, result)) return void operation.end('fail', 'lock is taken');
    operation.end('ok', f === 'read' ? plain(result) : null);
    return { result };
  } catch (error) {
    operation.end(
      adapter['isDefiniteFailure']?.(error) === true ? 'fail' : 'info',
      (error as Error | undefined)?.message ?? error,
    );
    return undefined;
  }
}

function msUntilBurst({ plan, now }: Client): number {
  // A short load phase has a burst too.
  const period = Math.min(BURST_PERIOD * plan.interval, Math.floor(0.7 * plan.loadUntil));
  // A timer can fire up to a millisecond early, and must not find its own burst again.
  const at = (Math.floor((now() + ms(1)) / period) + 1) * period;
  return at > LOAD_FROM && at < plan.loadUntil ? (at - now()) / 1_000 : Infinity;
}

/**
 * Repeats `step` in the load phase and the final phase. The timer also keeps the process alive. In the load phase, all
 * clients have bursts at the same times, in which each starts `burstSize()` steps at once.
 */
async function repeat(
  client: Client,
  step: (n: number, isInBurst: boolean) => unknown,
  burstSize = (): number => BURST,
): Promise<void> {
  const { interval, loadUntil, finalFrom, finalUntil } = client.plan;
  let size = 1;
  for (let n = 0; ;) {
    const now = client.now();
    const isActive = (now >= LOAD_FROM && now < loadUntil) || (now >= finalFrom && now < finalUntil);
    if (isActive)
      await (size === 1 ? step(n++, false) : Promise.all(Array.from({ length: size }, () => step(n++, true))));
    // A burst takes the place of the following steps, so the rate stays about the same.
    const pause = (isActive ? (size * interval) / 1_000 : 500) * (0.5 + client.random());
    const wait = msUntilBurst(client);
    await client.sleep(Math.min(wait, pause));
    size = wait <= pause ? burstSize() : 1;
  }
}

/** The loop is open: a call that hangs does not delay the next. */
export const produce =
  (f: string): Driver =>
  (client) =>
    repeat(client, () => void call(client, { f, input: client.unique() }));

export const readAnd =
  (f: 'add' | 'write'): Driver =>
  (client) =>
    repeat(
      client,
      (n) =>
        void call(
          client,
          n % 2 === 1
            ? { f: 'read' }
            : { f, input: f === 'add' ? amountOf(client.plan, client.unique()) : client.unique() },
        ),
    );

/** Records work that the system has handed to this process. It ends early if the process dies. */
async function work(client: Client, f: string, input: unknown): Promise<void> {
  const operation = client.begin({ f, input, background: true, essential: true });
  operation?.detach?.();
  if (f !== 'receive') await client.sleep(WORK_MS);
  operation?.end('ok', null);
}

/** Passes a callback to the adapter's function `start`, and records its calls as `f`. */
export const consume =
  (start: string, f: string): Driver =>
  async (client) => {
    await client.adapter[start]?.((value: unknown) => work(client, f, plain(value)));
  };

/**
 * Once per run, a holder outlasts its lease, and waits until its successor is at work. Faults rarely delay a release into
 * that short window. Returns whether it has waited.
 */
async function overrunLease({ plan, contention, now, sleep }: Client): Promise<boolean> {
  const expiry = now() + plan.lease;
  const deadline = expiry + 4 * plan.interval;
  if (contention.hasOverrun || now() < (plan.loadUntil - plan.lease) / 2 || expiry >= plan.loadUntil) return false;
  contention.hasOverrun = true;
  while (now() < Math.min(deadline, plan.loadUntil) && contention.heldUntil < now() + ms(WORK_MS / 2))
    await sleep(POLL_MS);
  return true;
}

/** `grants` collects the first two distinct grants of this process. */
async function useLock(client: Client, grants: Set<unknown>, isInBurst: boolean): Promise<void> {
  const { contention, plan } = client;
  const expiry = client.now() + plan.lease;
  if (client.now() < (contention.aloneUntil ?? 0)) return;
  contention.aloneUntil ??= client.now() + MAX_ALONE;
  const granted = await call(client, { f: 'acquire' });
  contention.aloneUntil = 0;
  if (granted === undefined) return;
  contention.hasTokens ||= granted.result !== undefined;
  if (grants.size < 2) grants.add(granted.result);
  contention.heldUntil = Math.min(expiry, client.now() + ms(WORK_MS));
  await work(client, 'hold', granted.result === undefined ? NO_GRANT : undefined);
  // A fault can delay the first grant until after a refusal.
  if (isRefusal(client, granted.result)) return;
  const isLate = plan.lease < Infinity && !isInBurst && (await overrunLease(client));
  await call(client, { f: 'release', essential: true }, granted.result);
  // If the late release has freed the successor's lock, this attempt succeeds.
  if (isLate) await useLock(client, grants, false);
}

/**
 * An adapter that keeps its grant in a variable supports one holder per process. A machine therefore starts several
 * attempts at once only if its grants differ, and `release` takes one.
 */
export const contend: Driver = (client) => {
  const grants = new Set<unknown>();
  const burstSize = (): number => (grants.size > 1 && client.adapter['release']?.length !== 0 ? BURST : 1);
  return repeat(client, (_n, isInBurst) => useLock(client, grants, isInBurst), burstSize);
};
