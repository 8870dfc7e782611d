/**
 * Rebuilds a span that was lost by accident from the recorded spans that have the same children. Its times are those
 * of its children plus the usual margins between the same instances, which include the skew of their clocks.
 */
import type { Micros } from '../../sim/index.ts';
import type { Span } from '../base/span.ts';
import { countOf, largestGroups, medianOf, quantilesOf } from '../base/collections.ts';
import { durationOf } from './request.ts';
import { attach, isOutgoing, signatureOf, type SpanNode, type Trace } from './span-node.ts';

/** The recorded spans of one signature. */
interface Peers {
  readonly count: number;
  readonly withoutParent: number;
  /** The signatures of their parents. */
  readonly parents: ReadonlySet<string>;
  readonly longestSuccess: Micros;
  /** The usual time by which a client span is longer than they are. */
  readonly transit: Micros;
}

interface Margins {
  readonly lead: Micros;
  readonly tail: Micros;
}

/** The most common span with a certain set of children. */
interface Template {
  readonly node: SpanNode;
  readonly margins: Margins;
  readonly byInstances: ReadonlyMap<string, Margins>;
}

/** The largest fraction of the spans of a signature that can lack their parent by accident. */
const MAX_LOSS = 0.05;
/** The same for requests with nothing else in their trace, which an untraced client also causes. */
const MAX_LONE_LOSS = 0.02;

const shapeOf = (children: readonly SpanNode[]): string => [...new Set(children.map(signatureOf))].sort().join('\n\n');
const firstStart = (nodes: readonly SpanNode[]): Micros =>
  nodes.reduce((least, { span }) => Math.min(least, span.start), Infinity);
const lastEnd = (nodes: readonly SpanNode[]): Micros =>
  nodes.reduce((most, { span }) => Math.max(most, span.end), -Infinity);
const instancesOf = (instance: string, [child]: readonly SpanNode[]): string => `${instance}\n${child?.span.instance}`;

export class LostSpans {
  private readonly peers = new Map<string, Peers>();
  private readonly parentsByShape: ReadonlyMap<string, readonly SpanNode[]>;
  private readonly templates = new Map<string, Template>();

  constructor(nodes: readonly SpanNode[]) {
    for (const [signature, group] of Map.groupBy(nodes, signatureOf)) this.peers.set(signature, peersOf(group));
    this.parentsByShape = Map.groupBy(
      nodes.filter(({ children }) => children.length > 0),
      ({ children }) => shapeOf(children),
    );
  }

  /** Returns the number of recorded spans with a signature. */
  countOf(signature: string): number {
    return this.peers.get(signature)?.count ?? 0;
  }

  /** Returns whether nearly all spans like this one have a parent. `isAlone` means that its trace has no other root. */
  usuallyHasParent(node: SpanNode, isAlone: boolean): boolean {
    const { count, withoutParent } = this.peers.get(signatureOf(node)) as Peers;
    if (isAlone && node.span.kind !== 'internal' && !isOutgoing(node.span))
      return withoutParent <= MAX_LONE_LOSS * count;
    return 2 * withoutParent < count && withoutParent <= 2 + MAX_LOSS * count;
  }

  /** Adds the parent that some orphans share to their trace. Returns false if the recording does not show it. */
  rebuild(id: string, orphans: readonly SpanNode[], trace: Trace): boolean {
    const template = this.templateOf(shapeOf(orphans));
    if (template === undefined) return false;
    const peers = this.peers.get(signatureOf(template.node)) as Peers;
    let best: { parent: SpanNode | undefined; span: Span; distance: Micros } | undefined;
    for (const parent of trace.values()) {
      if (!peers.parents.has(signatureOf(parent)) || orphans.includes(parent)) continue;
      const span = spanAround(orphans, template, parent.span, peers.transit);
      const distance = distanceFrom(parent, span);
      if (distance < (best?.distance ?? Infinity)) best = { parent, span, distance };
    }
    if (best === undefined && this.usuallyHasParent(template.node, false)) return false;
    const span = best?.span ?? spanAround(orphans, template, undefined, 0);
    // Such a call probably timed out, so its callee does not show when it ended.
    if (isOutgoing(span) && !span.isError && durationOf(span) > peers.longestSuccess) return false;
    const node: SpanNode = { span: { ...span, id, parent: best?.parent?.span.id }, parent: undefined, children: [] };
    if (best?.parent !== undefined) attach(node, best.parent);
    for (const orphan of orphans) attach(orphan, node);
    trace.set(id, node);
    return true;
  }

  private templateOf(shape: string): Template | undefined {
    const parents = this.parentsByShape.get(shape);
    if (parents === undefined) return undefined;
    return this.templates.getOrInsertComputed(shape, () => {
      const usual = largestGroups(parents, signatureOf)[0]?.[1] as SpanNode[];
      const groups = [...Map.groupBy(usual, ({ span, children }) => instancesOf(span.instance, children))];
      const byInstances = new Map(groups.map(([instances, group]) => [instances, marginsOf(group)]));
      return { node: usual[0] as SpanNode, margins: marginsOf(usual), byInstances };
    });
  }
}

function peersOf(nodes: readonly SpanNode[]): Peers {
  const transits = nodes.flatMap(({ span, parent }) =>
    parent?.span.kind === 'client' ? [durationOf(parent.span) - durationOf(span)] : [],
  );
  return {
    count: nodes.length,
    withoutParent: countOf(nodes, ({ parent }) => parent === undefined),
    parents: new Set(nodes.flatMap(({ parent }) => (parent === undefined ? [] : [signatureOf(parent)]))),
    longestSuccess: nodes.reduce((most, { span }) => (span.isError ? most : Math.max(most, durationOf(span))), 0),
    transit: medianOf(transits),
  };
}

/** A call gets narrow margins, so that it does not appear to overlap the calls before and after it. */
function marginsOf(nodes: readonly SpanNode[]): Margins {
  const fraction = nodes.some(({ span }) => span.kind === 'client') ? 0.05 : 0.5;
  return {
    lead: quantilesOf(nodes.map(({ span, children }) => firstStart(children) - span.start))(fraction),
    tail: quantilesOf(nodes.map(({ span, children }) => span.end - lastEnd(children)))(fraction),
  };
}

function spanAround(
  children: readonly SpanNode[],
  template: Template,
  parent: Span | undefined,
  transit: Micros,
): Span {
  const usual = template.node.span;
  const last = children.reduce((a, b) => (b.span.end > a.span.end ? b : a)).span;
  const { instance } = [last, parent].find((span) => span?.service === usual.service) ?? usual;
  const { lead, tail } = template.byInstances.get(instancesOf(instance, children)) ?? template.margins;
  const first = firstStart(children);
  const end = last.end + tail;
  const isTimedByCaller = parent?.kind === 'client' && !parent.isError && last.service === usual.service;
  const start = isTimedByCaller ? Math.min(first, end - durationOf(parent) + transit) : first - lead;
  const { trace, isError } = last;
  const recorded = { link: undefined, sampling: undefined, hasResponse: true };
  return { ...usual, ...recorded, trace, instance, start, end: Math.max(start, end), isError };
}

/** Returns how far a span is from fitting below a parent, or Infinity if it cannot be there. */
function distanceFrom({ span: parent, children }: SpanNode, span: Span): Micros {
  if (parent.kind === 'client' && children.length > 0) return Infinity;
  const isSameClock = parent.service === span.service && parent.instance === span.instance;
  if (isSameClock && (span.start > parent.end || span.end < parent.start)) return Infinity;
  return Math.max(0, parent.start - span.start) + Math.max(0, span.end - parent.end);
}
