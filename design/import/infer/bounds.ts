/** Makes a graph fit the rules and limits of a design. */
import { formatList, groupByEach, unique } from '../../../project/base/data.ts';
import { calleesOf, reachable, type Graph, type Service } from './graph.ts';

/** Removes the calls from `callers` that close a cycle, and reports them together. */
function dropCalls(graph: Graph, callers: readonly Service[], closesCycle: (callee: Service) => boolean): void {
  const dropped = callers.flatMap((caller) =>
    calleesOf(caller)
      .filter(closesCycle)
      .map((callee) => [caller, callee] as const),
  );
  for (const [caller, callee] of dropped) caller.calls.delete(callee);
  const names = (side: 0 | 1): string => formatList(unique(dropped.map((call) => call[side].name)), 6);
  if (dropped.length > 0)
    graph.warn(`Calls from ${names(0)} to ${names(1)} are left out, because they would close a cycle.`);
}

/** Removes each call that leads back towards the users. */
export function breakCycles(graph: Graph): void {
  const state = new Map<Service, 'open' | 'done'>();
  const visit = (service: Service): void => {
    if (state.has(service)) return;
    state.set(service, 'open');
    dropCalls(graph, [service], (callee) => state.get(callee) === 'open');
    for (const callee of calleesOf(service)) visit(callee);
    state.set(service, 'done');
  };
  for (const start of [...graph.entries.keys(), ...graph.services]) visit(start);
}

/** Removes the calls by which the job of a worker would cause a message in its own queue, which would circulate forever. */
export function breakFeedback(graph: Graph): void {
  // The workers that are farthest from the users come first, so that a cycle loses its last message.
  const ordered = [
    ...new Set([...reachable(graph.entries.keys(), graph.successors()), ...graph.services]),
  ].toReversed();
  for (const [queue, workers] of groupByEach(ordered, (one) => (one.queue === undefined ? [] : [one.queue]))) {
    const callersOf = graph.callers();
    const feeding = reachable([queue], (one) => (one.queue === undefined ? callersOf(one) : [one.queue]));
    dropCalls(graph, workers, (callee) => feeding.has(callee));
  }
}

/** Keeps the services that are nearest to the users, and for each of them the first calls. */
export function limitSize(graph: Graph, maxServices: number, maxCalls: number): void {
  const excess = [...new Set([...reachable(graph.entries.keys(), graph.successors()), ...graph.services])].slice(
    maxServices,
  );
  const orphaned = graph.services.filter(({ queue }) => queue !== undefined && excess.includes(queue));
  graph.remove([...excess, ...orphaned], () => 'beyond the size limit of a design');
  if (excess.length > 0)
    graph.warn(`The system is too large for one design, so only ${graph.services.length} components are kept.`);
  const total = (each: number): number =>
    graph.services.reduce((sum, { calls }) => sum + Math.min(each, calls.size), 0);
  let each = maxCalls;
  while (total(each) > maxCalls) each = Math.floor(each * 0.9);
  const cut = graph.services.filter(({ calls }) => calls.size > each);
  for (const service of cut) for (const callee of calleesOf(service).slice(each)) service.calls.delete(callee);
  if (cut.length > 0)
    graph.warn(
      `There are too many calls for one design, so these keep only their first ${each}: ${formatList(cut.map(({ name }) => name))}.`,
    );
}
