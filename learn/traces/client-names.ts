/**
 * Some tracers give a client span the service name of its callee or library, such as `mysql`, instead of the caller's.
 * Such a span is a call of its parent's service, not a request to a service of its own.
 */
import type { Span } from '../base/span.ts';
import { isOutgoing } from './span-node.ts';

/** The number of nested client spans that are followed to their caller. The limit also ends a loop of parents. */
const MAX_DEPTH = 8;

/** Returns the spans with these ones moved to their callers. Their service name becomes their peer, if they have none. */
export function withCallersServices(spans: readonly Span[]): readonly Span[] {
  const handlers = new Set<string>();
  for (const span of spans) if (!isOutgoing(span)) handlers.add(span.service);
  const isMisnamed = (span: Span): boolean => !handlers.has(span.service);
  const nested = spans.filter((span) => span.parent !== undefined && isMisnamed(span));
  const traces = new Map(nested.map(({ trace }) => [trace, new Map<string, Span>()]));
  if (traces.size === 0) return spans;
  for (const span of spans) traces.get(span.trace)?.set(span.id, span);
  const callerOf = (span: Span): Span | undefined => {
    let above: Span | undefined = span;
    for (let depth = 0; depth < MAX_DEPTH && above !== undefined && isMisnamed(above); depth++)
      above = above.parent === undefined ? undefined : traces.get(span.trace)?.get(above.parent);
    // Below another service's client span, it belongs to a proxy.
    return above === undefined || isOutgoing(above) ? undefined : above;
  };
  return spans.map((span) => {
    const caller = isMisnamed(span) ? callerOf(span) : undefined;
    if (caller === undefined) return span;
    return { ...span, service: caller.service, instance: caller.instance, peer: span.peer ?? span.service };
  });
}
