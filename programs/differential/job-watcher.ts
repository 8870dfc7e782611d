/** Finds out how long the background work of a write takes, and whether a timed job acts on its result later. */
import type { Micros } from '../../sim/index.ts';
import { SECOND } from '../clients/sessions/session.ts';
import type { Task } from '../clients/sessions/task.ts';
import type { GatedCall } from '../calls/gate-types.ts';
import { digestOf, footprintOf, intersects, isEffect } from './calls.ts';
import { backgroundOf } from './interleave.ts';
import { isOk, QUIET, type Execution, type Lab } from './lab.ts';
import { cellsOf } from './outcomes.ts';
import type { Operation } from './plan.ts';
import { scriptOf, shapeOf } from './scripts.ts';
import { timeOf } from './times.ts';

/** Traffic is idle if it occurs in this time without requests, which covers jobs that run once a minute. */
export const IDLE_TIME: Micros = 65 * SECOND;
/** How long a write is watched: at least, and at most if a timed job may act on it. */
const WATCH = { least: 3 * SECOND, most: 130 * SECOND };
/** The work of a poller follows its query within this time. */
const REACTION: Micros = 50_000;

const gapsOf = (times: readonly Micros[]): Micros[] => times.slice(1).map((at, i) => at - (times[i] as number));

const linkOf = ({ component, to }: GatedCall): string => `${component} ${to}`;

export class JobWatcher {
  /** The executions in which a timed job has acted. */
  readonly timed = new WeakSet<Execution>();
  private readonly periods = new Map<number, Micros>();
  private readonly lab: Lab;
  private readonly idle: readonly GatedCall[];

  constructor(lab: Lab, idle: readonly GatedCall[]) {
    this.lab = lab;
    // A consumer that waits in a blocking call reacts at once, however rarely it repeats its other calls.
    const waiting = new Set(
      idle.filter(({ at, repliedAt = lab.world.now }) => repliedAt - at > 2 * REACTION).map(linkOf),
    );
    this.idle = idle.filter((call) => lab.isToTables(call) || !waiting.has(linkOf(call)));
  }

  /** Sends the write, and adds its waiting times to the habits. Returns undefined if its user cannot log in. */
  *watch(operation: Operation): Task<Execution | undefined> {
    const { step } = operation;
    const { lab } = this;
    if (!(yield* lab.prepare(scriptOf(operation)))) return undefined;
    const { additions } = lab;
    const patienceFor = this.patienceFor.bind(this);
    const execution = yield* lab.execute(
      function* () {
        const { date, world } = lab;
        const exchanges = [yield* lab.send(step)];
        const start = world.now;
        yield* lab.sleep(WATCH.least);
        const patience = isOk(exchanges[0]) ? patienceFor({ ...lab.observe(date), exchanges, start }) : 0;
        yield* lab.sleep(lab.timeUntilExpiry(patience));
        return { exchanges };
      },
      QUIET,
      WATCH.most,
    );
    if (lab.additions.length > additions.length) lab.note('extending', [shapeOf(step)]);
    this.learn(shapeOf(step), execution);
    return execution;
  }

  /** Returns how much longer to wait for a job. A poller costs as much as a request each time, so the data must suggest one. */
  private patienceFor(soFar: Execution): Micros {
    const { lab } = this;
    const polled = footprintOf(this.idle).reads;
    const background = backgroundOf(soFar);
    const done = footprintOf(background).writes;
    const rows = soFar.changes.filter(({ table }) => polled.has(table));
    const [, now] = soFar.dates;
    const due = rows
      .flatMap(({ after }) => [...cellsOf(after).values()].map((value) => 1000 * ((timeOf(value, now) ?? 0) - now)))
      .filter((delay) => delay > 0 && delay < WATCH.most);
    if (
      soFar.calls.some(
        (call) => isEffect(call) && lab.mayQueue(call) && (lab.isToKeys(call) || background.length === 0),
      )
    )
      return WATCH.most;
    const period = Math.max(0, ...this.idle.map((call) => this.periodOf(call)));
    const unhandled = rows.some(({ table }) => !done.has(table)) ? IDLE_TIME : 0;
    return Math.max(unhandled, ...due.map((delay) => delay + 1.2 * period));
  }

  private periodOf(poll: GatedCall): Micros {
    const digest = digestOf(poll);
    if (!this.periods.has(digest)) {
      const own = this.idle.filter((one) => digestOf(one) === digest);
      const times = own.filter(({ from }) => from === own[0]?.from).map(({ at }) => at);
      this.periods.set(digest, times.length === 1 ? IDLE_TIME / 1.2 : Math.max(0, ...gapsOf(times)));
    }
    return this.periods.get(digest) as Micros;
  }

  /** Work is a timed job's if it follows a pause that is longer than the interval of its poller. */
  private learn(shape: string, execution: Execution): void {
    const { quiet, timers } = this.lab.habits;
    const end = execution.exchanges[0]?.end ?? Infinity;
    let longest = 0;
    let previous = end;
    for (const call of backgroundOf(execution)) {
      const gap = Math.max(0, call.at - previous);
      const period = this.periodBefore(call, execution);
      if (gap > Math.max(WATCH.least, 1.2 * period)) {
        const delay = call.at - end;
        const timer = [Math.round(delay - period), Math.round(delay + 1.2 * period + SECOND)] as const;
        this.lab.learn({ timers: { ...timers, [shape]: timer } });
        this.timed.add(execution);
        break;
      }
      longest = Math.max(longest, 2 * QUIET, 1.5 * gap, 1.2 * period);
      previous = Math.max(previous, call.at);
    }
    if (longest > (quiet[shape] ?? 0)) this.lab.learn({ quiet: { ...quiet, [shape]: Math.round(longest) } });
  }

  /** Returns the interval of the idle query that has led to a call, or 0. */
  private periodBefore(call: GatedCall, { allCalls, calls }: Execution): Micros {
    const written = footprintOf(calls.filter(({ at }) => at < call.at)).writes;
    const isRecent = ({ at, from }: GatedCall): boolean =>
      from === call.from && at <= call.at && at > call.at - REACTION;
    const poll = allCalls.findLast(
      (one) =>
        isRecent(one) &&
        !calls.includes(one) &&
        this.periodOf(one) > 0 &&
        intersects(footprintOf([one]).reads, written),
    );
    return poll === undefined ? 0 : this.periodOf(poll);
  }
}
