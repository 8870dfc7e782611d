/**
 * Summarises a run in about ten numbered steps: the faults, the operations of the witness, the events that led to the
 * violation, and the violation. The events come from the trace (`event-steps.ts`). Without one, the steps still
 * cover faults, operations and overload.
 */
import type { Micros } from '../../sim/base/time.ts';
import type { Verdict } from '../../sim/check/core/verdict.ts';
import type { Step, StepKind } from '../../sim/run/report-step.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { Freedom } from '../../sim/world/freedoms.ts';
import { memoize } from '../base/memoize.ts';
import { causalPast } from '../facts/causal-past.ts';
import { headline } from '../facts/headline.ts';
import { isRecorded } from '../facts/recording.ts';
import { isOrderingFailure } from '../facts/report-focus.ts';
import { connectionSteps } from './connection-steps.ts';
import type { Draft, StepContext } from './context.ts';
import { eventSteps, type EventSteps } from './event-steps.ts';
import { exerciseSteps } from './exercise-steps.ts';
import { faultSteps, healSteps, matters } from './fault-steps.ts';
import { endStep, exitSteps, freedomSteps, overloadSteps, programNoteSteps, unansweredSteps } from './symptom-steps.ts';
import { witnessSteps, type WitnessSteps } from './witness-steps.ts';
import { readerOf } from '../facts/trace-reader.ts';

export type { Step, StepKind };

/** The number of steps, apart from faults, and the least number of those that are for events. */
const MAX_STEPS = 10;
const FEWEST_EVENTS = 7;
const FEWEST_EVENTS_OF_OVERLOAD = 4;
/** A run without a violation shows only its last changes of role. */
const MAX_EVENTS_IF_HELD = 3;

/** The kinds of step that are one event of the trace. */
const EVENTS: readonly StepKind[] = ['event', 'phase', 'operation'];
/** The order of simultaneous steps, with causes first. */
const ORDER: readonly StepKind[] = ['fault', 'heal', 'event', 'note', 'violation', 'end'];

const NO_EVENTS: EventSteps = {
  steps: [],
  lastEvent: undefined,
  sites: [],
  values: [],
  quorums: new Map(),
  handlers: new Map(),
};

/** Returns the numbered steps that explain what happened in a run. Record the run to get the events that caused a violation. */
export const stepsOf = memoize((result: RunResult): readonly Step[] => result.steps ?? accountOf(result).steps);

interface Account<S> extends Pick<EventSteps, 'handlers'> {
  readonly steps: readonly S[];
}

/** Selects the steps. They include the event at `decisiveAt`, which is the point of no return, and the `freedom`. */
export function accountOf(result: RunResult, decisiveAt?: Micros, freedom?: Freedom): Account<Step> {
  if (result.exercise !== undefined) return { steps: exerciseSteps(result), handlers: new Map() };
  const { verdict, at, acknowledged, loss } = headline(result);
  const reader = result.trace === undefined ? undefined : readerOf(result.trace);
  const context: StepContext = {
    result,
    reader,
    until: at ?? result.engine.reached,
    verdict,
    acknowledged,
    loss,
    decisiveAt,
    freedom,
  };
  const { steps: all, handlers } = draftsOf(context);
  const decisive = all.find(({ at, kind }) => at === decisiveAt && kind !== 'violation');
  const drafts = all
    .map((step): Draft => (step === decisive ? { ...step, isDecisive: true } : step))
    .map((step) =>
      isRecorded(result, step.kind === 'violation' && reader ? reader.row(step.row).at : step.at)
        ? step
        : { ...step, row: 0 },
    );
  const violation = drafts.find(({ kind }) => kind === 'violation');
  const past = result.trace && violation && causalPast(result.trace, [violation.row]);
  // A violation that is later than its row, such as a missed deadline, is no event of one node. All earlier events precede it.
  const lateAt = violation && violation.at > (result.trace?.at[violation.row - 1] ?? Infinity) ? violation.at : -1;
  const isCause = ({ kind, row, at }: Draft): boolean => EVENTS.includes(kind) && (past?.[row] === 1 || at <= lateAt);
  const rank = ({ kind, row }: Draft): number =>
    ORDER.indexOf(EVENTS.includes(kind) || (kind === 'fault' && row > 0) ? 'event' : kind);
  const steps = drafts
    .toSorted((a, b) => a.at - b.at || rank(a) - rank(b) || a.row - b.row)
    .map((step, i) => ({ number: i + 1, ...step, ...(isCause(step) && { isCause: true as const }) }));
  return { steps, handlers };
}

function draftsOf(context: StepContext): Account<Draft> {
  const { result, verdict, until } = context;
  const witness = verdict && witnessSteps(context, verdict);
  const isOverload = verdict?.status === 'violated' && verdict.kind !== 'always' && !isOrderingFailure(result);
  const horizon = isOverload ? result.engine.reached : latestCause(context, witness);
  const faultAt = result.faults.find((fault) => matters(fault) && fault.at <= horizon)?.at;
  const since = faultAt ?? until;
  // Without a fault, the first quarters of the time before the violation show what is normal.
  const symptoms = isOverload ? overloadSteps(context, faultAt ?? Math.floor(until * 0.75)) : [];
  const fixed = [
    ...(witness?.operations ?? []),
    ...exitSteps(context),
    ...programNoteSteps(context, since),
    ...symptoms,
    ...connectionSteps(context),
    ...freedomSteps(context),
    ...(isOrderingFailure(result) ? [] : healSteps(context).filter(({ at }) => at <= until)),
  ];
  const most =
    verdict === undefined
      ? MAX_EVENTS_IF_HELD
      : Math.max(isOverload ? FEWEST_EVENTS_OF_OVERLOAD : FEWEST_EVENTS, MAX_STEPS - 1 - fixed.length);
  // A liveness check can also fail because one request is stuck.
  const showsOnsets = isOverload && (verdict.kind !== 'eventually' || symptoms.length > 0);
  const latest = verdict?.kind === 'eventually' && !showsOnsets ? until : horizon;
  const found = result.trace
    ? eventSteps(context, result.trace, { witness, faultAt, latest, showsOnsets, most })
    : NO_EVENTS;
  const hasCauses = found.steps.length > 0 && verdict !== undefined;
  const events = hasCauses ? found.steps : [...found.steps, ...unansweredSteps(context, since)];
  const last =
    verdict === undefined || witness === undefined
      ? endStep(context)
      : datedViolation(verdict, witness.violation, found.lastEvent, showsOnsets);
  const sites = [...found.sites, ...[...fixed, last].map(({ at, node = '' }) => ({ at, nodes: [node] }))];
  const faults = faultSteps(context, sites, hasCauses ? Math.max(last.at, ...events.map(({ at }) => at)) : latest);
  // The message of a model's check that fails at an event already has the values that it read.
  const isOfModel = result.trace?.customNodes?.includes(last.node ?? '') === false;
  const hasValues =
    isOfModel && Boolean(last.reason) && last.operation === undefined && !verdict?.witness?.isFinalState;
  const values = verdict === undefined || hasValues ? [] : found.values;
  const steps = [...faults, ...fixed.map((step) => worded(step, found)), ...events, worded(last, found, values)];
  return { steps, handlers: found.handlers };
}

/** Joins the parts of a step's text. `values` are those that the check read. */
function worded(draft: Draft, { quorums }: EventSteps, values: readonly string[] = []): Draft {
  const { consequence = '', reason = '', ...step } = draft;
  const start = step.text + (quorums.get(step.operation ?? -1) ?? '') + consequence;
  const end = values.length === 0 ? '' : `: ${values.join(', ')}`;
  return { ...step, text: start + reason + end, ...(reason !== '' && { briefText: start + end }) };
}

/**
 * Returns the time up to which events can explain the violation. An invariant, a loss and a wrong response are decided at
 * once. A check of effects dates its violation by the request, and the effects can come later.
 */
function latestCause({ result, verdict, until, loss }: StepContext, witness: WitnessSteps | undefined): Micros {
  if (verdict?.kind !== 'history' || loss !== undefined || verdict.witness?.edges !== undefined) return until;
  return witness?.violation.operation === undefined && !isDatedByEffect(verdict, result)
    ? result.engine.reached
    : until;
}

/** A check that knows when acknowledged work was dropped or repeated dates its violation by that. */
function isDatedByEffect({ witness }: Verdict, { operations }: RunResult): boolean {
  const kind = witness?.facts?.['kind'];
  const first = operations[witness?.operations[0] ?? -1];
  if (first === undefined || witness === undefined) return false;
  if (kind === 'twice') return witness.at > first.invokedAt && witness.at !== first.completedAt;
  return (kind === 'lost' || kind === 'missing') && witness.at > first.completedAt;
}

/**
 * A violation that is the lack of an event gets the last event that did happen, and so does one that is dated by a
 * request whose effects came later.
 */
function datedViolation(
  verdict: Verdict,
  violation: Draft,
  last: EventSteps['lastEvent'],
  showsOnsets: boolean,
): Draft {
  const isDated = violation.operation !== undefined || (showsOnsets && verdict.kind !== 'history' && violation.at > 0);
  const at = isDated ? violation.at : Math.max(violation.at, last?.at ?? 0);
  if (last === undefined || (violation.row > 0 && at === violation.at)) return violation;
  return { ...violation, ...last, at };
}
