/** The headline of a run: the leading check and one sentence that explains its verdict. */
import { NEVER, type Micros } from '../../sim/base/time.ts';
import type { Status, Verdict } from '../../sim/check/core/verdict.ts';
import type { Operation } from '../../sim/history/operation.ts';
import type { FaultOutcome, RunResult } from '../../sim/run/result.ts';
import type { ExperimentEvidence } from '../../sim/world/clients/experiment.ts';
import { lossesOf, type Loss } from './data-loss.ts';
import { violationTime } from './violation-time.ts';
import { locationOf } from '../base/source-location.ts';
import { counted, instant, length } from '../base/quantity.ts';
import { memoize } from '../base/memoize.ts';

export interface Headline {
  readonly status: Status;
  /** The verdict that the headline describes. Absent if all checks held. */
  readonly verdict?: Verdict;
  readonly sentence: string;
  /**
   * The time of the first event that no valid behaviour explains. For data loss, the time of the loss, if it is known.
   * For an SLO, the time at which the first request failed or became late.
   */
  readonly at?: Micros;
  /** For data loss, the operation that was acknowledged and later lost. */
  readonly acknowledged?: Operation;
  /** The time of that acknowledgement. A store can acknowledge a write whose response never reaches the client. */
  readonly acknowledgedAt?: Micros;
  /** For data loss, its cause, if it is known. */
  readonly loss?: Loss;
}

/** Verdict kinds, most informative first: safety checks with a witness, then liveness, then SLOs. */
const EXPLAINS: readonly Verdict['kind'][] = ['history', 'always', 'eventually', 'slo', 'sometimes'];

const rank = (verdict: Verdict): number =>
  (verdict.witness === undefined ? EXPLAINS.length : 0) + EXPLAINS.indexOf(verdict.kind);

/** Returns the finding of an experiment, if the verdict is that of its proof. */
export const experimentOf = (verdict: Verdict | undefined): ExperimentEvidence | undefined =>
  verdict?.witness?.facts?.['experiment'] as ExperimentEvidence | undefined;

/**
 * Returns the verdict to report first: that of a search's finding or of an experiment, otherwise the one that the expectation names first,
 * otherwise the earliest, otherwise the most informative.
 */
export function leadingVerdict(result: RunResult): Verdict | undefined {
  const candidates = result.verdicts.filter((verdict) => verdict.status === result.status);
  if (result.status === 'held') return undefined;
  const chosen = candidates.find(({ check }) => check === result.leadingCheck) ?? candidates.find(experimentOf);
  if (chosen !== undefined) return chosen;
  // Results from version 0.1 do not list the expected checks, so the earliest verdict leads.
  const expected = result.expectation.checks ?? [];
  const place = ({ check, gap }: Verdict): number =>
    gap !== undefined ? -1 : expected.includes(check) ? expected.indexOf(check) : NEVER;
  return candidates.toSorted(
    (a, b) => place(a) - place(b) || (a.witness?.at ?? NEVER) - (b.witness?.at ?? NEVER) || rank(a) - rank(b),
  )[0];
}

/** Two lines of a terminal or a report. */
const MAX_SENTENCE = 190;

/** Shortens a check's message if evidence with a source line follows it. A custom check can return a whole stack trace. */
export const brief = (sentence: string, hasEvidence: boolean): string =>
  hasEvidence && sentence.length > MAX_SENTENCE
    ? `${sentence.slice(0, MAX_SENTENCE).replace(/\s+\S*$/, '')} …`
    : sentence;

/** Returns the sentence that explains a verdict. That of an experiment ends with its values, so it is never shortened. */
const sentenceOf = (verdict: Verdict, evidence: RunResult['evidence']): string =>
  brief(
    verdict.witness?.sentence ?? verdict.message,
    evidence?.focus !== undefined && verdict.status === 'violated' && experimentOf(verdict) === undefined,
  );

/** Adds a source line such as `api.js:18` to a sentence that does not name it. */
export const withSourceLine = (sentence: string, place: string | undefined): string =>
  place === undefined ||
  sentence
    .split(place)
    .slice(1)
    .some((rest) => !/^\d/.test(rest))
    ? sentence
    : `${sentence} (near ${place})`;

/** Returns the sentence of a verdict. That of the leading violation has the source line of the run's evidence. */
export function locatedSentence(result: RunResult, verdict: Verdict | undefined = leadingVerdict(result)): string {
  if (verdict === undefined) return headline(result).sentence;
  const focus =
    verdict.status === 'violated' && verdict === leadingVerdict(result) ? result.evidence?.focus : undefined;
  return withSourceLine(sentenceOf(verdict, result.evidence), focus && locationOf(focus));
}

/** Returns the leading verdict of a run and one sentence that explains it. */
export const headline = memoize((result: RunResult): Headline => {
  const verdict = leadingVerdict(result);
  if (verdict === undefined) {
    const { met, text } = result.expectation;
    // If the run was expected to fail but passed, the headline says so.
    const sentence = met ? heldSentence(result) : `${heldSentence(result)} The scenario expects a run that ${text}.`;
    return { status: result.status, sentence };
  }
  const { witness } = verdict;
  const acknowledged = result.operations[witness?.lost?.operation ?? -1];
  const stored = acknowledged?.outcome === 'ok' ? undefined : witness?.lost?.stored;
  const loss = lossesOf(result).get(verdict);
  return {
    status: result.status,
    verdict,
    sentence: sentenceOf(verdict, result.evidence),
    ...(witness === undefined ? {} : { at: loss?.at ?? violationTime(verdict, result) ?? witness.at }),
    ...(acknowledged === undefined ? {} : { acknowledged, acknowledgedAt: stored?.at ?? acknowledged.completedAt }),
    ...(loss === undefined ? {} : { loss }),
  };
});

/** Returns the labelled times of the failure. Data loss has two: the acknowledgement and the loss. */
export function failureInstants({
  at,
  acknowledgedAt,
  loss,
  verdict,
}: Headline): readonly (readonly [name: string, at: string])[] {
  // An experiment compares the data after a long wait, whose end says nothing about the bug.
  if (at === undefined || experimentOf(verdict) !== undefined) return [];
  const name = verdict?.gap === undefined ? (verdict?.witness?.isFinalState ? 'checked at' : 'failed at') : 'at';
  if (acknowledgedAt === undefined) return [[name, instant(at)]];
  return [
    ['acknowledged at', instant(acknowledgedAt)],
    loss === undefined ? ['lost', 'by the end of the run'] : ['lost at', instant(loss.at)],
  ];
}

/** Formats the time of the failure: `at 5.2000 s`, or `acknowledged at 4.7096 s, lost at 5.0000 s`. */
export const failureText = (reported: Headline): string =>
  failureInstants(reported)
    .map(([name, at]) => `${name === 'failed at' ? 'at' : name} ${at}`)
    .join(', ');

/**
 * Returns true if the fault was active at the time of the failure. For data loss, any time counts from the
 * acknowledgement to the loss, or to the end of the run if the time of the loss is unknown.
 */
export function isActiveAtFailure(fault: FaultOutcome, { at, acknowledgedAt, loss }: Headline): boolean {
  if (at === undefined || fault.effects === 0 || fault.unneeded) return false;
  const to = acknowledgedAt === undefined ? at : (loss?.at ?? NEVER);
  return fault.at <= to && (fault.until ?? NEVER) >= (acknowledgedAt ?? at);
}

/** Programs that use services often record no operations, so a count of 0 would be misleading. */
export const hasOnlyServiceWork = ({ operations, nodes }: RunResult): boolean =>
  operations.length === 0 && nodes.some(({ service }) => service !== undefined);

function heldSentence(result: RunResult): string {
  const { verdicts, operations, engine, faults } = result;
  const checks = verdicts.length === 0 ? 'No checks were run' : `${counted(verdicts.length, 'check')} held`;
  if (result.experiment !== undefined) return `${checks} in the experiment.`;
  const under = faults.length === 0 ? 'without faults' : `with ${counted(faults.length, 'fault')}`;
  const work = hasOnlyServiceWork(result) ? '' : `${counted(operations.length, 'operation')} and `;
  return `${checks} over ${work}${length(engine.reached)} of virtual time, ${under}.`;
}

/** Summarises the verdicts in one line, such as `violated: linearizable` or `3 checks held`. */
export function verdictSummary(result: RunResult): string {
  const names = (status: Status): string[] => result.verdicts.filter((v) => v.status === status).map((v) => v.check);
  const violated = names('violated');
  const undecided = names('undecided');
  const hasGap = result.verdicts.some(({ gap }) => gap !== undefined);
  const parts = [
    violated.length > 0 ? `violated: ${violated.join(', ')}` : '',
    undecided.length > 0 && result.error === undefined
      ? `undecided: ${hasGap ? 'the simulation has a gap' : undecided.join(', ')}`
      : '',
  ].filter((part) => part !== '');
  return parts.length > 0 ? parts.join('; ') : `${counted(result.verdicts.length, 'check')} held`;
}
