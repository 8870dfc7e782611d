/** Links spans to their parents, and finds a parent for those whose own was not recorded. */
import type { Span } from '../base/span.ts';
import { LostSpans } from './lost-spans.ts';
import { durationOf } from './request.ts';
import { attach, isOrphan, isOutgoing, signatureOf, type SpanNode, type Trace } from './span-node.ts';

export interface SpanForest {
  readonly roots: readonly SpanNode[];
  /** The lowest sampling probability that the spans of each trace state. */
  readonly sampling: ReadonlyMap<string, number>;
  readonly traces: number;
  /** The number of spans that were given another parent. */
  readonly adopted: number;
  /** The number of lost spans that were rebuilt. */
  readonly rebuilt: number;
  /** The number of spans that lost their parent by accident and were left out, with the spans below them. */
  readonly fragments: number;
}

/** Each search for a parent reads the whole trace, so their number is limited. */
const MAX_ADOPTIONS = 32;

type Traces = ReadonlyMap<string, Trace>;
/** The services that call each service. */
type Callers = ReadonlyMap<string, ReadonlySet<string>>;

export function spanForest(spans: readonly Span[]): SpanForest {
  const traces = new Map<string, Trace>();
  const sampling = new Map<string, number>();
  for (const span of spans) {
    traces.getOrInsertComputed(span.trace, () => new Map()).set(span.id, { span, parent: undefined, children: [] });
    if (span.sampling !== undefined && span.sampling > 0)
      sampling.set(span.trace, Math.min(span.sampling, sampling.get(span.trace) ?? 1));
  }
  const nodes = nodesOf(traces);
  const callers = new Map<string, Set<string>>();
  for (const node of nodes) {
    const { span } = node;
    const linked = span.kind === 'consumer' ? span.link && traces.get(span.link.trace)?.get(span.link.id) : undefined;
    const parent = span.parent === undefined ? undefined : traces.get(span.trace)?.get(span.parent);
    node.parent = linked?.span.kind === 'producer' && parent?.span.kind !== 'producer' ? linked : (parent ?? linked);
    if (node.parent === undefined) continue;
    node.parent.children.push(node);
    if (node.parent.span.service !== span.service)
      callers.getOrInsertComputed(span.service, () => new Set()).add(node.parent.span.service);
  }
  const { accidental, rebuilt } = rebuildLostSpans(nodes, traces, callers);
  let adopted = 0;
  for (const [id, group] of Map.groupBy(nodes.filter(isOrphan), ({ span }) => span.trace)) {
    for (const orphan of group.slice(0, MAX_ADOPTIONS)) {
      const parent = likelyParent(orphan.span, traces.get(id) as Trace, callers.get(orphan.span.service));
      if (parent === undefined || (accidental.has(orphan) && parent.span.service !== orphan.span.service)) continue;
      attach(orphan, parent);
      adopted++;
    }
  }
  const fragments = new Set([...accidental].filter(isOrphan));
  const all = nodesOf(traces);
  cutLoops(all);
  const roots = all.filter((node) => node.parent === undefined && !fragments.has(node));
  return { roots, sampling, traces: traces.size, adopted, rebuilt, fragments: fragments.size };
}

const nodesOf = (traces: Traces): SpanNode[] => [...traces.values()].flatMap((trace) => [...trace.values()]);

/** Finds the orphans whose parent was lost by accident, and rebuilds the parents that other traces show. */
function rebuildLostSpans(
  nodes: readonly SpanNode[],
  traces: Traces,
  callers: Callers,
): { accidental: ReadonlySet<SpanNode>; rebuilt: number } {
  const orphans = nodes.filter(isOrphan);
  if (orphans.length === 0) return { accidental: new Set(), rebuilt: 0 };
  const lost = new LostSpans(nodes);
  const roots = Map.groupBy(
    nodes.filter(({ parent }) => parent === undefined),
    ({ span }) => span.trace,
  );
  const rare = orphans.filter((node) => lost.usuallyHasParent(node, roots.get(node.span.trace)?.length === 1));
  const accidental = new Set(rare);
  // A call that usually contains an orphan goes through a service without spans.
  const searched = [...Map.groupBy(rare, ({ span }) => span.trace).values()].flatMap((all) =>
    all.slice(0, MAX_ADOPTIONS),
  );
  const byCall = Map.groupBy(searched, ({ span }) => {
    const parent = likelyParent(span, traces.get(span.trace) as Trace, callers.get(span.service));
    return parent !== undefined && span.kind === 'server' && isOutgoing(parent.span) ? signatureOf(parent) : undefined;
  });
  for (const [call, group] of byCall)
    if (call !== undefined && 2 * group.length > lost.countOf(call)) for (const node of group) accidental.delete(node);
  let rebuilt = 0;
  for (const [id, group] of Map.groupBy(accidental, ({ span }) => span.trace)) {
    const siblings = [...Map.groupBy(group, ({ span }) => span.parent as string)].slice(0, MAX_ADOPTIONS);
    // The second pass places the spans whose own parent the first one rebuilt.
    for (const [parent, children] of [...siblings, ...siblings])
      if (children.every(isOrphan) && lost.rebuild(parent, children, traces.get(id) as Trace)) rebuilt++;
  }
  return { accidental, rebuilt };
}

/** Returns the shortest span that contains the orphan in time and can have caused it. */
function likelyParent(orphan: Span, trace: Trace, callers: ReadonlySet<string> | undefined): SpanNode | undefined {
  if (orphan.kind === 'consumer') return undefined;
  let best: SpanNode | undefined;
  for (const node of trace.values()) {
    const { span, children } = node;
    if (span.start > orphan.start || span.end < orphan.end || durationOf(span) === durationOf(orphan)) continue;
    const isPossible =
      span.service === orphan.service
        ? orphan.kind !== 'server' && !isOutgoing(span)
        : isOutgoing(span)
          ? children.length === 0 && span.system === undefined && (callers?.has(span.service) ?? true)
          : (callers?.has(span.service) ?? span.parent === undefined);
    if (isPossible && (best === undefined || durationOf(span) < durationOf(best.span))) best = node;
  }
  return best;
}

/** Makes a root of one span in each group of spans that are their own ancestors. */
function cutLoops(nodes: readonly SpanNode[]): void {
  const reachedFrom = new Map<SpanNode, SpanNode>();
  for (const first of nodes) {
    let node: SpanNode | undefined = first;
    for (; node !== undefined && !reachedFrom.has(node); node = node.parent) reachedFrom.set(node, first);
    if (node?.parent === undefined || reachedFrom.get(node) !== first) continue;
    node.parent.children.splice(node.parent.children.indexOf(node), 1);
    node.parent = undefined;
  }
}
