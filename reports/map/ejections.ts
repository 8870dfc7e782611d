/** Finds when load balancers ejected each node, from the load balancers' recorded states. */
import type { Micros } from '../../sim/base/time.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { StatePatch, TraceData } from '../../sim/trace/trace.ts';
import { memoize } from '../base/memoize.ts';

export type Stretch = readonly [from: Micros, until: Micros];

interface Backend {
  readonly id: string;
  readonly ejectedUntil: Micros;
  readonly up: boolean;
}

/** Returns the backends in a load balancer's state, or undefined for any other state. */
function backendsOf(state: unknown): readonly Backend[] | undefined {
  const { backends } = (state ?? {}) as { readonly backends?: unknown };
  if (!Array.isArray(backends)) return undefined;
  const isOne = (one: Partial<Backend> | null): boolean =>
    typeof one?.id === 'string' && typeof one.ejectedUntil === 'number' && typeof one.up === 'boolean';
  return backends.every(isOne) ? (backends as Backend[]) : undefined;
}

/** Returns the ejection periods of each backend. The map is empty if the run was not recorded. */
export const ejectionsOf = memoize(({ trace }: RunResult): ReadonlyMap<string, readonly Stretch[]> => {
  const found = new Map<string, [Micros, Micros][]>();
  if (trace === undefined) return found;
  const known = trace.nodes.map((name) => backendsOf(trace.initial[name]));
  for (const [key, patches] of Object.entries(trace.patches)) {
    const row = Number(key) - 1;
    const node = trace.node[row] as number;
    for (const patch of patches) {
      // A boot replaces the whole state.
      if (patch.path.length === 0) known[node] = backendsOf(patch.value);
      else if (known[node] !== undefined) note(found, known[node], patch, trace, row);
    }
  }
  return found;
});

function note(
  found: Map<string, [Micros, Micros][]>,
  backends: readonly Backend[],
  { path: [list, index, field], value }: StatePatch,
  { at, to }: TraceData,
  row: number,
): void {
  if (list !== 'backends' || (field !== 'ejectedUntil' && field !== 'up')) return;
  const { id } = backends[Number(index)] ?? {};
  if (id === undefined) return;
  const now = at[row] as Micros;
  const until = field === 'up' ? (value === true ? now : to) : Number(value);
  const stretches = found.get(id) ?? [];
  found.set(id, stretches);
  const last = stretches.at(-1);
  // If the backend is already ejected, this extends or ends the current period.
  if (last !== undefined && last[1] > now) last[1] = until;
  else if (until > now) stretches.push([now, until]);
}
