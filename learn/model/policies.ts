/** Infers the timeouts and retries of calls from their failed attempts. */
import type { Micros } from '../../sim/index.ts';
import { plural } from '../../sim/base/text.ts';
import { countOf, largestGroups, medianOf, quantilesOf, sumOf } from '../base/collections.ts';
import { durationOf, lastAttempt, type Attempt, type Call } from '../traces/request.ts';
import type { Operation, Topology } from './components.ts';

export interface Policy {
  /** It is undefined if no attempt timed out. */
  readonly timeout: Micros | undefined;
  readonly retries: number;
  readonly backoff: Micros;
  /** The most retries that a recorded call made, if `retries` is higher. */
  readonly recordedRetries?: number;
}

/** The fraction by which a timer may fire late. */
const LATENESS = 0.15;
const MIN_TIMEOUT = 1_000;
const MAX_RETRIES = 100;
/** If this many calls should have used up their retries, chance does not explain that none did. */
const IMPLAUSIBLE = 5;

const hasFailure = ({ attempts }: Call): boolean => attempts[0].isError;
const isRecorded = ({ callee }: Attempt): boolean => callee.role !== 'external' && !callee.isLost;

/** Returns whether the caller may have given up: there was no response, and the callee had not failed before. */
const isAbandoned = (attempt: Attempt): boolean =>
  attempt.isError &&
  attempt.hasSpan &&
  !attempt.hasResponse &&
  !(isRecorded(attempt) && attempt.callee.isError && durationOf(attempt.callee) < durationOf(attempt) / 2);

/** A timeout shows as abandoned attempts of about one length, which hardly any successful attempt exceeds. */
function timeoutOf(attempts: readonly Attempt[], resolution: Micros): Micros | undefined {
  const slow = quantilesOf(attempts.filter(({ isError }) => !isError).map(durationOf))(0.99);
  const abandoned = attempts.filter((one) => isAbandoned(one) && durationOf(one) * (1 + LATENESS) >= slow);
  const timeout = quantilesOf(abandoned.map(durationOf))(0.25);
  const near = abandoned.filter((one) => Math.abs(durationOf(one) - timeout) <= LATENESS * timeout + resolution);
  const continued = near.some((one) => isRecorded(one) && durationOf(one.callee) > durationOf(one));
  const isClear = near.length >= 0.6 * abandoned.length && (continued || (near.length >= 3 && slow > 0));
  return isClear && timeout >= MIN_TIMEOUT ? timeout : undefined;
}

function policyOf(calls: readonly Call[], resolution: Micros): Policy {
  const failed = calls.filter(hasFailure);
  if (failed.length === 0) return { timeout: undefined, retries: 0, backoff: 0 };
  const exhausted = failed.filter((call) => lastAttempt(call).isError);
  const usual = largestGroups(exhausted, ({ attempts }) => attempts.length)[0]?.[0];
  const longest = quantilesOf(failed.map(({ attempts }) => attempts.length))(1);
  const isLimit = usual !== undefined && countOf(failed, ({ attempts }) => attempts.length > usual) < exhausted.length;
  const pauses = failed.flatMap(({ attempts }) =>
    attempts.slice(1).map((next, i) => next.start - (attempts[i] as Attempt).end),
  );
  const attempts = calls.flatMap((call) => call.attempts);
  return {
    timeout: timeoutOf(attempts, resolution),
    retries: Math.min(MAX_RETRIES, (isLimit ? usual : longest) - 1),
    backoff: Math.max(0, medianOf(pauses)),
  };
}

/**
 * If every call succeeded in the end, the recording shows only a lower bound of the retries. Simulated attempts fail
 * independently, so they may need more retries than recorded ones for calls to fail as rarely.
 */
function withEnoughRetries(policy: Policy, calls: readonly Call[]): Policy {
  if (calls.some((call) => lastAttempt(call).isError)) return policy;
  const failureRate = 1 - calls.length / sumOf(calls, ({ attempts }) => attempts.length);
  const expectedFailures = (retries: number): number => calls.length * failureRate ** (retries + 1);
  let { retries } = policy;
  if (expectedFailures(retries) < IMPLAUSIBLE) return policy;
  while (retries < MAX_RETRIES && expectedFailures(retries) > 1) retries++;
  return { ...policy, retries, recordedRetries: policy.retries };
}

/**
 * Returns the policy of one caller for each operation that it calls. An operation that never failed gets the policy
 * of its component. Each callee is then marked as failed if its caller saw an error other than a timeout.
 */
export function learnPolicies(
  calls: readonly Call[],
  { targetOf }: Topology,
  resolution: Micros,
): ReadonlyMap<Operation, Policy> {
  const policies = new Map<Operation, Policy>();
  for (const toComponent of Map.groupBy(calls, (call) => targetOf(call).component).values()) {
    const common = policyOf(toComponent, resolution);
    for (const [operation, group] of Map.groupBy(toComponent, targetOf)) {
      const own = group.some(hasFailure) ? policyOf(group, resolution) : common;
      const attempts = group.flatMap((call) => call.attempts);
      // An operation that never failed must not time out in the design, not even within a timer's lateness.
      const [lateness, exceptions] = own === common ? [0, 0] : [LATENESS, attempts.length / 100];
      const limit = (common.timeout ?? 0) * (1 + lateness) + resolution;
      const fits = countOf(attempts, (one) => durationOf(one) > limit) <= exceptions;
      const timeout = own !== common && own.timeout !== undefined ? own.timeout : fits ? common.timeout : undefined;
      policies.set(operation, withEnoughRetries({ ...own, timeout }, group));
      for (const attempt of attempts) if (attempt.isError) markFailure(attempt, timeout);
    }
  }
  return policies;
}

function markFailure(attempt: Attempt, timeout: Micros | undefined): void {
  const { callee } = attempt;
  if (callee.role === 'consumer') return;
  callee.isError = !(isAbandoned(attempt) && durationOf(attempt) >= (timeout ?? Infinity) * (1 - LATENESS));
  // The span of a caller that gave up shows only that the callee needed longer.
  if (!callee.isError && !isRecorded(attempt)) callee.end = callee.start + Math.round(1.5 * durationOf(attempt));
}

/** Reports the calls of one caller that have more retries in the design than in the recording. */
export function retryNotes(caller: string, policies: ReadonlyMap<Operation, Policy>): readonly string[] {
  return [...policies].flatMap(([{ component, name }, { retries, recordedRetries }]) =>
    recordedRetries === undefined
      ? []
      : `Calls from ${caller} to "${component.service}" (${name}) always succeeded within ${plural(recordedRetries + 1, 'attempt')}. Simulated attempts fail independently, so the design has ${retries} retries. Set the real limit before you predict overload.`,
  );
}
