/** The steps for the faults that come closest to the other steps, and for the end of the faults. */
import type { Micros } from '../../sim/base/time.ts';
import type { Verdict } from '../../sim/check/core/verdict.ts';
import type { FaultOutcome } from '../../sim/run/result.ts';
import { counted, instant, length } from '../base/quantity.ts';
import { faultLine } from '../facts/data-loss.ts';
import { faultEnd } from '../facts/fault-window.ts';
import type { TraceReader } from '../facts/trace-reader.ts';
import type { Draft, StepContext } from './context.ts';
import { latenessText } from './lateness.ts';

const MAX_FAULTS = 4;
/** Of faults that are equally close, a short one says more. This fraction of a fault's length counts as distance. */
const LENGTH_AS_DISTANCE = 0.05;

export const matters = (fault: FaultOutcome): boolean => fault.effects > 0 && !fault.unneeded;

/** A place and time that the other steps are about. */
export interface Site {
  readonly at: Micros;
  readonly nodes: readonly string[];
}

/**
 * Returns the faults that started by `latest`, or the few that are closest to a site on one of their nodes. A fault
 * after the failure can matter, because a later crash can lose an acknowledged message.
 */
export function faultSteps(context: StepContext, sites: readonly Site[], latest: Micros): Draft[] {
  const { result, loss, until } = context;
  const distance = (fault: FaultOutcome): number => {
    if (fault.at === context.decisiveAt) return -1;
    const end = faultEnd(fault, result);
    const near = sites.filter(({ nodes }) => fault.nodes.length === 0 || nodes.some((id) => fault.nodes.includes(id)));
    const gaps = near.map(({ at }) => Math.max(0, fault.at - at, at - end));
    return Math.min(...gaps, result.engine.reached + Math.abs(until - end)) + (end - fault.at) * LENGTH_AS_DISTANCE;
  };
  // The loss step already names the fault that caused it.
  const effective = result.faults.filter((fault) => matters(fault) && fault.id !== loss?.fault);
  const earlier = effective.filter(({ at }) => at <= latest);
  const kept = earlier.toSorted((a, b) => distance(a) - distance(b) || b.at - a.at).slice(0, MAX_FAULTS);
  const steps = kept.toSorted((a, b) => a.at - b.at).map((fault) => faultStep(context, fault));
  const others = earlier.length - kept.length;
  const remark = others === 0 ? '' : `, and ${counted(others, 'other fault')}`;
  return steps.map((step, i) => (i === steps.length - 1 ? { ...step, text: step.text + remark } : step));
}

/** Lost writes can explain a wrong result, but not a missed SLO. */
function lostWritesText({ lostWritesOn: nodes = [] }: FaultOutcome, verdict: Verdict | undefined): string {
  if (nodes.length === 0 || verdict === undefined || verdict.kind === 'slo') return '';
  return `, which discards unsynced writes on ${nodes.length > 3 ? counted(nodes.length, 'node') : nodes.join(', ')}`;
}

function faultStep(context: StepContext, fault: FaultOutcome): Draft {
  const { reader, verdict } = context;
  const endless = fault.stays === true ? ', which never heals' : '';
  const lasts = fault.until === undefined ? endless : ` for ${length(fault.until - fault.at)}`;
  return {
    at: fault.at,
    kind: 'fault',
    text: faultLine(fault) + lasts + latenessText(context, fault) + lostWritesText(fault, verdict),
    ...(fault.nodes[0] === undefined ? {} : { node: fault.nodes[0] }),
    row: reader === undefined ? 0 : faultRow(reader, fault),
    fault: fault.id,
  };
}

function faultRow(reader: TraceReader, fault: FaultOutcome): number {
  for (let row = reader.firstAt(fault.at); row > 0 && reader.trace.at[row - 1] === fault.at; row++) {
    const { kind, label } = reader.row(row);
    if (kind === 'fault-begin' && (label === fault.id || label.startsWith(`${fault.id} `) || label === fault.text))
      return row;
  }
  return reader.firstAt(fault.at);
}

export function healSteps({ result, reader }: StepContext): Draft[] {
  const last = result.faults.some(({ unneeded }) => unneeded)
    ? result.faults.filter(matters).toSorted((a, b) => (b.until ?? 0) - (a.until ?? 0))[0]
    : undefined;
  const at = last === undefined ? result.healedAt : last.until;
  if (at === undefined || at === 0 || !result.faults.some(matters)) return [];
  if (result.faults.some((fault) => fault.at === at && fault.until === undefined)) return [];
  const backoff = at === result.healedAt ? result.backoff : undefined;
  const wait = backoff
    ? `, but the stream ${backoff.from} → ${backoff.to} waits until ${instant(backoff.until)} for ${backoff.isDelayed ? 'a delayed segment' : 'its next retransmission'}`
    : '';
  return [{ at, kind: 'heal', text: `${last?.id ?? 'The last fault'} ends${wait}`, row: reader?.firstAt(at) ?? 0 }];
}
