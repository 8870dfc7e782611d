/** Varies the seed, the faults and the length of a run. A change that only fits one run then fails. */
import type { Fault, Micros } from '../../sim/index.ts';
import type { Design, Values } from '../core/design.ts';
import { FOREVER } from '../core/special-values.ts';
import { withParams } from '../language/overrides.ts';
import { SLOWDOWNS, type Trial } from './trial-metrics.ts';
import { decidedFields } from './owners.ts';

/** The times and the strength of a fault, in a design or in a schedule. */
interface Timing {
  readonly kind?: string;
  readonly at?: unknown;
  readonly for?: unknown;
  readonly by?: unknown;
  readonly delay?: unknown;
  readonly extra?: unknown;
  readonly factor?: unknown;
}

const microseconds = (time: number): string => `${Math.round(time)}us`;

const timingsOf = (design: Design, { faults }: Trial): readonly Timing[] =>
  faults ?? design.faults.map(({ kind, on, values }) => (on.length === 0 ? {} : { ...values, kind }));

/** Returns the length of the longest fault that ends during the run, or 0. */
export function longestFaultOf(design: Design, trial: Trial): Micros {
  const effective = withParams(design, trial.params);
  const lengths = timingsOf(effective, trial).map(({ at, for: length }) =>
    Number(at) + Number(length) < effective.run ? Number(length) : 0,
  );
  return Math.max(0, ...lengths);
}

type Changes = Record<string, number>;

/** Returns the delay or the factor of a slowdown, multiplied by `scale`. A design has both in `by`. */
function slownessOf({ kind = '', by, ...scheduled }: Timing, scale: number): Changes {
  if (scale === 1) return {};
  const { delay, extra, factor } = typeof by === 'number' ? ({ factor: by } as Timing) : ((by ?? scheduled) as Timing);
  if (!SLOWDOWNS.includes(kind) && delay === undefined) return {};
  return {
    ...(typeof delay === 'number' && { delay: Math.round(delay * scale) }),
    ...(typeof extra === 'number' && { extra: Math.round(extra * scale) }),
    // A factor below 1 would make the node faster.
    ...(typeof factor === 'number' && factor > 1 && { factor: Math.max(1, Number((factor * scale).toPrecision(3))) }),
  };
}

function paramOf(index: number, name: string, amount: number): readonly [string, string] {
  if (name === 'factor') return [`faults.${index}.by`, `${amount}x`];
  return [`faults.${index}.${name === 'delay' ? 'by' : name}`, microseconds(amount)];
}

/** Returns the trial with every fault later by `shift`, and `factor` times as long and as slow. The run grows with them. */
export function withFaultsVaried(design: Design, trial: Trial, shift: Micros, factor = 1): Trial {
  const effective = withParams(design, trial.params);
  let growth = 0;
  const changes = timingsOf(effective, trial).map((timing) => {
    const { at, for: length } = timing;
    const times = slownessOf(timing, factor);
    if (typeof at !== 'number') return times;
    if (shift > 0) times['at'] = at + shift;
    if (factor === 1 || typeof length !== 'number' || at + length >= effective.run) return times;
    growth = Math.max(growth, length * (factor - 1));
    return { ...times, for: Math.round(length * factor) };
  });
  if (changes.every((times) => Object.keys(times).length === 0)) return trial;
  const params = { ...trial.params, duration: microseconds(effective.run + shift + growth) };
  if (trial.faults !== undefined)
    return { ...trial, params, faults: trial.faults.map((fault, i) => ({ ...fault, ...changes[i] }) as Fault) };
  const written = changes.flatMap((times, i) =>
    Object.entries(times).map(([name, amount]) => paramOf(i, name, amount)),
  );
  return { ...trial, params: { ...params, ...(Object.fromEntries(written) as Values) } };
}

/** A long run is between these multiples of the design's duration. */
const SHORTEST = 2;
const LONGEST = 6;

export interface LongRun {
  readonly trial: Trial;
  readonly durationUs: Micros;
  /** The field of a timer in the design or the change that even this run does not outlast. */
  readonly slowerTimer: string | undefined;
}

/** Returns a run in which the slowest timer expires twice after the last fault, as far as that is affordable. */
export function longRunOf(design: Design, trial: Trial): LongRun {
  const effective = withParams(design, trial.params);
  const ends = timingsOf(effective, trial).map(({ at, for: length }) => Number(at ?? 0) + Number(length ?? 0));
  const from = Math.max(0, ...ends.filter((end) => end < effective.run));
  const timers = decidedFields(effective).flatMap(({ field, value, isWritten }) => {
    const isTime = typeof value === 'number' && value < FOREVER && field.type.parse('1s') === 1e6;
    return isTime ? { name: field.name, time: value, isWritten } : [];
  });
  const most = LONGEST * effective.run;
  const reachable = timers.filter(({ time }) => from + time < most).map(({ time }) => from + 2 * time);
  const durationUs = Math.min(most, Math.max(SHORTEST * effective.run, ...reachable));
  return {
    trial: { ...trial, params: { ...trial.params, duration: microseconds(durationUs) } },
    durationUs,
    slowerTimer: timers.find(({ time, isWritten }) => isWritten && from + time >= most)?.name,
  };
}
