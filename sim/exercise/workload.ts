/**
 * Generates the calls of several callers, and starts them. A call has its own time, or follows the end of its caller's last one.
 * Removing a call therefore moves no other: one that has followed it starts at the time that its choice has recorded.
 */
import { Delay } from '../async/node-loop.ts';
import { hint } from '../base/nearest.ts';
import { durationText, ms } from '../base/time.ts';
import type { RandomStream } from '../random/stream.ts';
import type { Choices } from '../trace/exercise-record.ts';
import type { Calls, NamedAction } from './calls.ts';
import { MAX_MICROTASKS, type Chooser } from './chooser.ts';
import type { Context } from './dependency.ts';
import { after, microtaskText, sleep } from './waits.ts';

export const KEYS = ['a', 'b', 'c'] as const;

/** The number of calls, unless a limit needs more. */
export const USUAL_CALLS = 24;
/** A caller waits for the end of its last call for at most this many timescales. */
const LONGEST_AWAIT = 10;
/** Half of the runs that close the class do so within this share of their calls. */
const EARLY_SHARE = 1 / 6;
const CLOCK_STEPS = 2;
/** The place in a queue up to which a cancellation can meet the hand-over of a slot. */
const MAX_ENDS = 4;

/** The choice `call N`. Times are in milliseconds since the end of `setUp`. */
type CallChoice = {
  readonly action?: string | undefined;
  readonly key?: string | undefined;
  readonly at?: number | undefined;
  /** The choice of the call whose end it follows, and the time from that end. */
  readonly after?: string | undefined;
  readonly gap?: number | undefined;
  readonly microtasks?: number | undefined;
  /** Whether it comes after the class's timers that are due at the same time. */
  readonly late?: boolean | undefined;
  readonly cancel?: number | 'before' | undefined;
  /** The number of uses of fakes that end between the call and the wait for its cancellation. */
  readonly ends?: number | undefined;
};

interface Step extends CallChoice {
  readonly name: string;
  readonly id: number;
}

interface Parts extends Context {
  readonly calls: Calls;
  readonly actions: readonly NamedAction[];
}

export class Workload {
  private readonly parts: Parts;
  /** By the name of the call that they follow, or ''. */
  private readonly followers: ReadonlyMap<string, readonly Step[]>;
  private left: number;
  private finish: () => void = () => undefined;

  /** `most` is the largest number of calls. */
  constructor(parts: Parts, most: number) {
    const steps = planSteps(parts, most);
    const places = new Map(steps.map(({ name }, i) => [name, i]));
    const independent = ({ after: _after, gap: _gap, ...step }: Step): Step => step;
    const linked = steps.map((step, i) => ((places.get(step.after ?? '') ?? i) < i ? step : independent(step)));
    this.parts = parts;
    this.followers = Map.groupBy(linked, (step) => step.after ?? '');
    this.left = steps.length;
  }

  /** Resolves when the last call has started. */
  run(): Promise<void> {
    return new Promise((resolve) => {
      this.finish = resolve;
      if (this.left === 0) resolve();
      else this.release('');
    });
  }

  /** Steps the wall clock by up to `most` milliseconds. */
  stepClock(most: number): void {
    const { chooser, journal } = this.parts;
    for (let n = 1; n <= CLOCK_STEPS; n++) {
      const { at = 0, by } = chooser.choose(`clock step ${n}`, (random) => ({
        at: random.int(chooser.timescale * random.pick([1, 4, 16])),
        by: random.pick([-1, 1]) * random.between(1, Math.min(most, random.pick([chooser.timescale, most]))),
      }));
      if (by === undefined) continue;
      void sleep(journal.loop, ms(at)).then(() => {
        if (this.left === 0) return;
        journal.loop.node.clock.step(ms(by));
        journal.add('note', `the wall clock steps ${by < 0 ? 'back' : 'forward'} by ${durationText(ms(Math.abs(by)))}`);
      });
    }
  }

  /** Schedules the steps that follow a call. Those of one instant share a turn of the event loop. */
  private release(name: string): void {
    const { loop } = this.parts.journal;
    const waitOf = ({ at = 0, gap = 0 }: Step): number => (name === '' ? at : gap);
    const groups = Map.groupBy(this.followers.get(name) ?? [], (step) => `${waitOf(step)} ${step.late}`);
    for (const steps of groups.values()) {
      const first = steps[0] as Step;
      const begin = (): void => steps.forEach((step) => after(loop, -(step.microtasks ?? 0), () => this.perform(step)));
      const due = first.late === true ? (): void => loop.begin(new Delay(0), begin) : begin;
      if (waitOf(first) === 0) due();
      else loop.begin(new Delay(ms(waitOf(first))), due);
    }
  }

  private perform(step: Step): void {
    const { journal, chooser, stage, calls, actions } = this.parts;
    if (calls.isClosed) return;
    const { name, id, ...choice } = step;
    const { key = KEYS[0], cancel, ends, microtasks = 0 } = choice;
    const at = Math.round((journal.now - stage.start) / ms(1));
    let isReleased = !this.followers.has(name);
    const release = (): void => {
      if (isReleased) return;
      isReleased = true;
      this.release(name);
    };
    const action = actions.find((one) => one.name === step.action) as NamedAction;
    chooser.take(name, { ...choice, at: at || undefined });
    calls.perform({ id, action, key, cancel, ends, remark: microtaskText(-microtasks) }, release);
    if (!isReleased) journal.loop.begin(new Delay(ms(chooser.timescale * LONGEST_AWAIT)), release);
    this.left = calls.isClosed ? 0 : this.left - 1;
    if (this.left === 0) this.finish();
  }
}

function planSteps({ chooser, actions, journal }: Parts, most: number): Step[] {
  const steps: Step[] = [];
  const { count, callers } = chooser.style('size', (random) => ({
    count: Math.ceil(most / random.pick([1, 1, 2])),
    callers: random.pick([1, 2, 4]),
  }));
  for (const id of chooser.given === undefined
    ? Array.from({ length: count }, (_, i) => i + 1)
    : idsIn(chooser.given)) {
    const name = `call ${id}`;
    const choice = chooser.plan<CallChoice>(name, (random) => ({
      action: chooseAction(chooser, actions, random, id / count),
      key: random.pick(chooser.style('keys', (own) => [undefined, ...KEYS.slice(1, own.between(1, KEYS.length))])),
      ...chooseTime(chooser, random, steps[id - 1 - callers]),
      ...chooseCancellation(chooser, random),
    }));
    if (choice.action === undefined) continue;
    const names = actions.map((one) => one.name);
    if (!names.includes(choice.action))
      journal.reject(
        `the repro's ${name}`,
        choice.action,
        `one of the actions ${names.join(', ')}${hint(choice.action, names)}`,
      );
    steps.push({ ...choice, name, id });
  }
  return steps;
}

const idsIn = (choices: Choices): number[] =>
  Object.keys(choices)
    .flatMap((name) => (/^call [1-9]\d{0,8}$/.test(name) ? Number(name.slice('call '.length)) : []))
    .sort((a, b) => a - b);

/** `progress` goes from 0 to 1. A closing action ends the workload, so it is used once, in a third of the runs. */
function chooseAction(
  chooser: Chooser,
  actions: readonly NamedAction[],
  random: RandomStream,
  progress: number,
): string {
  const { pool, closing, closesAt } = chooser.style('actions', (own) => {
    const open = actions.filter(({ marks }) => !marks.has('closing'));
    const closers = actions.filter(({ marks }) => marks.has('closing'));
    const weightOf = (index: number): number => own.pick(index === 0 ? [2, 4, 4] : [1, 1, 4]);
    return {
      pool: open.flatMap((action, index) => Array<NamedAction>(weightOf(index)).fill(action)),
      closing: closers.length > 0 && own.chance(1 / 3) ? own.pick(closers) : undefined,
      // Closing during the first calls meets a class that is still starting.
      closesAt: own.next() * own.pick([1, EARLY_SHARE]),
    };
  });
  return (closing !== undefined && progress >= closesAt ? closing : random.pick(pool)).name;
}

/** `last` is the previous call of the same caller. */
function chooseTime(chooser: Chooser, random: RandomStream, last: Step | undefined): CallChoice {
  // A class may have timeouts that are much longer than its timescale.
  const unit = chooser.style('unit of gaps', (own) =>
    own.chance(0.7) ? chooser.timescale : own.pick([10 * chooser.timescale, ...chooser.periods]),
  );
  const wait = chooser.wait('gaps', random, unit);
  const awaits = random.chance(chooser.style('awaits', (own) => own.pick([0, 0.5, 1])));
  const base: CallChoice = last !== undefined && awaits ? { after: last.name } : { ...last };
  const field = base.after === undefined ? 'at' : 'gap';
  return {
    after: base.after,
    [field]: (base[field] ?? 0) + Math.max(0, wait) || undefined,
    microtasks: (wait > 0 ? 0 : (base.microtasks ?? 0) - wait) || undefined,
    late: wait > 0 ? random.chance(0.5) : base.late,
  };
}

/** A class hands a slot to a waiting call when a fake ends, so some cancellations come a few microtasks after that. */
function chooseCancellation(chooser: Chooser, random: RandomStream): CallChoice {
  if (!random.chance(chooser.style('cancellations', (own) => own.pick([0, 0.2, 0.6])))) return {};
  if (random.chance(chooser.style('hand-overs', (own) => own.pick([0, 0.3, 0.9]))))
    return { ends: random.between(1, MAX_ENDS), cancel: 0 - random.int(MAX_MICROTASKS + 1) };
  return { cancel: random.chance(0.1) ? 'before' : chooser.wait('cancellations', random) };
}
