/** Compares the flow of a call with the same flow in a passing run. */
import type { EvidenceDifference } from '../../sim/run/evidence.ts';
import type { ProgramCall } from '../../sim/trace/call-log.ts';
import { faultKind } from '../facts/fault-window.ts';
import { exitsOf } from '../facts/program-exits.ts';
import { instant } from '../base/quantity.ts';
import { failureOf, framesOf } from './call-events.ts';
import { endOf, hasFailed, type CallGraph } from './call-graph.ts';
import type { Scope } from './scope.ts';
import { SLOW } from './suspects.ts';

const MAX_STEPS = 3;
const STOPS: readonly unknown[] = ['crash', 'kill', 'terminate'];

const stepOf = (call: ProgramCall): string => (hasFailed(call) ? `${call.name} (${failureOf(call)})` : call.name);

/** Both runs are equal up to the fault. After it, the counterpart is the nearest call with the same text, or else name. */
export function counterpartOf(call: ProgramCall, { calls }: CallGraph): ProgramCall | undefined {
  const named = calls.filter(({ name, to }) => name === call.name && to === call.to);
  const equal = named.filter(({ text }) => text === call.text);
  const distance = ({ at, from }: ProgramCall): number => Math.abs(at - call.at) + (from === call.from ? 0 : SLOW);
  return (equal.length > 0 ? equal : named).sort((a, b) => distance(a) - distance(b))[0];
}

/** Returns the crash or exit that followed the last call of a flow. */
function endingAfter(last: ProgramCall, { graph: { result }, faults }: Scope): readonly string[] {
  const endings = [
    ...exitsOf(result).map(({ at, node }) => ({ at, nodes: [node], name: 'exit' })),
    ...faults
      .map((fault) => ({ ...fault, name: String(faultKind(fault, result)) }))
      .filter(({ name }) => STOPS.includes(name)),
    ...(result.callLog?.events ?? []).flatMap(({ kind, at, node, signal }) =>
      kind === 'exit' && signal !== undefined ? { at, nodes: [node], name: signal } : [],
    ),
  ];
  return endings
    .filter(({ at, nodes }) => nodes.includes(last.from) && at >= last.at && at - 4 * SLOW <= endOf(last))
    .sort((a, b) => a.at - b.at)
    .slice(0, 1)
    .map(({ name }) => name);
}

/** Returns undefined if the flow takes the same steps in both runs. `name` describes the passing run. */
export function differenceAt(
  call: ProgramCall,
  scope: Scope,
  passing: CallGraph,
  name: string,
): EvidenceDifference | undefined {
  const { graph } = scope;
  // A call that only the failing run makes, such as a reconnection, is compared from the call before it.
  const anchor = [...graph.before(call), call].findLast((one) => counterpartOf(one, passing) !== undefined);
  const other = anchor && counterpartOf(anchor, passing);
  if (anchor === undefined || other === undefined) return undefined;
  const [first, ...others] = passing.causedBy(other);
  // The handler has not made even its first call.
  if (first !== undefined && anchor.receivedAt !== undefined && graph.causedBy(anchor).length === 0)
    return {
      title: `${anchor.name} on ${anchor.to} at ${instant(anchor.receivedAt)}, against ${name}`,
      shared: [anchor.name],
      normally: [first, ...others].slice(0, MAX_STEPS).map(stepOf),
      here: endingAfter({ ...anchor, from: anchor.to }, scope),
      skipped: first.name,
      frames: framesOf(passing, first),
    };
  const own = [anchor, ...graph.after(anchor)];
  const normal = [other, ...passing.after(other)];
  const here = own.map(stepOf);
  const normally = normal.map(stepOf);
  const index = (here.length > normally.length ? here : normally).findIndex((_, i) => here[i] !== normally[i]);
  const earlier = graph.before(anchor);
  // A broadcast can reach its receivers in another order, so that the anchor has another place among the same steps.
  const isShifted =
    [...earlier.map(stepOf), ...here].join() === [...passing.before(other).map(stepOf), ...normally].join();
  if (index < 0 || isShifted) return undefined;
  const parent = graph.get(anchor.parent);
  const skipped = normal
    .slice(index, index + MAX_STEPS)
    .find((step) => own.slice(index).every((one) => one.name !== step.name));
  const rest = here.slice(index);
  return {
    title: `${parent === undefined ? '' : `${parent.name} on `}${anchor.from} at ${instant(anchor.at)}, against ${name}`,
    shared: [...earlier.slice(earlier.findLastIndex(hasFailed) + 1).map(stepOf), ...here.slice(0, index)].slice(
      -MAX_STEPS,
    ),
    normally: normally.slice(index, index + MAX_STEPS),
    here: [
      ...rest.slice(0, MAX_STEPS),
      ...(rest.length > MAX_STEPS ? ['…'] : []),
      ...endingAfter(own.at(-1) ?? anchor, scope),
    ],
    ...(skipped && { skipped: skipped.name, frames: framesOf(passing, skipped) }),
  };
}
