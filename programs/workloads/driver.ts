/** Calls the adapter of a workload inside a program's process, and records the calls as operations. */
import { s, type Invocation, type Micros } from '../../sim/index.ts';
import { plain, type Recorder } from '../os/base/recorder.ts';
import { amountOf } from './counter.ts';
import { NO_GRANT, type Plan } from './plan.ts';

export type Adapter = Readonly<Record<string, ((input?: unknown) => unknown) | undefined>>;

/** The surroundings of the driver in one process. */
export interface Client {
  readonly plan: Plan;
  readonly adapter: Adapter;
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
/** SETNX and Lua scripts refuse with 0. `undefined` is a grant, because a blocking `acquire` need not return anything. */
const REFUSALS: ReadonlySet<unknown> = new Set([false, null, 0]);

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
    if (f === 'acquire' && REFUSALS.has(result)) return void operation.end('fail', 'lock is taken');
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

/** Repeats `step` in the load phase and the final phase. The timer also keeps the process alive. */
async function repeat(client: Client, step: (n: number) => unknown): Promise<void> {
  const { interval, loadUntil, finalFrom, finalUntil } = client.plan;
  for (let n = 0; ;) {
    const now = client.now();
    const isActive = (now >= LOAD_FROM && now < loadUntil) || (now >= finalFrom && now < finalUntil);
    if (isActive) await step(n++);
    await client.sleep((isActive ? interval / 1_000 : 500) * (0.5 + client.random()));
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

export const contend: Driver = (client) =>
  repeat(client, async () => {
    const granted = await call(client, { f: 'acquire' });
    if (granted === undefined) return;
    await work(client, 'hold', granted.result === undefined ? NO_GRANT : undefined);
    await call(client, { f: 'release', essential: true }, granted.result);
  });
