/** The part of a worker's state by which `scalableWorker` and `deployableWorker` stop it and start it again. */
import { hours, reject, type Context, type Flow, type Micros } from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';

export interface Deployment {
  version: string;
  /** The version that replaces it once the worker has stopped. */
  next?: string;
  isRestarting: boolean;
  /** The number of jobs and receive requests in progress. */
  active: number;
  /** The number of jobs that this version has finished, and how many of them failed. */
  served: number;
  failed: number;
}

export interface Lifecycle {
  isStopped?: boolean;
  deployment?: Deployment;
}

type WorkerView = Pick<Context, 'state'>;
type Waiter = Pick<Context, 'state' | 'wait'>;

/** Raised when the worker stops or starts, and when it has nothing in progress. */
export const SWITCHED = 'started';

export const deploymentOf = (ctx: WorkerView): Deployment | undefined =>
  (ctx.state as Lifecycle | undefined)?.deployment;

export const isStopped = (ctx: WorkerView): boolean =>
  (ctx.state as Lifecycle | undefined)?.isStopped === true || deploymentOf(ctx)?.isRestarting === true;

export function* until(isReached: () => boolean, ctx: Waiter): Flow {
  while (!isReached()) yield* signalWithin(SWITCHED, hours(1_000), ctx);
}

/** Waits until the worker may take a job. */
export const untilStarted = (ctx: Waiter): Flow => until(() => !isStopped(ctx), ctx);

/** Counts the start or the end of something that a new version has to wait for. */
export function changeActive(change: number, ctx: Pick<Context, 'state' | 'update' | 'signal'>): void {
  if (deploymentOf(ctx) === undefined) return;
  const active = ctx.update((state) => ((state as Required<Lifecycle>).deployment.active += change));
  if (active === 0 && isStopped(ctx)) ctx.signal(SWITCHED);
}

/** Fails once the worker has been told to stop and `grace` has passed. A new instance in its place saves no job. */
export function* cutOff(grace: Micros, ctx: Waiter & Pick<Context, 'self' | 'sleep' | 'count'>): Flow<never> {
  yield* until(() => isStopped(ctx), ctx);
  yield* ctx.sleep(grace);
  ctx.count('cut-off');
  throw reject('cut-off', `${ctx.self.id} was killed at the end of its grace period`, undefined, false);
}
