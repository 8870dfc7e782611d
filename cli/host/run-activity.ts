/** The worker's side of a WatchedThread: it serves tasks, and tells the watchdog what their runs are doing. */
import { promiseHooks } from 'node:v8';
import { parentPort, type Transferable } from 'node:worker_threads';
import { exemptWith } from '../../programs/os/base/untimed.ts';
import { activityListeners, type ActivityListener, type RunningProgram } from '../../programs/os/base/activity.ts';
import { s, World, type Scenario } from '../../sim/internal.ts';
import { instantText } from '../../sim/base/time.ts';
import { EventKind } from '../../sim/world/event-kind.ts';
import { runningLoader } from '../boot/running-loader.ts';
import { hasNodeFlags } from './run-thread.ts';
import { SAMPLE, type Sample } from '../../harness/threads/thread-location.ts';
import { Heartbeat } from '../../harness/threads/watchdog.ts';

let pulse: Heartbeat;
let world: World | undefined;
let program: RunningProgram | undefined;

/** The virtual time of a run is divided into this many milestones. */
const MILESTONES = 20;
let nextMilestone = Infinity;
/** The length of an experiment is not known in advance, so each of these spans of virtual time counts as progress. */
const EXPERIMENT_STEP = s(1);

const listener: ActivityListener = {
  progresses: () => pulse.beat(),
  loads() {
    if (nextMilestone < Infinity) pulse.addMilestone();
  },
  begins(activity, running) {
    program = running;
    pulse.begins(activity);
  },
};

const { start, dispatch } = World.prototype;

/** All worlds share these functions, so that V8 can inline them in the engine's loop. */
const FOLLOWED = {
  start(this: World): void {
    listener.begins('handler');
    start.call(this);
    listener.begins('simulator');
  },
  finishChecks<T>(finish: () => T): T {
    listener.begins('handler');
    const verdicts = finish();
    listener.begins('simulator');
    return verdicts;
  },
  restartTimeout: (): void => pulse.beat(),
  dispatch(this: World): void {
    if (this.now >= nextMilestone) {
      const stage = this.experiment?.stage;
      nextMilestone = this.now + (stage === undefined ? this.end / MILESTONES : EXPERIMENT_STEP);
      // These runs consist of many executions, so that even a strict timeout does not apply to them as a whole.
      if (stage === 'survey' || stage === 'batch') pulse.beat();
      else pulse.addMilestone();
    }
    listener.begins('handler');
    dispatch.call(this);
    listener.begins('simulator');
  },
};

/** Returns a scenario whose runs report their activity. Each run has its own timeout, which milestones can restart. */
export const watched = (scenario: Scenario, { hasMilestones = false } = {}): Scenario => ({
  ...scenario,
  build(context) {
    world = Object.assign(context.world as World, FOLLOWED);
    nextMilestone = hasMilestones ? 0 : Infinity;
    activityListeners.set(world, listener);
    pulse.beat();
    listener.begins('handler');
    return scenario.build(context);
  },
});

const { prepareStackTrace } = Error;
let lastAwait: Error | undefined;

/** The inspector calls this on top of the code that is executing, just before the thread is terminated. */
function sample(): Sample {
  Object.assign(Error, { prepareStackTrace, stackTraceLimit: 200 });
  const { stack = '' } = lastAwait ?? new Error('sample');
  // A loop of promise jobs is interrupted between two jobs, so the next sample shows where it creates a promise.
  const stop = promiseHooks.onInit(() => {
    lastAwait = new Error('sample');
    stop();
  });
  // A set-up step runs while the world is being built.
  if (world?.running !== true) return { stack: program?.sourceStack(stack) ?? stack };
  const { queue, nodes, booting, now } = world;
  const node = booting ?? (pulse.activity === 0 || queue.kind === EventKind.control ? undefined : nodes[queue.node]);
  return { stack: program?.sourceStack(stack) ?? stack, node: program?.name ?? node?.id, at: instantText(now) };
}

/** Sends an intermediate result of the current task. */
export const postNote = (note: unknown): void => parentPort?.postMessage({ note });

/** A worker is terminated without notice, so it saves its bytecode before it answers these tasks. */
const SAVING_TASKS = [1, 4, 16];
let completed = 0;

/** Async nodes use many functions that no other run compiles. */
export function saveCode(stage: string): void {
  pulse.paused(() => runningLoader()?.save(world?.guards.hasAsyncNodes ? `${stage}, async` : stage));
}

function countTask(): void {
  if (SAVING_TASKS.includes(++completed)) saveCode(`task ${completed}`);
}

/** Async nodes replace `WebSocket`, and Node loads undici when its descriptor is read. An accessor delays that until its use. */
function deferWebSocket(): void {
  const define = (value: unknown): unknown =>
    Object.defineProperty(globalThis, 'WebSocket', { value, writable: true, configurable: true }).WebSocket;
  const get = (): unknown => define(process.getBuiltinModule('node:http').WebSocket);
  Reflect.deleteProperty(globalThis, 'WebSocket');
  Object.defineProperty(globalThis, 'WebSocket', { get, set: define, configurable: true });
}

/** Answers each task with the result of `work`. The buffers that it adds to `transfer` are moved instead of copied. */
export function serve<T>(work: (task: T, pulse: Heartbeat, transfer: Transferable[]) => Promise<unknown>): void {
  Object.defineProperty(globalThis, Symbol.for(SAMPLE), { value: sample });
  // Programs get copies of the host's own globals.
  if (!hasNodeFlags()) deferWebSocket();
  exemptWith((slow) => pulse.paused(slow));
  parentPort?.on(
    'message',
    ({ task, buffer, variables }: { task: T; buffer: SharedArrayBuffer; variables: object }) => {
      Object.assign(process.env, variables);
      pulse ??= new Heartbeat(buffer);
      world = undefined;
      const transfer: Transferable[] = [];
      work(task, pulse, transfer)
        .finally(countTask)
        .then((result) => parentPort?.postMessage({ result }, transfer))
        .catch((error: unknown) => parentPort?.postMessage({ error: (error as Error | null)?.stack ?? String(error) }));
    },
  );
}
