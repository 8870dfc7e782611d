/** Builds requests and their calls from spans. Internal spans, and the calls of a service to itself, are part of their request. */
import type { Micros } from '../../sim/index.ts';
import type { Span } from '../base/span.ts';
import { findLostCallees, impliedRequest } from './callees.ts';
import { withCallersServices } from './client-names.ts';
import { correctSkew, measureDelays, measureGaps, placeRoundedCalls, resolutionOf, type Hop } from './clocks.ts';
import { exportMistakes } from './export-mistakes.ts';
import { plural } from '../../sim/base/text.ts';
import { allRequests, calleeOf, durationOf, endOf, lastAttempt, newRequest, startOf } from './request.ts';
import type { Attempt, Call, Entry, Recording, Request } from './request.ts';
import { isOutgoing, type SpanNode } from './span-node.ts';
import { spanForest } from './span-tree.ts';

/** `sampling` is the fraction of the traces that were kept. It overrides what the spans state. */
export function recordingOf(spans: readonly Span[], sampling: number | undefined): Recording {
  const forest = spanForest(withCallersServices(spans));
  const resolution = resolutionOf(spans);
  const builder = new RequestBuilder();
  const servers = new Set(spans.filter(({ kind }) => kind === 'server').map(({ service }) => service));
  const roots = forest.roots.map((root) => ({ root, request: builder.build(root) }));
  const lost = findLostCallees(builder.unanswered, builder.answered);
  measureDelays(builder.answered);
  placeRoundedCalls([...roots.map(({ request }) => request), ...builder.answered.map(({ attempt }) => attempt.callee)]);
  correctSkew(builder.answered);
  const all = roots.flatMap(({ root: { span }, request }): Entry[] => {
    const weight = 1 / (sampling ?? forest.sampling.get(span.trace) ?? 1);
    request.calls = withRetries(request.calls, resolution);
    if (!servers.has(span.service) && isClient(span, request))
      return request.calls.map((call) => ({ request: calleeOf(call), weight, call }));
    return [{ request, weight, call: undefined }];
  });
  const idle = new Set(
    roots.flatMap(({ root, request }) =>
      root.span.kind === 'internal' && request.calls.length === 0 ? [request] : [],
    ),
  );
  const entries = withoutStrays(idle.size < all.length ? all.filter(({ request }) => !idle.has(request)) : all);
  for (const request of allRequests(entries)) {
    request.calls = withRetries(request.calls, resolution);
    measureGaps(request, resolution);
  }
  const orphans = forest.roots.filter(({ span }) => span.parent !== undefined).length;
  const notes = [
    [forest.rebuilt, 'lost span', 'with recorded children: rebuilt from similar traces'],
    [forest.fragments, 'trace fragment', 'below a lost span that could not be rebuilt: left out'],
    [forest.adopted, 'span', 'without a recorded parent: assigned to an enclosing span of the same trace'],
    [orphans, 'span', 'without a recorded caller: counted as requests from clients'],
    [
      all.length - entries.length,
      'stray trace',
      'of only internal spans, or beginning where hardly any other does: left out',
    ],
    [lost, 'call', 'without a span of the callee: assigned to the usual callee'],
    [builder.selfCalls, 'call', 'of a service to itself: counted as part of the calling request'],
  ] as const;
  return {
    entries,
    resolution,
    traces: forest.traces,
    notes: [
      ...exportMistakes(spans, forest.traces),
      ...notes.filter(([count]) => count > 0).map(([count, noun, text]) => `${plural(count, noun)} ${text}.`),
      ...spellingNotes(spans),
    ],
  };
}

/** Names that differ only in case, punctuation or Unicode form may be one service, whose load would then be split. */
function spellingNotes(spans: readonly Span[]): readonly string[] {
  const keyOf = (name: string): string =>
    name
      .normalize('NFKC')
      .toLowerCase()
      .replaceAll(/[\p{P}\s]/gu, '');
  return [...Map.groupBy(new Set(spans.map(({ service }) => service)), keyOf).values()]
    .filter((names) => names.length > 1)
    .map(
      (names) =>
        `The services ${names.map((name) => JSON.stringify(name)).join(' and ')} count as different ones. If they are the same, spell them alike.`,
    );
}

/** A few traces that begin at another service, such as housekeeping or fragments, would add a client group of no weight. */
function withoutStrays(entries: readonly Entry[]): readonly Entry[] {
  const groups = [...Map.groupBy(entries, ({ request }) => `${request.role} ${request.service}`).values()];
  const least = Math.min(MAX_STRAYS, entries.length / 200);
  return groups.some(({ length }) => length >= least) ? groups.filter(({ length }) => length >= least).flat() : entries;
}

const MAX_STRAYS = 20;

/** Returns whether a root span only calls a recorded service, as that of a load generator does. */
function isClient(span: Span, { calls }: Request): boolean {
  const [call] = calls;
  if (call === undefined || calls.some((one) => calleeOf(one).role === 'external')) return false;
  const isWrapper = calls.length === 1 && endOf(call) - startOf(call) >= 0.9 * durationOf(span);
  return isOutgoing(span) || (span.kind === 'internal' && isWrapper);
}

/** Returns whether a span begins another request than that of its parent. */
function beginsRequest({ span, parent }: SpanNode): boolean {
  if (parent === undefined || span.service !== parent.span.service) return true;
  return span.kind === 'consumer'
    ? parent.span.kind !== 'consumer'
    : parent.span.kind === 'producer' && span.kind === 'server';
}

/** Without a `kind`, a span is a call if it names a callee, or if its only child is in another service. */
function looksOutgoing(node: SpanNode): boolean {
  const { span, children } = node;
  if (span.kind !== 'unknown' && span.kind !== 'internal') return isOutgoing(span);
  if (beginsRequest(node)) return false;
  if (children.length === 0) return (span.system ?? (span.kind === 'unknown' ? span.peer : undefined)) !== undefined;
  return span.kind === 'unknown' && children.length === 1 && children.every(beginsRequest);
}

/** A span of a request, and what the spans above it imply. */
interface Visit {
  readonly node: SpanNode;
  readonly request: Request;
  /** The difference between the request's clock and the span's. */
  readonly shift: Micros;
  readonly isAsync: boolean;
}

/** The number of spans below a client span that are searched for its callee. */
const MAX_NESTED = 64;

class RequestBuilder {
  readonly answered: Hop[] = [];
  readonly unanswered: Hop[] = [];
  selfCalls = 0;
  private readonly pending: Visit[] = [];

  build(root: SpanNode): Request {
    const request = this.begin(root);
    for (let visit = this.pending.pop(); visit !== undefined; visit = this.pending.pop()) this.visit(visit);
    return request;
  }

  private begin(node: SpanNode): Request {
    const { service, instance, kind } = node.span;
    const producer = node.parent?.span.kind === 'producer' ? node.parent.span : undefined;
    const role = kind === 'consumer' || producer !== undefined ? 'consumer' : 'service';
    const destination = role === 'consumer' ? (node.span.destination ?? producer?.destination) : undefined;
    const request = newRequest(node.span, { service, role, system: undefined, destination, instance });
    this.pending.push({ node, request, shift: 0, isAsync: false });
    return request;
  }

  private visit(visit: Visit): void {
    const { node, request } = visit;
    const callees = looksOutgoing(node) ? calleesBelow(node) : undefined;
    if (callees !== undefined) return this.addCall(visit, callees);
    for (const child of node.children) {
      if (beginsRequest(child)) {
        this.addInferredCall(visit, child);
        continue;
      }
      const isSelfCall = child.span.kind === 'server' && node.span.kind === 'client';
      if (isSelfCall) this.selfCalls++;
      const skew = isSelfCall && child.span.instance !== node.span.instance ? node.span.start - child.span.start : 0;
      this.pending.push({
        node: child,
        request,
        shift: visit.shift + skew,
        isAsync: visit.isAsync || child.span.follows,
      });
    }
  }

  private addCall(visit: Visit, callees: readonly SpanNode[]): void {
    const { node, request, shift, isAsync } = visit;
    const { span } = node;
    const add = (callee: Request, hops: Hop[]): void => {
      const isError = span.isError || (callee.role === 'service' && callee.isError && span.kind === 'unknown');
      const start = span.start + shift;
      const end = span.end + shift;
      const attempt: Attempt = { start, end, isError, hasResponse: span.hasResponse, hasSpan: true, callee };
      request.calls.push({ attempts: [attempt], isAsync });
      hops.push({ from: span, attempt });
    };
    if (callees.length === 0) add(impliedRequest(span), this.unanswered);
    for (const callee of callees) {
      const isOwn = callees.length === 1 || span.kind === 'producer' || callee.span.kind === 'consumer';
      if (isOwn) add(this.begin(callee), this.answered);
      else this.addInferredCall(visit, callee);
    }
  }

  /** Adds a call that has no client span. Publishing a message then takes no time. */
  private addInferredCall({ node: { span }, request, shift, isAsync }: Visit, child: SpanNode): void {
    const callee = this.begin(child);
    const isMessage = callee.role === 'consumer';
    const start = shift + (isMessage ? Math.min(Math.max(callee.start, span.start), span.end) : callee.start);
    const end = isMessage ? start : shift + callee.end;
    const isError = !isMessage && callee.isError;
    const attempt: Attempt = { start, end, isError, hasResponse: true, hasSpan: false, callee };
    request.calls.push({ attempts: [attempt], isAsync: isAsync || (!isMessage && child.span.follows) });
    this.answered.push({ from: span, attempt });
  }
}

/**
 * Returns the spans that answer an outgoing span, or undefined if it only wraps other calls or calls its own service.
 * The span of a producer or a database driver includes the calls of its transport.
 */
function calleesBelow(node: SpanNode): readonly SpanNode[] | undefined {
  const includesCalls = node.span.kind === 'producer' || node.span.system !== undefined;
  const nested: SpanNode[] = [node];
  const callees: SpanNode[] = [];
  for (const { children } of nested) {
    for (const child of children) {
      if (beginsRequest(child)) callees.push(child);
      else if (child.span.kind === 'server' || nested.length > MAX_NESTED) return undefined;
      else if (isOutgoing(child.span) && (!includesCalls || child.span.kind === 'producer')) return undefined;
      else nested.push(child);
    }
  }
  return callees;
}

/** Sorts calls, and joins each failed one with the next call to the same endpoint, unless another call comes between them. */
function withRetries(calls: Call[], resolution: Micros): Call[] {
  if (calls.length < 2) return calls;
  calls.sort((a, b) => startOf(a) - startOf(b) || endOf(a) - endOf(b));
  if (!calls.some((call) => lastAttempt(call).isError)) return calls;
  const failed = new Map<string, Call>();
  let latestStart = -Infinity;
  return calls.filter((call) => {
    const { service, operation } = calleeOf(call);
    const key = `${service}\n${operation}`;
    const earlier = failed.get(key);
    const isRetry =
      earlier !== undefined &&
      endOf(earlier) <= startOf(call) + resolution &&
      latestStart < endOf(earlier) + resolution;
    if (isRetry) for (const attempt of call.attempts) earlier.attempts.push(attempt);
    else latestStart = startOf(call);
    if (lastAttempt(call).isError) failed.set(key, isRetry ? earlier : call);
    else if (isRetry) failed.delete(key);
    return !isRetry;
  });
}
