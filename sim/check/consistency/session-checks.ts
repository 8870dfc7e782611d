/**
 * Scenario checks for session and causal consistency models. They consider `read`, `write` and `cas`, and ignore other
 * operations.
 */
import { wholeNumber } from '../../base/numbers.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { durationText, parseDuration, type Duration } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';
import type { Check } from '../core/check.ts';
import { checkStaleness, checkVersionsBehind } from './bounded-staleness.ts';
import { checkGuarantee, writeOrderOf } from './check-guarantee.ts';
import { SEQUENTIAL_OPTIONS, checkCausal, checkSequential, type SequentialOptions } from './check-sessions.ts';
import { noneSucceeded, notEvaluated } from '../core/not-evaluated.ts';
import { ignoredUpdates } from '../core/operation-names.ts';
import type { ConsistencyResult } from './consistency-witness.ts';
import { SESSION_OPTIONS, type SessionOptions } from './session-steps.ts';
import {
  SESSION_READ_OPTIONS,
  VERSION_OPTIONS,
  type SessionReadOptions,
  type VersionOptions,
} from './session-versions.ts';

const CHECKED: readonly string[] = ['read', 'write', 'cas'];

/** Returns why a history has no operation that could reveal a violation, or undefined if it has one. */
type MissingEvidence = (operations: readonly Operation[]) => string | undefined;

/** `numbered` lists the operations that count with version numbers, where a compare-and-set is only a write. */
function missingEvidence({ version }: VersionOptions, numbered: readonly string[] = ['read']): MissingEvidence {
  const informative = version === undefined ? ['read', 'cas'] : numbered;
  return (operations) => {
    const succeeded = operations.filter(({ f, outcome }) => outcome === 'ok' && informative.includes(f));
    if (succeeded.length === 0) return noneSucceeded(informative, operations);
    if (version === undefined) return undefined;
    // The checkers never ask for the version of a read without a result.
    const hasVersion = succeeded.some(
      (op) => (op.f !== 'read' || op.output !== undefined) && version(op) !== undefined,
    );
    return hasVersion
      ? undefined
      : `no successful ${informative.join(' or ')} has a version number; check the \`version\` option`;
  };
}

function historyCheck(
  name: string,
  promise: string,
  decide: (operations: readonly Operation[]) => ConsistencyResult,
  findMissing: MissingEvidence = missingEvidence({}),
): Check {
  return {
    name,
    kind: 'history',
    promise,
    begin: (view) => ({
      finish() {
        const result = decide(view.operations.filter(({ f }) => CHECKED.includes(f)));
        const missing = result.status === 'held' ? findMissing(view.operations) : undefined;
        if (missing !== undefined) return notEvaluated({ name, kind: 'history' }, missing);
        const misnamed = ignoredUpdates({ operations: CHECKED, blind: ['write'] }, view.operations, result);
        if (misnamed !== undefined) return notEvaluated({ name, kind: 'history' }, misnamed);
        return { check: name, kind: 'history', ...result };
      },
    }),
  };
}

/**
 * Checks sequential consistency (Lamport, 1979): all operations have a total order that respects each session's order
 * and in which every read returns the latest write.
 */
export function sequential(options: SequentialOptions = {}): Check {
  checkOptions(options, SEQUENTIAL_OPTIONS, 'sequential');
  return historyCheck(
    'sequentially consistent',
    'all operations have a total order that respects each session’s order and explains every read',
    (ops) => checkSequential(ops, options),
  );
}

/**
 * Checks causal consistency (CC): no read returns a value that was overwritten in its causal past. Written values must
 * be unique.
 */
export function causal(options: SessionOptions = {}): Check {
  checkOptions(options, SESSION_OPTIONS, 'causal');
  return historyCheck('causally consistent', 'no read returns a value that was overwritten in its causal past', (ops) =>
    checkCausal(ops, 'causal', options),
  );
}

/**
 * Checks causal+ consistency (CCv): the history is causally consistent, and all replicas agree on one order of the
 * writes. Written values must be unique.
 */
export function causalPlus(options: SessionOptions = {}): Check {
  checkOptions(options, SESSION_OPTIONS, 'causalPlus');
  return historyCheck(
    'causal+ consistent',
    'the history is causally consistent, and all sessions agree on one order of the writes',
    (ops) => checkCausal(ops, 'causal+', options),
  );
}

/**
 * Checks causal memory (CM): each session sees all writes in one order that extends the causal order. Written values
 * must be unique.
 */
export function causalMemory(options: SessionOptions = {}): Check {
  checkOptions(options, SESSION_OPTIONS, 'causalMemory');
  return historyCheck(
    'causal memory',
    'each session sees all writes in one order that extends the causal order',
    (ops) => checkCausal(ops, 'causal memory', options),
  );
}

/**
 * Checks PRAM (pipelined RAM, or FIFO) consistency: each session sees all writes in one order that extends the session
 * orders. Written values must be unique.
 */
export function pram(options: SessionOptions = {}): Check {
  checkOptions(options, SESSION_OPTIONS, 'pram');
  return historyCheck(
    'PRAM consistent',
    'each session sees every other session’s writes in the order in which they were made',
    (ops) => checkCausal(ops, 'pram', options),
  );
}

/**
 * Checks read-your-writes consistency: a session never reads a value older than its own latest write. It needs unique
 * values or the `version` option.
 */
export function readYourWrites(options: SessionReadOptions = {}): Check {
  checkOptions(options, SESSION_READ_OPTIONS, 'readYourWrites');
  writeOrderOf(options);
  return historyCheck(
    'read your writes',
    'a session never reads a value older than its own writes',
    (ops) => checkGuarantee(ops, 'read your writes', options),
    missingEvidence(options),
  );
}

/**
 * Checks monotonic reads: a session never reads a value of a key that is older than one it has already read. It needs
 * unique values or the `version` option.
 */
export function monotonicReads(options: SessionReadOptions = {}): Check {
  checkOptions(options, SESSION_READ_OPTIONS, 'monotonicReads');
  writeOrderOf(options);
  return historyCheck(
    'monotonic reads',
    'a session never reads a value older than one it has already read',
    (ops) => checkGuarantee(ops, 'monotonic reads', options),
    missingEvidence(options),
  );
}

/**
 * Checks monotonic writes: a session's writes become visible in the order in which it made them. It needs unique values
 * or the `version` option.
 */
export function monotonicWrites(options: VersionOptions = {}): Check {
  checkOptions(options, VERSION_OPTIONS, 'monotonicWrites');
  return historyCheck(
    'monotonic writes',
    'a session’s writes are seen in order',
    (ops) => checkGuarantee(ops, 'monotonic writes', options),
    missingEvidence(options, CHECKED),
  );
}

/**
 * Checks writes-follow-reads consistency: a write becomes visible only after the writes that its session had read
 * before it. It needs unique values or the `version` option.
 */
export function writesFollowReads(options: VersionOptions = {}): Check {
  checkOptions(options, VERSION_OPTIONS, 'writesFollowReads');
  return historyCheck(
    'writes follow reads',
    'a write becomes visible only after the writes that its session had read',
    (ops) => checkGuarantee(ops, 'writes follow reads', options),
    missingEvidence(options),
  );
}

export type StalenessOptions =
  | {
      /** The maximum staleness of a read, in virtual time. */ readonly within: Duration;
      /** The value of every key before its first write. @defaultValue `null` */
      readonly initial?: unknown;
      /** The maximum number of search steps, which are needed only if values repeat. @defaultValue `2_000_000` */ readonly budget?: number;
    }
  | ({
      /** The maximum number of versions that a read may be behind: 0 or more. */ readonly versions: number;
    } & VersionOptions);

const STALENESS_OPTIONS: OptionFields<StalenessOptions> = {
  within: true,
  initial: true,
  budget: true,
  versions: true,
  version: true,
};

/**
 * Checks bounded staleness: no read is more than a given time, or a given number of versions, out of date.
 * @throws ConfigError if the bound is invalid.
 */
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
  wholeNumber(versions, 'boundedStaleness.versions', { min: 0 }, 'an integer number of versions');
  const bound = `${versions} ${versions === 1 ? 'version' : 'versions'}`;
  return historyCheck(
    `staleness within ${bound}`,
    `no read is more than ${bound} behind`,
    (ops) => checkVersionsBehind(ops, versions, others),
    missingEvidence(others),
  );
}
