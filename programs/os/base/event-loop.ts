/** The event loops of a machine. They share one queue of tasks, which are scheduled on the machine's own clock. */
import { SimulationError } from '../../../sim/index.ts';

export interface Task {
  /** When the task is due, in microseconds on the monotonic clock. */
  readonly due: number;
  readonly act: () => void;
  /** Whether the task runs before the poll phase of a loop iteration, as timers do. */
  readonly isEarly: boolean;
  /** Whether the task runs after the poll phase, as immediates and close callbacks do. */
  readonly isLate?: boolean;
  /** Whether the task reports a result of the thread pool. */
  readonly isResult?: boolean;
  /** Whether its loop stays alive until it has run. */
  readonly isReferenced: boolean;
  readonly loop: EventLoop;
}

/** After this many callbacks at one instant, the program is considered stuck. */
const MAX_AT_ONCE = 100_000;

/** The duration of a loop iteration in microseconds. It is not zero, so that polling with immediates lets time advance. */
const ITERATION = 1;

/** The duration of the poll phase without `keepsPhases`. It is longer than the delivery of a loopback segment. */
const POLL_PHASE = 3;

export class TaskQueue {
  /** Returns the time on the machine's monotonic clock, in microseconds. */
  readonly clock: () => number;
  /** The tasks, sorted by due time and then by insertion order. */
  private tasks: Task[] = [];
  private readonly name: string;

  constructor(name: string, clock: () => number) {
    this.name = name;
    this.clock = clock;
  }

  /** The due time of the next task, or undefined if there is none. */
  get due(): number | undefined {
    return this.tasks[0]?.due;
  }

  /** Adds a task after all that are due no later, or at the given position. */
  add(task: Task, position?: number): void {
    let place = position ?? this.tasks.length;
    while (place > 0 && (this.tasks[place - 1] as Task).due > task.due) place--;
    if (place === this.tasks.length) this.tasks.push(task);
    else if (place === 0) this.tasks.unshift(task);
    else this.tasks.splice(place, 0, task);
  }

  /** Returns the position before all tasks that are due at `due` or later. */
  positionOf(due: number): number {
    const place = this.tasks.findIndex((task) => task.due >= due);
    return place < 0 ? this.tasks.length : place;
  }

  /** Returns false if the task was not pending. */
  remove(task: Task): boolean {
    const place = this.tasks.indexOf(task);
    if (place === 0) this.tasks.shift();
    else if (place > 0) this.tasks.splice(place, 1);
    return place >= 0;
  }

  /** Removes and returns the first task that matches. */
  take(matches: (task: Task) => boolean): Task | undefined {
    const place = this.tasks.findIndex(matches);
    return place < 0 ? undefined : this.tasks.splice(place, 1)[0];
  }

  removeAllOf(loop: EventLoop): void {
    this.tasks = this.tasks.filter((task) => task.loop !== loop);
  }

  /** Runs the tasks that are due, for as long as `mayRun` allows. */
  run(mayRun: () => boolean): void {
    for (let done = 0; mayRun(); done++) {
      const next = this.tasks[0];
      if (next === undefined || next.due > this.clock()) return;
      if (done === MAX_AT_ONCE) {
        const what = `${this.name} ran ${MAX_AT_ONCE} callbacks at one instant, so virtual time cannot advance`;
        throw new SimulationError('programs', what);
      }
      this.tasks.shift();
      next.loop.perform(next);
    }
  }
}

/** The event loop of one thread, or the timers of the kernel. */
export class EventLoop {
  /** Whether the poll phase of this iteration is still to come. */
  isBeforePoll = true;
  /** The number of pending jobs on the thread pool. They keep the loop alive. */
  requests = 0;
  /** Whether the phases keep libuv's order. It is true only for the Node threads of the user's programs. */
  readonly keepsPhases: boolean;
  /** Whether a callback of the thread pool is running. The same poll phase checks the message ports afterwards. */
  isInResult = false;
  private isAfterPoll = false;
  /** The pending check phase, and whether it belongs to the current iteration rather than the next. */
  private checkPhase: { readonly task: Task; readonly isCurrent: boolean } | undefined;
  private closePhase: Task | undefined;
  private readonly queue: TaskQueue;
  private readonly turn: (act: () => void) => void;
  private readonly holders = new Set<object>();
  private referenced = 0;
  private closing: (() => void)[] = [];
  private isStopped = false;

  /** `turn` runs one callback, with its ticks and promise jobs. */
  constructor(queue: TaskQueue, turn: (act: () => void) => void, keepsPhases = false) {
    this.keepsPhases = keepsPhases;
    this.queue = queue;
    this.turn = turn;
  }

  /** The time on the machine's monotonic clock, in microseconds. */
  get now(): number {
    return this.queue.clock();
  }

  /** Whether a referenced task is pending or a handle holds the loop. Otherwise its thread ends, as in libuv. */
  get isAlive(): boolean {
    return this.referenced > 0 || this.requests > 0 || this.holders.size > 0;
  }

  /** The microseconds until the loop can notice I/O that is ready now. A poll phase does not see what its callbacks start. */
  get untilPoll(): number {
    return this.isBeforePoll || (this.isAfterPoll && this.keepsPhases) ? 0 : ITERATION;
  }

  /** The time of the check or close phase that must precede the next timers, if one is pending. */
  get iterationEnd(): number | undefined {
    if (!this.keepsPhases) return undefined;
    return this.checkPhase?.isCurrent === true ? this.checkPhase.task.due : this.closePhase?.due;
  }

  /** The handles and requests that keep the loop alive. */
  get activeHolders(): ReadonlySet<object> {
    return this.holders;
  }

  /** Sets whether `holder`, such as a referenced socket that is reading, keeps the loop alive. */
  hold(holder: object, isHeld: boolean): void {
    if (isHeld) this.holders.add(holder);
    else this.holders.delete(holder);
  }

  /** Schedules `act` as a separate event, `delay` microseconds from now. */
  after(delay: number, act: () => void, isReferenced = true): Task {
    return this.put({ due: this.now + delay, act, isEarly: false, isReferenced, loop: this });
  }

  /** Schedules `act` for now, in the current phase of the loop. */
  soon(act: () => void): Task {
    return this.put({ due: this.now, act, isEarly: this.isBeforePoll, isReferenced: true, loop: this });
  }

  /** Schedules `act` for the next poll phase, like I/O that is ready now. It does not keep the loop alive. */
  nextPoll(act: () => void): Task {
    return this.after(this.keepsPhases ? this.untilPoll : ITERATION, act, false);
  }

  /** Schedules the callback of a job on the thread pool. */
  result(due: number, act: () => void): Task {
    return this.put({ due, act, isEarly: false, isResult: true, isReferenced: true, loop: this });
  }

  /** Schedules a timer callback. It does not keep the loop alive: use `hold` for that. */
  at(due: number, act: () => void): Task {
    return this.put({ due, act, isEarly: true, isReferenced: false, loop: this });
  }

  private put(task: Task, position?: number): Task {
    if (this.isStopped) return task;
    if (task.isReferenced) this.referenced++;
    this.queue.add(task, position);
    return task;
  }

  /** Schedules `act` as the next check phase, which runs the immediates. */
  check(act: () => void): Task {
    const task = this.endIteration(act);
    this.checkPhase = { task, isCurrent: !this.isAfterPoll };
    return task;
  }

  /** The end of an iteration precedes the other tasks of its instant, which belong to the next iteration. */
  private endIteration(act: () => void): Task {
    const task = { due: this.now + ITERATION, act, isEarly: false, isLate: true, isReferenced: true, loop: this };
    return this.put(task, this.keepsPhases ? this.queue.positionOf(task.due) : undefined);
  }

  /**
   * Schedules a close callback for the end of the iteration. The last handle to close is notified first, as in libuv.
   */
  close(done: () => void): void {
    this.closing.push(done);
    if (this.closing.length > 1) return;
    if (this.keepsPhases) this.scheduleClosePhase();
    else this.after(this.isBeforePoll ? POLL_PHASE : 0, () => this.runClosePhase());
  }

  /** If a check phase is pending, the close phase follows that instead. */
  private scheduleClosePhase(): void {
    this.closePhase = this.endIteration(() => (this.checkPhase ? this.scheduleClosePhase() : this.runClosePhase()));
  }

  /** Each callback runs as a separate event, before all other tasks. */
  private runClosePhase(): void {
    this.cancel(this.closePhase);
    this.closePhase = undefined;
    for (const [i, act] of this.closing.splice(0).reverse().entries())
      this.put({ due: this.now, act, isEarly: false, isLate: true, isReferenced: true, loop: this }, i);
  }

  cancel(task: Task | undefined): void {
    if (task === this.checkPhase?.task) this.checkPhase = undefined;
    if (task !== undefined && this.queue.remove(task) && task.isReferenced) this.referenced--;
  }

  /** Drops all tasks, including future ones. */
  stop(): void {
    this.isStopped = true;
    this.queue.removeAllOf(this);
    this.closing = [];
  }

  /** Runs the next task of one of `loops`, but no timer that is due after `until`. Returns false if there is none. */
  runAhead(loops: ReadonlySet<EventLoop>, until: number = this.now): boolean {
    const task = this.queue.take((one) => loops.has(one.loop) && (one.due <= until || !one.isEarly));
    task?.loop.perform(task);
    return task !== undefined;
  }

  /** Called by the queue. */
  perform(task: Task): void {
    if (task.isReferenced) this.referenced--;
    const isCheckPhase = task === this.checkPhase?.task;
    if (isCheckPhase) this.checkPhase = undefined;
    this.isBeforePoll = task.isEarly;
    this.isAfterPoll = task.isLate === true;
    this.isInResult = task.isResult === true;
    this.turn(task.act);
    this.isBeforePoll = this.isAfterPoll = this.isInResult = false;
    if (isCheckPhase && this.closePhase !== undefined) this.runClosePhase();
  }
}
