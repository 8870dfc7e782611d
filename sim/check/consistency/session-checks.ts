/** The session models as checks of a scenario: `read`, `write` and `cas` are judged, other operations are left out. */
import { wholeNumber } from '../../base/numbers.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { durationText, parseDuration, type Duration } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';
import type { Check } from '../core/check.ts';
import { checkStaleness, checkVersionsBehind } from './bounded-staleness.ts';
import { checkGuarantee } from './check-guarantee.ts';
import { SEQUENTIAL_OPTIONS, checkCausal, checkSequential, type SequentialOptions } from './check-sessions.ts';
import { noneAnswered, nothingJudged } from '../core/not-evaluated.ts';
import type { ConsistencyResult } from './consistency-witness.ts';
import { SESSION_OPTIONS, type SessionOptions } from './session-steps.ts';
import { VERSION_OPTIONS, type VersionOptions } from './session-versions.ts';

const JUDGED: readonly string[] = ['read', 'write', 'cas'];
/** Writes by themselves contradict nothing, unless they return versions. */
const TELLING: readonly string[] = ['read', 'cas'];

function historyCheck(
  name: string,
  promise: string,
  decide: (operations: readonly Operation[]) => ConsistencyResult,
  telling = TELLING,
): Check {
  return {
    name,
    kind: 'history',
    promise,
    begin: (view) => ({
      finish() {
        const result = decide(view.operations.filter(({ f }) => JUDGED.includes(f)));
        const wasAnswered = view.operations.some(({ f, outcome }) => outcome === 'ok' && telling.includes(f));
        if (result.status === 'held' && !wasAnswered)
          return nothingJudged({ name, kind: 'history' }, noneAnswered(telling, view.operations));
        return { check: name, kind: 'history', ...result };
      },
    }),
  };
}

const tellingWith = ({ version }: VersionOptions): readonly string[] => (version === undefined ? TELLING : JUDGED);

/** All operations in one order that keeps each session's own; every read returns the latest write (Lamport, 1979). */
export function sequential(options: SequentialOptions = {}): Check {
  checkOptions(options, SEQUENTIAL_OPTIONS, 'sequential');
  return historyCheck(
    'sequentially consistent',
    'one order of all operations keeps every session’s order and explains every read',
    (ops) => checkSequential(ops, options),
  );
}

/** No read returns a value that a write in its causal past had replaced (CC). Needs unique values. */
export function causal(options: SessionOptions = {}): Check {
  checkOptions(options, SESSION_OPTIONS, 'causal');
  return historyCheck('causally consistent', 'no read returns what a write in its causal past had replaced', (ops) =>
    checkCausal(ops, 'causal', options),
  );
}

/** Causal, and all replicas agree on one order of the writes (CCv, causal+). Needs unique values. */
export function causalPlus(options: SessionOptions = {}): Check {
  checkOptions(options, SESSION_OPTIONS, 'causalPlus');
  return historyCheck('causal+ consistent', 'causal, and one order of the writes for all', (ops) =>
    checkCausal(ops, 'causal+', options),
  );
}

/** Each session sees all writes in one order that extends the causal order (CM). Needs unique values. */
export function causalMemory(options: SessionOptions = {}): Check {
  checkOptions(options, SESSION_OPTIONS, 'causalMemory');
  return historyCheck(
    'causal memory',
    'each session sees all writes in one order that extends the causal order',
    (ops) => checkCausal(ops, 'causal memory', options),
  );
}

/** Each session sees all writes in one order that extends the session orders (pipelined RAM). Needs unique values. */
export function pram(options: SessionOptions = {}): Check {
  checkOptions(options, SESSION_OPTIONS, 'pram');
  return historyCheck(
    'PRAM consistent',
    'each session sees every other session’s writes in the order in which they were made',
    (ops) => checkCausal(ops, 'pram', options),
  );
}

/** A session's reads return nothing older than its own writes. Needs unique values, or `version`. */
export function readYourWrites(options: VersionOptions = {}): Check {
  checkOptions(options, VERSION_OPTIONS, 'readYourWrites');
  return historyCheck(
    'read your writes',
    'a session reads nothing older than what it wrote',
    (ops) => checkGuarantee(ops, 'read your writes', options),
    tellingWith(options),
  );
}

/** A session's reads of a key never go back. Needs unique values, or `version`. */
export function monotonicReads(options: VersionOptions = {}): Check {
  checkOptions(options, VERSION_OPTIONS, 'monotonicReads');
  return historyCheck(
    'monotonic reads',
    'a session reads nothing older than what it had read',
    (ops) => checkGuarantee(ops, 'monotonic reads', options),
    tellingWith(options),
  );
}

/** A session's writes are seen in the order in which it made them. Needs unique values, or `version`. */
export function monotonicWrites(options: VersionOptions = {}): Check {
  checkOptions(options, VERSION_OPTIONS, 'monotonicWrites');
  return historyCheck(
    'monotonic writes',
    'a session’s writes are seen in order',
    (ops) => checkGuarantee(ops, 'monotonic writes', options),
    tellingWith(options),
  );
}

/** A write is seen only after what its session had read before it. Needs unique values, or `version`. */
export function writesFollowReads(options: VersionOptions = {}): Check {
  checkOptions(options, VERSION_OPTIONS, 'writesFollowReads');
  return historyCheck(
    'writes follow reads',
    'a write is seen after what its session had read',
    (ops) => checkGuarantee(ops, 'writes follow reads', options),
    tellingWith(options),
  );
}

export type StalenessOptions =
  | {
      /** How old a read may be, in virtual time. */ readonly within: Duration;
      readonly initial?: unknown;
      /** Search steps, for repeated values. Default: 2,000,000. */ readonly budget?: number;
    }
  | ({ /** How many versions behind a read may be: 0 or more. */ readonly versions: number } & VersionOptions);

const STALENESS_OPTIONS: OptionFields<StalenessOptions> = {
  within: true,
  initial: true,
  budget: true,
  versions: true,
  version: true,
};

/** Reads are at most so old, or so many versions behind. Throws ConfigError for a bound that is none. */
export function boundedStaleness(options: StalenessOptions): Check {
  checkOptions(options, STALENESS_OPTIONS, 'boundedStaleness');
  if ('within' in options) {
    const { within: given, ...others } = options;
    checkOptions(others, { initial: true, budget: true }, 'boundedStaleness');
    const within = parseDuration(given, 'boundedStaleness.within');
    const bound = durationText(within);
    return historyCheck(`staleness within ${bound}`, `no read is staler than ${bound}`, (ops) =>
      checkStaleness(ops, within, others),
    );
  }
  const { versions, ...others } = options;
  checkOptions(others, VERSION_OPTIONS, 'boundedStaleness');
  wholeNumber(versions, 'boundedStaleness.versions', { least: 0 }, 'a whole number of versions');
  const bound = `${versions} ${versions === 1 ? 'version' : 'versions'}`;
  return historyCheck(
    `staleness within ${bound}`,
    `no read is more than ${bound} behind`,
    (ops) => checkVersionsBehind(ops, versions, others),
    tellingWith(others),
  );
}
