/** Since when progress is owed: what a run without some of its faults is judged by as well, so that both are asked the same. */
import type { Micros } from '../base/time.ts';
import { healedAt } from '../faults/core/schedule.ts';
import { readParams } from '../run/params.ts';
import type { Scenario } from '../run/scenario.ts';
import type { Trial } from './trial.ts';

/** Absent where a fault lasts: then no progress is owed at all. */
export function owedSince(
  scenario: Scenario,
  { params, faults, owedFrom }: Pick<Trial, 'params' | 'faults' | 'owedFrom'>,
): { readonly owedFrom?: Micros } {
  const owed = owedFrom ?? healedAt(faults, scenario.duration(readParams(scenario.params, params)));
  return owed === undefined ? {} : { owedFrom: owed };
}
