/** Identifies the callee of a client span that has no child. */
import type { Span } from '../base/span.ts';
import type { Hop } from './clocks.ts';
import { largestGroups } from '../base/collections.ts';
import { newRequest, type Request } from './request.ts';

/** Returns the request that a client span implies, as if its callee had no spans. */
export function impliedRequest(span: Span): Request {
  const { system, peer, destination } = span;
  const isAddress = peer === undefined || /^(localhost|[\d.]+|\[?[\da-f]*:[\da-f:]*\]?)(:\d+)?$/i.test(peer);
  const service =
    (span.kind === 'producer' ? destination : undefined) ??
    (isAddress ? (system ?? peer) : peer) ??
    `${span.service} external`;
  return newRequest(span, { service, role: 'external', system, destination, instance: '' });
}

const addressOf = ({ service, peer, destination, system }: Span): string =>
  [service, peer, destination, system].join('\n');
const routeOf = (span: Span): string => `${addressOf(span)}\n${span.operation}`;

function usualCallees(hops: readonly Hop[], keyOf: (span: Span) => string): ReadonlyMap<string, Request> {
  const usual = new Map<string, Request>();
  for (const [key, group] of Map.groupBy(hops, ({ from }) => keyOf(from))) {
    const callees = group.map(({ attempt }) => attempt.callee);
    const [largest] = largestGroups(callees, ({ service, operation }) => `${service}\n${operation}`);
    usual.set(key, largest?.[1][0] as Request);
  }
  return usual;
}

/**
 * Assigns each unanswered attempt to the service that answers the same call in other traces, if there is one.
 * Returns their number.
 */
export function findLostCallees(unanswered: readonly Hop[], answered: readonly Hop[]): number {
  if (unanswered.length === 0) return 0;
  const spanned = answered.filter(({ attempt }) => attempt.hasSpan);
  const byRoute = usualCallees(spanned, routeOf);
  const byAddress = usualCallees(spanned, addressOf);
  let lost = 0;
  for (const { from, attempt } of unanswered) {
    const hasAddress = (from.peer ?? from.destination) !== undefined;
    const usual = byRoute.get(routeOf(from)) ?? (hasAddress ? byAddress.get(addressOf(from)) : undefined);
    if (usual === undefined) continue;
    const { service, role, destination, operation } = usual;
    Object.assign(attempt.callee, { service, role, destination, operation, isLost: true });
    lost++;
  }
  return lost;
}
