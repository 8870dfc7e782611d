/** Finds the line of the application that issued a call, as opposed to a wrapper through which many calls pass. */
import type { EvidenceFrame } from '../../sim/run/evidence.ts';
import type { ProgramCall } from '../../sim/trace/call-log.ts';
import { framesOf } from './call-events.ts';
import { indexBy, type CallGraph } from './call-graph.ts';

/**
 * Returns a function that gives the frames of a call, with the most specific first. That is the innermost of the user's
 * frames through which the fewest different calls of the run have passed. If that line only mounts the handlers of an
 * installed package, the package's line comes first.
 */
export function callSites(graph: CallGraph): (call: ProgramCall) => readonly EvidenceFrame[] {
  const frames = graph.result.callLog?.frames ?? [];
  const ownFrames = ({ stack = [] }: ProgramCall): readonly number[] =>
    stack.filter((index) => frames[index]?.package === undefined);
  const names = new Map<number, Set<string>>();
  for (const call of graph.calls)
    for (const index of ownFrames(call)) names.set(index, (names.get(index) ?? new Set<string>()).add(call.name));
  const variety = (index: number): number => names.get(index)?.size ?? 0;
  const mostSpecific = (call: ProgramCall): number | undefined =>
    ownFrames(call).toSorted((a, b) => variety(a) - variety(b))[0];
  const packageOf = ({ packageFrame = -1 }: ProgramCall): string | undefined => frames[packageFrame]?.package;
  const handled = graph.calls.filter(({ parent, userFrame }) => parent !== undefined && userFrame !== undefined);
  // A library is called from many lines and sends from one. With a mounted handler it is the other way round.
  const mounted = [...indexBy(handled, packageOf)].flatMap(([name, calls]) => {
    const entries = new Set(calls.map((call) => mostSpecific(call)));
    const exits = new Set(calls.map(({ packageFrame }) => packageFrame));
    return entries.size === 1 && exits.size > 1 ? name : [];
  });
  return (call) => {
    const userFrame = mostSpecific(call);
    if (userFrame === undefined) return framesOf(graph, call);
    const { packageFrame } = call;
    const isMounted = packageFrame !== undefined && mounted.includes(packageOf(call) ?? '');
    return [...(isMounted ? framesOf(graph, { packageFrame }) : []), ...framesOf(graph, { userFrame })];
  };
}
