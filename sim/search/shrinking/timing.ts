/** Explains which steps the faults of a failure depend on, and states the faults by those steps. */
import type { Micros } from '../../base/time.ts';
import { actionText } from '../../faults/core/fault-step.ts';
import type { Fault } from '../../faults/core/fault.ts';
import type { FaultSchedule } from '../../faults/core/schedule.ts';
import { FAULT_TRAITS } from '../../faults/core/traits.ts';
import { isStatedByStep } from '../../run/resolve-steps.ts';
import type { Scenario } from '../../run/scenario.ts';
import { Anchors, mayBeTargeted, type Form } from './anchors.ts';
import type { Anchor } from './step-names.ts';
import type { NecessityOptions, NecessityRow } from './necessity.ts';
import { answerOf } from '../trials/oracle.ts';
import { TrialRuns } from '../trials/trial-runs.ts';
import type { Trial } from '../trials/trial.ts';

export class Timing {
  private readonly runs: TrialRuns;
  private readonly trial: Trial;
  private readonly evaluation: NecessityOptions;
  private readonly anchors: Anchors | undefined;
  private readonly texts = new Map<string, string>();

  /** The timing of a fault matters if the failure is gone when the fault starts just before its step. */
  constructor(scenario: Scenario, trial: Trial, evaluation: NecessityOptions, runs = new TrialRuns(scenario)) {
    this.runs = runs;
    this.trial = trial;
    this.evaluation = evaluation;
    if (trial.faults.length === 0) return;
    runs.checkLimit();
    const anchors = (this.anchors = new Anchors(runs.scenario, trial));
    for (const fault of trial.faults) {
      const anchor = anchors.start(fault);
      if (anchor === undefined) continue;
      const { at } = anchor.step;
      const earlier = { ...fault, at, ...(fault.for !== undefined && { for: fault.at + fault.for - at }) } as Fault;
      if (!this.fails({ ...trial, faults: trial.faults.map((one) => (one === fault ? earlier : one)) }))
        this.texts.set(fault.id, timingText(fault, anchor, anchors));
    }
  }

  /** Adds `timing` to the rows of the faults whose timing matters. */
  explained(table: readonly NecessityRow[]): readonly NecessityRow[] {
    return table.map((row) => (this.texts.has(row.id) ? { ...row, timing: this.texts.get(row.id) as string } : row));
  }

  /** Yields the faults stated by steps, in each of the forms. It yields nothing if no timing matters. */
  *forms(earliest: Micros, forms: readonly Form[]): Generator<FaultSchedule> {
    const { trial, anchors } = this;
    if (anchors === undefined || this.texts.size === 0) return;
    for (const form of forms) yield anchors.stated(trial.faults, form, earliest, this.follows);
  }

  /** Returns the faults that start or end at a step, stated by it. */
  get steps(): FaultSchedule {
    return this.anchors?.stated(this.trial.faults, 'exact', 0, this.follows).filter(isStatedByStep) ?? [];
  }

  private readonly follows = ({ id, at }: Fault): boolean => this.texts.has(id) || mayBeTargeted(at);

  private fails(trial: Trial): boolean {
    const { property, safetyOnly = false, way } = this.evaluation;
    return answerOf(this.runs.of(trial), property, safetyOnly, way) === 'same';
  }
}

function timingText(fault: Fault, { step, action }: Anchor, anchors: Anchors): string {
  const { verb, name, peer } = action;
  const isOwn = 'node' in fault && fault.node === step.node.id;
  const text = `right after ${isOwn ? 'it' : step.node.id} ${actionText(verb, name, peer?.id)}`;
  if (FAULT_TRAITS[fault.kind].losesWrites && anchors.unsynced.has(fault.id))
    return `${text}, while ${isOwn ? 'it' : anchors.targetsOf(fault)[0]} had unsynced writes`;
  const isSent = verb === 'sends' || verb === 'replies' || verb === 'rejects';
  if (!isSent || peer === undefined || !anchors.targetsOf(fault).includes(peer.id)) return text;
  // The peer is a target, so an arrival before the fault would itself be the anchor.
  return `${text} and before the ${verb === 'sends' ? 'message' : 'response'} arrived`;
}
