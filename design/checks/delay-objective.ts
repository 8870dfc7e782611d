/** The part that the SLOs on waiting times share: a limit, counts in constant memory, and the verdict. */
import { withPlot, type Sample } from '../../sim/check/core/plot.ts';
import {
  checkFraction,
  durationText,
  parseDuration,
  type Check,
  type Duration,
  type Micros,
  type OptionFields,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import {
  SloWindows,
  windowOf,
  windowProblem,
  windowText,
  type WindowOption,
} from '../../sim/check/core/slo-windows.ts';
import { SloBreach } from '../../sim/check/core/slo-breach.ts';
import { withOutage } from '../../sim/internal.ts';
import { SloCourse } from '../../sim/check/core/slo-course.ts';

/** The options that every SLO on a waiting time has. */
export interface DelayOptions extends WindowOption {
  /** The name of the check. */
  readonly name: string;
  /** The longest acceptable delay. */
  readonly within: Duration;
  /**
   * The fraction of the delays that must be within the limit.
   * @defaultValue `0.99`
   */
  readonly share?: number;
}

export const DELAY_OPTIONS: OptionFields<DelayOptions> = {
  name: 'the name of the check',
  within: 'a duration such as "5s"',
  share: true,
  window: true,
};

/** The words in which a check reports its delays. */
export interface DelayWords {
  /** The things that wait, such as `messages`. */
  readonly items: string;
  /** The event that ends a wait, such as `delivered`. */
  readonly done: string;
  /** The place in which they wait, such as `in jobs`. */
  readonly place: string;
  /** The reason for an undecided verdict. */
  readonly nothing: string;
  readonly nodes: readonly string[];
  readonly overloadAdvice?: string | undefined;
  /** Set if the time includes the work, and not only the wait for it. */
  readonly isCompletion?: true;
}

const percentText = (share: number): string => `${Number((100 * share).toFixed(3))} %`;

/** 99.9 / 100 is above 999 / 1000 in floating point. */
const ROUNDING = 1e-14;

/** Counts the delays of one run. */
export class Delays {
  count = 0;
  late = 0;
  longest: Micros = 0;
  pending = 0;
  /** The items that were lost or dropped. */
  lost = 0;
  /** The items that are late and still wait at the end of the run. */
  overdue = 0;
  /** A late item is represented by the time at which it passed the limit. */
  readonly breach: SloBreach<Micros>;
  readonly windows: SloWindows<Micros> | undefined;
  /** Why the run cannot be evaluated. */
  readonly problem: string | undefined;
  readonly view: RunView;
  readonly course: SloCourse | undefined;
  redeliveries: SloCourse | undefined = undefined;
  readonly samples: Sample[] = [];
  private readonly within: Micros;
  private readonly isCompletion: boolean;
  /** The longest time for which an item is part of the backlog. A job that always fails is late, but is no sign of overload. */
  private readonly backlogLimit: Micros;

  constructor({ within, window, words }: DelayObjective, view: RunView) {
    const { end, steadyState } = view;
    this.view = view;
    this.course = steadyState && new SloCourse(end);
    this.windows = window === undefined ? undefined : new SloWindows(window);
    this.breach = new SloBreach(end);
    this.problem = windowProblem(window, end);
    this.within = within;
    this.isCompletion = words.isCompletion === true;
    this.backlogLimit = words.isCompletion ? within : Infinity;
  }

  /** Records a wait that has ended. An item that is `lost` is late, however briefly it waited. */
  record(from: Micros, to: Micros, isLost = false): void {
    this.count++;
    if (this.view.wantsPlots === true) this.samples.push({ at: to, value: to - from, limit: this.within });
    if (!isLost || !this.isCompletion) this.longest = Math.max(this.longest, to - from);
    const isLate = to - from > this.within || isLost;
    const lateAt = Math.min(to, from + this.within);
    (this.windows ?? this.breach).add(from, isLate ? lateAt : undefined, lateAt);
    this.course?.add(from, Math.min(to, from + this.backlogLimit), isLate);
    if (isLost) this.lost++;
    if (isLate) this.late++;
  }

  /** Records deliveries that end no wait, but keep the consumers busy. */
  recordRedeliveries(count: number, at: Micros): void {
    if (this.course === undefined) return;
    for (let i = 0; i < count; i++) (this.redeliveries ??= new SloCourse(this.view.end)).add(at, at, false);
  }

  /** Records a wait that continues at the end of the run. It is ignored if it could still end in time. */
  recordUnfinished(from: Micros, end: Micros): void {
    this.pending++;
    if (end - from > this.within) {
      this.overdue++;
      this.record(from, end);
    } else this.course?.add(from, end, false);
  }
}

export class DelayObjective {
  readonly within: Micros;
  readonly window: Micros | undefined;
  readonly words: DelayWords;
  readonly share: number;
  private readonly name: string;

  /** @throws ConfigError if an option is invalid. `where` is the name of the function that received them. */
  constructor(options: DelayOptions, where: string, words: DelayWords) {
    this.name = options.name;
    this.within = parseDuration(options.within, `${where}.within`);
    this.share = checkFraction(options.share ?? 0.99, `${where}.share`);
    this.window = windowOf(options, where);
    this.words = words;
  }

  /** The fields that describe the check. */
  get description(): Omit<Check, 'begin'> {
    const { items, place, done } = this.words;
    const promise = `${percentText(this.share)} of the ${items} ${place} are ${done} within ${durationText(this.within)}${windowText(this.window)}`;
    return { name: this.name, kind: 'slo', needsHistory: false, promise };
  }

  verdict(delays: Delays): Verdict {
    const { view, samples } = delays;
    const title = `${this.words.isCompletion ? 'Completion time' : 'Wait'} ${this.words.place}`;
    return withPlot(this.evaluate(delays), view, () => ({ title, kind: 'waits', samples }));
  }

  /** Continues the sentence "98 % of 260 messages". `period` names the worst window. */
  private outcomeText({ longest, lost, overdue }: Delays, period: string): string {
    const { place, isCompletion } = this.words;
    const limit = durationText(this.within);
    if (!isCompletion)
      return `waited at most ${limit} ${place}${period}; the longest wait was ${durationText(longest)}`;
    return [
      `${place} completed within ${limit}${period}`,
      ...(longest > 0 ? [`the longest took ${overdue > 0 ? 'at least ' : ''}${durationText(longest)}`] : []),
      ...(overdue > 0 ? [`${overdue} overdue at the end`] : []),
      ...(lost > 0 ? [`${lost} dead-lettered or dropped`] : []),
    ].join('; ');
  }

  private evaluate(delays: Delays): Verdict {
    const { pending, problem } = delays;
    const { window } = this;
    const { total: count = delays.count, bad: late = delays.late, text = '' } = delays.windows?.worst() ?? {};
    const { items, done, nothing, nodes } = this.words;
    const base = { check: this.name, kind: 'slo', ...(pending === 0 ? {} : { pending }) } as const;
    if (count === 0 || problem !== undefined)
      return { ...base, status: 'undecided', unjudged: true, message: `not evaluated: ${problem ?? nothing}` };
    const value = (count - late) / count;
    const limit = durationText(this.within);
    const metric = `${items} ${done} within ${limit}`;
    const measured = {
      metric,
      value,
      comparison: '>=',
      threshold: this.share,
      unit: 'ratio',
      ...(window === undefined ? {} : { window }),
    } as const;
    const message = `${percentText(value)} of ${count} ${items} ${this.outcomeText(delays, text)}`;
    if (value >= this.share - ROUNDING) {
      const { course, redeliveries, view } = delays;
      const held: Verdict = { ...base, status: 'held', message, measured };
      const evidence = course && {
        course,
        redeliveries,
        items,
        budget: 1 - this.share,
        within: this.within,
        waiting: pending,
        overloadAdvice: this.words.overloadAdvice,
      };
      return (evidence && view.steadyState?.judge(held, evidence)) ?? held;
    }
    const counted = delays.windows ?? delays.breach;
    const { misses, at } = counted.onset({ share: 1 - this.share, faults: delays.view.faults });
    const witness = { sentence: message, at: Math.min(at, ...misses.map((miss) => miss.at)), operations: [], nodes };
    const missed: Verdict = { ...base, status: 'violated', message, measured, witness };
    // Work that was dropped is no outage that ends.
    return delays.lost > 0 ? missed : withOutage(missed, counted, 1 - this.share, delays.view);
  }
}
