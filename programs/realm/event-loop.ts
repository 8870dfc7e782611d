/** A machine's event loop: a queue of tasks that are scheduled on the machine's own clock. */
import { SimulationError } from '../../sim/index.ts';

export interface Task {
  /** When the task is due, in microseconds on the monotonic clock. */
  readonly due: number;
  readonly act: () => void;
  /** Whether the task runs before the poll phase of a loop iteration, as timers do. */
  readonly isEarly: boolean;
}

/** After this many callbacks at one instant, the program is considered stuck. */
const MOST_AT_ONCE = 100_000;

/** The duration of the poll phase in microseconds. It is longer than the delivery of a loopback segment. */
const POLL = 3;

export class EventLoop {
  /** The tasks, sorted by due time and then by insertion order. */
  private readonly tasks: Task[] = [];
  private closing: (() => void)[] = [];
  /** Whether the poll phase of this iteration is still to come. */
  isBeforePoll = true;
  private readonly name: string;
  private readonly clock: () => number;

  constructor(name: string, clock: () => number) {
    this.name = name;
    this.clock = clock;
  }

  /** The time on the machine's monotonic clock, in microseconds. */
  get now(): number {
    return this.clock();
  }

  /** The due time of the next task, or undefined if there is none. */
  get due(): number | undefined {
    return this.tasks[0]?.due;
  }

  /** Schedules `act` as a separate event, `delay` microseconds from now. */
  after(delay: number, act: () => void): Task {
    return this.put({ due: this.clock() + delay, act, isEarly: false });
  }

  /** Schedules `act` for now, in the current phase of the loop. */
  soon(act: () => void): Task {
    return this.put({ due: this.clock(), act, isEarly: this.isBeforePoll });
  }

  /** Schedules a timer callback. */
  at(due: number, act: () => void): Task {
    return this.put({ due, act, isEarly: true });
  }

  private put(task: Task): Task {
    const { due } = task;
    let place = this.tasks.length;
    while (place > 0 && (this.tasks[place - 1] as Task).due > due) place--;
    this.tasks.splice(place, 0, task);
    return task;
  }

  /**
   * Schedules a close callback for the end of the iteration. The last handle to close is notified first, as in libuv.
   */
  close(done: () => void): void {
    this.closing.push(done);
    if (this.closing.length > 1) return;
    this.after(this.isBeforePoll ? POLL : 0, () => {
      const now = this.closing.reverse();
      this.closing = [];
      // Each callback runs as a separate event, before all other tasks.
      for (const [i, act] of now.entries()) this.tasks.splice(i, 0, { due: this.clock(), act, isEarly: false });
    });
  }

  cancel(task: Task | undefined): void {
    const place = task === undefined ? -1 : this.tasks.indexOf(task);
    if (place >= 0) this.tasks.splice(place, 1);
  }

  clear(): void {
    this.tasks.length = 0;
    this.closing = [];
  }

  /** Runs each task that is due in its own turn. */
  run(turn: (act: () => void) => void): void {
    for (let done = 0; ; done++) {
      const next = this.tasks[0];
      if (next === undefined || next.due > this.clock()) return;
      if (done === MOST_AT_ONCE) {
        const what = `${this.name} ran ${MOST_AT_ONCE} callbacks at one instant, so virtual time cannot advance`;
        throw new SimulationError('programs', what);
      }
      this.tasks.shift();
      this.isBeforePoll = next.isEarly;
      turn(next.act);
      this.isBeforePoll = false;
    }
  }
}
