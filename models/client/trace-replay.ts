/**
 * Trace replay: operations are scheduled at the times in an access log, an earlier run or a published trace. A trace
 * captures bursts, peak hours and hot keys together, which no simple distribution does. It cannot react to the system,
 * so it is always an open loop.
 */
import {
  ConfigError,
  NEVER,
  checkOptions,
  numberWithin,
  parseDuration,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';
import type { AnyArrivals, ArrivalProcess } from './arrivals.ts';

/** One request in a trace. */
export interface RecordedRequest {
  /** The time since the start of the trace. */
  readonly at: Micros;
  /** The key that the request accessed. */
  readonly key?: string;
}

export interface ReplayOptions {
  /** The requests in time order, at least one. */
  readonly recording: readonly RecordedRequest[];
  /**
   * The playback speed. Must be positive.
   * @defaultValue `1`
   */
  readonly speed?: number;
  /**
   * The period after which the trace repeats. It must be longer than the trace.
   * @defaultValue The trace plays once.
   */
  readonly repeat?: Duration;
}

const REPLAY_OPTIONS: OptionFields<ReplayOptions> = {
  recording: 'a list of recorded operations',
  speed: true,
  repeat: true,
};

interface ReplayState {
  /** The index of the latest scheduled arrival, counted across repetitions, or −1 before the first. */
  index: number;
}

/**
 * Creates arrivals that replay a recorded trace from the start of the workload. Each operation receives its trace index
 * as `intended.entry`.
 * @throws ConfigError if an option is invalid.
 */
export function replayTrace(options: ReplayOptions): AnyArrivals {
  checkOptions(options, REPLAY_OPTIONS, 'replayTrace');
  const { recording, speed = 1, repeat } = options;
  const { length } = recording;
  if (length === 0) throw new ConfigError('replayTrace.recording', recording, 'at least one entry');
  const wrong = recording.findIndex(({ at }, i) => !(at >= (recording[i - 1]?.at ?? 0) && at <= NEVER));
  if (wrong >= 0)
    throw new ConfigError(
      `replayTrace.recording[${wrong}].at`,
      recording[wrong]?.at,
      'a time no earlier than the previous entry',
    );
  numberWithin(speed, 'replayTrace.speed', { above: 0 });
  const last = recording[length - 1] as RecordedRequest;
  const period = repeat === undefined ? NEVER : parseDuration(repeat, 'replayTrace.repeat');
  if (period <= last.at)
    throw new ConfigError('replayTrace.repeat', repeat, `longer than the recording, ${last.at} µs`);
  const timeOf = (index: number): number => {
    if (index >= length && repeat === undefined) return NEVER;
    return (Math.floor(index / length) * period + (recording[index % length] as RecordedRequest).at) / speed;
  };
  /** Returns the index of the first entry at or after a time. */
  const firstFrom = (time: number): number => {
    const round = repeat === undefined ? 0 : Math.max(0, Math.floor((time * speed) / period));
    const within = recording.findIndex((_, i) => timeOf(round * length + i) >= time);
    return within < 0 ? (round + 1) * length : round * length + within;
  };
  const process: ArrivalProcess<ReplayState> = {
    name: 'replayed',
    init: () => ({ index: -1 }),
    gap(state, { after, from, factor }) {
      const before = state.index;
      state.index = before < 0 ? firstFrom(after - from) : before + 1;
      const at = timeOf(state.index);
      if (at >= NEVER) return NEVER;
      return (before < 0 ? from + at - after : at - timeOf(before)) / factor;
    },
    entry: ({ index }) => index % length,
  };
  return process as AnyArrivals;
}

/** A decimal number, as programs and spreadsheets print it: `0.5`, `.5`, `5e-05`. */
const SECONDS = /^\+?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?$/i;

/**
 * Parses a trace with one request per line: the seconds since the start, then optionally whitespace and a key, as in
 * `0.0153 /index`. Empty lines and comments that start with `#` are ignored.
 * @throws ConfigError with the line number if a line is invalid.
 */
export function parseRecording(text: string): readonly RecordedRequest[] {
  const recording: RecordedRequest[] = [];
  for (const [i, line] of text.split(/\r\n|[\n\r\u0085\u2028\u2029]/).entries()) {
    const [, seconds, key] = /^\s*(\S+)(?:\s+(\S.*?))?\s*$/.exec(line.replace(/(^|\s)#.*$/, '')) ?? [];
    if (seconds === undefined) continue;
    const at = SECONDS.test(seconds) ? Math.round(Number(seconds) * 1e6) : NaN;
    if (!(at >= (recording.at(-1)?.at ?? 0) && at <= NEVER))
      throw new ConfigError(
        `recording: line ${i + 1}`,
        line,
        'a time in seconds, no earlier than the previous line, and an optional key',
      );
    recording.push({ at, ...(key === undefined ? {} : { key }) });
  }
  return recording;
}
