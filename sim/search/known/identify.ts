/** Derives the entry that accepts a finding. */
import { unlessInvalid } from '../../base/errors.ts';
import type { FaultSchedule } from '../../faults/core/schedule.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import { topologyOf } from '../../run/topology-of.ts';
import type { Minimised } from '../shrinking/minimise.ts';
import type { SearchSpace } from '../strategies/search.ts';
import type { Trial } from '../trials/trial.ts';
import { groupOf } from '../trials/fault-places.ts';
import { answerOf } from '../trials/oracle.ts';
import type { TrialRuns } from '../trials/trial-runs.ts';
import { violationKind } from '../trials/violation-kind.ts';
import { ANY_FAULT, parseFaultPattern, patternsOf, withoutPattern } from './fault-pattern.ts';
import { identityKey, violationName, type FindingIdentity } from './known-finding.ts';
import { Triage } from './triage.ts';

interface IdentifyOptions {
  readonly property: string;
  readonly safetyOnly: boolean;
  /** The node that the failure is attributed to, whichever fault hits it. */
  readonly singlePointOfFailure?: string | undefined;
  readonly stop: () => boolean;
}

/**
 * Returns the identity of a failure, or undefined if it was stopped first. It names only the faults that the failure
 * needs. If there are several patterns, that takes some runs, because the trial may not have been shrunk.
 */
export function identify(
  runs: TrialRuns,
  { trial, result }: Pick<Minimised, 'trial' | 'result'>,
  { property, safetyOnly, singlePointOfFailure, stop }: IdentifyOptions,
): FindingIdentity | undefined {
  const way = result && violationKind(result, property);
  const named = { check: property, ...(way !== undefined && { violation: violationName(way) }) };
  // The subject identifies the bug, whichever faults expose it. The same symptom without a fault is another bug.
  if (result?.verdicts.find((one) => isCheckNamed(one, property))?.witness?.subject !== undefined)
    return { ...named, ...(trial.faults.length > 0 && { faults: [ANY_FAULT] }) };
  const { nodes } = topologyOf(runs.scenario, trial.params);
  const single = nodes.find(({ id }) => id === singlePointOfFailure);
  if (single !== undefined) {
    const isOnly = nodes.every((node) => node === single || groupOf(node) !== groupOf(single));
    return { ...named, faults: [`${ANY_FAULT} on ${isOnly ? groupOf(single) : single.id}`] };
  }
  let { faults } = trial;
  const fails = (rest: FaultSchedule): boolean =>
    unlessInvalid(() => answerOf(runs.of({ ...trial, faults: rest }), property, safetyOnly, way)) === 'same';
  // A storm has dozens of patterns, and needs few of them. Removing them by halves takes fewer runs.
  const pending = [patternsOf(faults, nodes)];
  for (let texts = pending.pop(); texts !== undefined; texts = pending.pop()) {
    const rest = texts.reduce((left, text) => withoutPattern(left, parseFaultPattern(text, 'faults'), nodes), faults);
    if (rest.length > 0 && stop()) return undefined;
    const half = texts.length >> 1;
    if (rest.length > 0 && fails(rest)) faults = rest;
    else if (half > 0) pending.push(texts.slice(half), texts.slice(0, half));
  }
  return { ...named, faults: patternsOf(faults, nodes) };
}

const MAX_TRIGGERS = 8;

/**
 * Yields the further entries that a storm needs beside `accepted`. It can trigger one failure with several kinds of fault,
 * and its shrunk example may come from another storm.
 */
export function* otherTriggers(
  space: SearchSpace,
  runs: TrialRuns,
  storm: Trial,
  accepted: readonly FindingIdentity[],
  options: IdentifyOptions & { readonly way?: string },
): Generator<FindingIdentity> {
  const added: FindingIdentity[] = [];
  while (added.length < MAX_TRIGGERS && !options.stop()) {
    const entries = [...accepted, ...added];
    const open = new Triage(space, runs, entries, options.stop).visit(storm).open.get(options.property);
    if (open === undefined || open.way !== (options.way ?? '')) break;
    const next = identify(runs, { trial: open.trial, ...runs.of(open.trial) }, options);
    if (next === undefined || entries.some((entry) => identityKey(entry) === identityKey(next))) break;
    added.push(next);
    yield next;
  }
}
