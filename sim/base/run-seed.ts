/**
 * A search states the conditions of a run in its seed. The seed and the faults are thus all that a repro, a command line
 * or a regression test needs.
 *
 * - `1/tr4`: the `t` varies the timing of programs.
 * - `1/storm4`: the run is a storm, so its SLOs are not evaluated.
 * - `1/r4/+2s`: faults may occur at any time of the workload, and the run lasts 2 s longer for recovery.
 * - `1/r4/+2s-load`: the same, and the workload continues in that time.
 *
 * Stored files depend on these suffixes. Add no others: a new condition is an option of the run, and a field of its repro.
 */
import { durationText, ms, parseDuration, type Micros } from './time.ts';

/** The time by which a run outlasts its scenario's `duration`. */
export interface Extension {
  readonly by: Micros;
  /** Whether `build` receives the longer duration. */
  readonly hasLoad: boolean;
}

/** What a seed states about its run. */
export interface RunConditions {
  /** The seed without its extension. Random streams derive from it, so an extension changes no earlier event. */
  readonly base: string;
  readonly extension: Extension | undefined;
  readonly isStorm: boolean;
  readonly variesTiming: boolean;
}

const EXTENSION = /\/\+(\d+(?:\.\d+)?(?:us|µs|ms|s|m|min|h))(-load)?$/;
const STORM = /\/t?storm\d+(~\d+)*$/;
const VARIED_TIMING = /\/t([a-z]|storm)?\d+$/;

export function conditionsOf(seed: string): RunConditions {
  const [suffix = '', by, load] = EXTENSION.exec(seed) ?? [];
  const base = seed.slice(0, seed.length - suffix.length);
  return {
    base,
    extension: by === undefined ? undefined : { by: parseDuration(by, 'seed'), hasLoad: load !== undefined },
    isStorm: STORM.test(base),
    variesTiming: VARIED_TIMING.test(base),
  };
}

export const withExtension = (seed: string, extension: Extension | undefined): string =>
  extension === undefined ? seed : `${seed}/+${durationText(extension.by)}${extension.hasLoad ? '-load' : ''}`;

/** Returns the seed of the same run, which lasts longer by this time. */
export function extendedBy(seed: string, added: Micros): string {
  const { base, extension = { by: 0, hasLoad: false } } = conditionsOf(seed);
  return withExtension(base, { ...extension, by: Math.ceil((extension.by + added) / ms(1)) * ms(1) });
}

/** Returns a seed with other random streams. A storm stays a storm, and the run keeps its length. */
export function siblingSeed(seed: string, k: number): string {
  const { base, extension } = conditionsOf(seed);
  return withExtension(`${base}~${k}`, extension);
}

/** Returns the end of a run, and the duration for which its workload is built. `declared` is the scenario's duration. */
export function runLength(seed: string, declared: Micros): { readonly end: Micros; readonly duration: Micros } {
  const { by = 0, hasLoad = false } = conditionsOf(seed).extension ?? {};
  return { end: declared + by, duration: hasLoad ? declared + by : declared };
}

/** Returns the scenario's duration, given the end of a run. */
export const declaredLength = (seed: string, end: Micros): Micros => end - (conditionsOf(seed).extension?.by ?? 0);
