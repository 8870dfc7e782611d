/** Finds the component for which a node's requests are waiting, from the counts of its calls. */
import { sum } from '../../sim/base/collections.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { LinkTraffic } from '../../sim/world/metrics/traffic.ts';

/** Returns the component of a node, or the node itself. */
export const componentOf = ({ components = [] }: RunResult, node: string): string =>
  components.find(({ instances }) => instances.includes(node))?.name ?? node;

/** Returns the component to which the node has the most open calls at this time, if those are more than `least`. */
export function awaitedBy(result: RunResult, node: string, at: Micros, least: number): string | undefined {
  if (result.traffic === undefined) return undefined;
  const { links, every } = result.traffic;
  const total = (counts: readonly number[] = []): number => sum(counts.slice(0, Math.ceil(at / every)));
  const openCalls = ({ calls, answered, refused, failed, timedOut }: LinkTraffic): number =>
    total(calls) - sum([answered, refused, failed, timedOut].map(total));
  const outgoing = links.filter(({ from }) => from === node);
  const [most] = [...Map.groupBy(outgoing, ({ to }) => componentOf(result, to))]
    .map(([name, own]) => ({ name, open: sum(own.map(openCalls)) }))
    .toSorted((a, b) => b.open - a.open);
  return most !== undefined && most.open > least ? most.name : undefined;
}
