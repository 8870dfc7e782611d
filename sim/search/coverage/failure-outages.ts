/** What each single failure of a search has done to the SLOs. */
import { sum } from '../../base/collections.ts';
import type { Outage } from '../../check/core/verdict.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { targetsOf } from '../../faults/core/targets.ts';
import type { RunResult } from '../../run/result.ts';
import { worstOutage } from '../trials/long-failure.ts';
import type { Attempt } from '../trials/trial.ts';
import { mergeBy } from './merge.ts';

export interface FailureOutage {
  /** The machine, link or zone: `db.1`, `web.1 to db.1` or `zone a`. */
  readonly target: string;
  readonly kind: Fault['kind'];
  /** The SLO with the worst outage. Both are absent if the failure causes none. */
  readonly check?: string;
  readonly outage?: Outage;
  /** The mechanism that has ended the outage, if the run shows one. */
  readonly endedBy?: string;
}

/** The counters of the mechanisms that end an outage, the most telling first. */
const MECHANISMS = {
  elections: 'failover',
  takeovers: 'failover',
  'marked down': 'health check',
  ejected: 'outlier detection',
} as const;

const countOf = ({ metrics }: RunResult, counter: string): number =>
  sum(metrics.counters.flatMap(({ name, value }) => (name === counter ? value : [])));

const targetOf = (fault: Fault): string => ('zone' in fault ? `zone ${fault.zone}` : targetsOf(fault).join(' to '));

export function failureOutage(fault: Fault, run: Attempt, faultless: () => Attempt): FailureOutage {
  const { check, outage } = worstOutage(run) ?? {};
  const failure = { target: targetOf(fault), kind: fault.kind };
  if (check === undefined || outage === undefined) return failure;
  const usual = outage.end === 'by itself' ? faultless().result : undefined;
  const [, endedBy] =
    Object.entries(MECHANISMS).find(
      ([name]) => usual && run.result && countOf(run.result, name) > countOf(usual, name),
    ) ?? [];
  return { ...failure, check, outage, ...(endedBy && { endedBy }) };
}

export const mergeFailureOutages = (all: readonly FailureOutage[]): readonly FailureOutage[] =>
  mergeBy(
    all,
    ({ target, kind }) => `${target}\n${kind}`,
    (a, b) => (JSON.stringify(a) < JSON.stringify(b) ? a : b),
  );
