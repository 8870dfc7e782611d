/**
 * Sends the requests of a load generator on the schedule of its workload, and records them in the history. It follows
 * `client` of `orrery/models`: an operation keeps its intended start time even if it starts late, so there is no
 * coordinated omission, and random values are keyed by the number of the request.
 */
import { KeyedRandom, NEVER, SimulationError, type Context, type Micros, type World } from '../../../sim/internal.ts';
import type { Ending } from '../../os/base/recorder.ts';
import { isWithheld } from '../../os/machine/sessions.ts';
import type { Thread } from '../../node/runtime/thread.ts';
import type { CallSource, LoadGenerator } from './options.ts';

/** The state that outlives a process of the generator, so that request numbers never repeat. */
export interface Progress {
  sent: number;
  /** The number of inter-arrival or think times that have been sampled. */
  gaps: number;
  /** The intended start times of the requests that wait for `concurrency` to allow them. */
  backlog: Micros[];
}

export class Generator {
  private readonly options: LoadGenerator;
  private readonly thread: Thread;
  private readonly ctx: Context<unknown>;
  private readonly calls: CallSource;
  private readonly progress: Progress;
  private readonly random: Readonly<Record<'gaps' | 'operations' | 'shared', KeyedRandom>>;
  /** The ids of the operations in progress. */
  private readonly open = new Set<number>();
  private readonly idleSessions: number[] = [];
  private sessions = 0;
  private left: number;

  constructor(options: LoadGenerator, thread: Thread, ctx: Context<unknown>, calls: CallSource, progress: Progress) {
    this.options = options;
    this.thread = thread;
    this.ctx = ctx;
    this.calls = calls;
    this.progress = progress;
    this.left = options.workload.operations;
    const keyed = (name: string): KeyedRandom => new KeyedRandom(ctx.random.seed, `workload/${ctx.self.id}/${name}`);
    this.random = { gaps: keyed('gaps'), operations: keyed('operations'), shared: keyed('shared') };
  }

  start(): void {
    const { thread, progress } = this;
    const { kind, users, pace = 0, from } = this.options.workload;
    // The machine stays up after the last request.
    thread.loop.hold(this, true);
    progress.backlog = [];
    thread.onEnd(() => {
      progress.backlog = [];
      for (const id of this.open) this.complete(id, 'info', 'client exited');
    });
    const begin = Math.max(thread.loop.now, from);
    if (kind === 'open') return this.arrivalsFrom(begin);
    for (let user = 0; user < users; user++)
      this.user(user, begin + (pace > 0 ? Math.round((pace * user) / users) : this.think(true)));
  }

  /** Runs `act` at this time on the machine's clock, unless the workload has ended by then. */
  private whenDue(at: Micros, act: () => void): void {
    const { loop } = this.thread;
    if (at >= Math.min(NEVER, this.options.workload.until)) return;
    loop.after(Math.max(0, at - loop.now), () => {
      if (this.left-- <= 0) return;
      this.ctx.count('offered');
      act();
    });
  }

  private arrivalsFrom(begin: Micros): void {
    const { arrivals, from, until } = this.options.workload;
    const { ctx, random, progress } = this;
    const state = arrivals.init();
    const timing = (this.thread.machine.run as World).network.variedTiming;
    const next = (after: number): void => {
      const draws = random.gaps.at(progress.gaps++);
      const due = after + arrivals.gap(state, { after, from, factor: ctx.load.rate, draws, shared: random.shared });
      const isEarly =
        after > begin && due < until && timing?.joinsBurst(ctx.self.id, due - this.thread.loop.now) === true;
      const at = isEarly ? this.thread.loop.now : Math.round(due);
      this.whenDue(at, () => {
        progress.backlog.push(at);
        this.sendBacklog();
        next(due);
      });
    };
    next(begin);
  }

  private sendBacklog(): void {
    const { progress, idleSessions, thread } = this;
    while (progress.backlog.length > 0 && this.open.size < this.options.workload.concurrency) {
      const session = idleSessions.pop() ?? this.sessions++;
      this.perform(progress.backlog.shift() as Micros, session, () => {
        idleSessions.push(session);
        if (progress.backlog.length > 0) thread.loop.after(0, () => this.sendBacklog());
      });
    }
  }

  private user(session: number, at: Micros): void {
    const { pace } = this.options.workload;
    const next = (): Micros =>
      pace === undefined
        ? this.thread.loop.now + Math.max(1, this.think(false))
        : at + Math.max(1, Math.round(pace / this.ctx.load.rate));
    this.whenDue(at, () => this.perform(at, session, () => this.user(session, next())));
  }

  private think(isFirst: boolean): Micros {
    const { think, firstThink = think } = this.options.workload;
    return Math.round((isFirst ? firstThink : think)(this.random.gaps.at(this.progress.gaps++)) / this.ctx.load.rate);
  }

  /** Sends one request, and calls `then` when it has ended. */
  private perform(intended: Micros, session: number, then: () => void): void {
    const { ctx, thread } = this;
    const n = this.progress.sent++;
    const draws = this.random.operations.at(n);
    const call = guarded(thread, () => this.calls(n, () => draws.next()));
    const invocation = intended < thread.loop.now ? { ...call.invocation, intended } : call.invocation;
    // If shrinking has removed the operation, this throws, and the user or the arrivals stop.
    const id = ctx.invoked(invocation, session === 0 ? undefined : String(session));
    this.open.add(id);
    const done = (ending: Ending, output?: unknown): void => {
      if (!this.open.has(id)) return;
      thread.loop.cancel(timer);
      if (ending === 'ok') ctx.observe('latency', thread.loop.now - intended);
      this.complete(id, ending, output);
      then();
    };
    const timer = thread.loop.after(this.options.timeout, () => {
      done('info', 'timeout');
      abandon();
    });
    const observed = thread.machine.observer?.beganOperation(id);
    const abandon = guarded(thread, () => call.send(done, id));
    observed?.detach();
  }

  private complete(id: number, ending: Ending, output: unknown): void {
    this.open.delete(id);
    this.ctx.count(ending);
    this.ctx.completed(id, ending, output);
  }
}

/** Runs code that depends on the scenario. Its error ends the run, because a generator that exited would hide it. */
export function guarded<T>({ machine }: Thread, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (isWithheld(error)) throw error;
    const reason = error instanceof Error ? error.message : String(error);
    throw new SimulationError('programs', `the load generator ${machine.name} failed: ${reason}`);
  }
}
