/**
 * Recognises a library, such as an ORM, by how a run has used it: it sends different statements from one line, and the
 * lines of the package that calls it distinguish these statements. A framework that calls a handler does not.
 */
import type { ProgramCall, SourceFrame } from '../../sim/trace/call-log.ts';
import { cached } from '../node/project/file-view.ts';

/** The consecutive frames of one package in a stack, innermost first. */
type Layer = [number, ...number[]];

function layersOf({ stack = [], packageFrame = -1 }: ProgramCall, frames: readonly SourceFrame[]): readonly Layer[] {
  const layers: Layer[] = [];
  for (const index of stack.includes(packageFrame) ? stack.slice(stack.indexOf(packageFrame)) : []) {
    const { package: owner, forwards } = frames[index] as SourceFrame;
    if (owner === undefined) break;
    if (forwards === 'function') continue;
    const last = layers.at(-1);
    if (last !== undefined && frames[last[0]]?.package === owner) last.push(index);
    else layers.push([index]);
  }
  return layers;
}

/** The passage of a call from the package `outer` to the package `inner`. */
interface Crossing {
  readonly inner: Layer;
  readonly outer: Layer;
}

const crossingsOf = (layers: readonly Layer[]): Crossing[] =>
  layers.slice(1).map((outer, i) => ({ inner: layers[i] as Layer, outer }));

/** Stacks are cut off at different depths, so a shorter one is not a different one. */
function haveSeveralCallers(crossings: readonly Crossing[]): boolean {
  const path: number[] = [];
  return crossings.some(({ outer }) => outer.some((index, depth) => (path[depth] ??= index) !== index));
}

/** Moves the `packageFrame` of each call that has passed through a library to the package that has called the library. */
export function skipLibraries(calls: readonly ProgramCall[], frames: readonly SourceFrame[]): readonly ProgramCall[] {
  const names = new Map<number, Set<string>>();
  const crossings = calls.map((call) => {
    const layers = layersOf(call, frames);
    for (const index of layers.flat()) cached(names, index, () => new Set<string>()).add(call.name);
    return crossingsOf(layers);
  });
  const variety = (index: number): number => names.get(index)?.size ?? 0;
  const mostSpecific = (layer: Layer): number => layer.reduce((a, b) => (variety(b) < variety(a) ? b : a));
  const isLibrary = (group: readonly Crossing[]): boolean => {
    if (!haveSeveralCallers(group)) return false;
    const sites = (side: keyof Crossing): number => new Set(group.map((one) => mostSpecific(one[side]))).size;
    if (sites('outer') >= sites('inner')) return true;
    // One call such as `save` sends several statements. Most lines of its caller still have at most half of all
    // statements, whereas a framework passes most of them through each of its few lines.
    const lines = [...new Set(group.map(({ outer }) => outer[0]))];
    const all = new Set(lines.flatMap((index) => [...(names.get(index) ?? [])]));
    return 2 * lines.filter((index) => 2 * variety(index) <= all.size).length > lines.length;
  };
  const groups = Map.groupBy(crossings.flat(), ({ inner, outer }) => `${inner[0]} ${frames[outer[0]]?.package}`);
  const skipped = new Set([...groups.values()].filter(isLibrary).flat());
  return calls.map((call, i) => {
    let located = call;
    for (const crossing of crossings[i] ?? []) {
      const packageFrame = mostSpecific(crossing.outer);
      if (!skipped.has(crossing) || variety(packageFrame) >= variety(crossing.inner[0])) break;
      located = { ...call, packageFrame };
    }
    return located;
  });
}
