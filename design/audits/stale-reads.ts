/** Finds reads that stay out of date. Many designs accept brief staleness, but few a copy that is never refreshed. */
import { sum } from '../../sim/base/collections.ts';
import { durationText, ms, s, type Micros, type RunView } from '../../sim/index.ts';
import { DEFAULT_SCOPE, targetsOf } from '../../sim/slo/scoped-target.ts';
import { readsThrough } from '../components/workers.ts';
import type { Design } from '../core/design.ts';
import { givenValue, isSet, valueOf } from '../core/field.ts';
import { FALLBACK } from '../framework/call-fields.ts';
import { listedComponents } from '../framework/component-checks.ts';
import type { Component } from '../framework/component-type.ts';
import { CALL_READ_FROM, READ_FROM, REPLICAS, REPLICATION_LAG } from '../framework/replication.ts';
import type { Topology } from '../framework/site.ts';
import { disturbedTime, type Finder } from './finder.ts';
import { totalOf, type RequestTally } from './request-tally.ts';
import { violationsWith } from './unlisted-checks.ts';

const CHECK = 'reads';
const USUAL_STALENESS = s(5);
/** A user who has saved a change reads it again after about this time. A replica that lags more makes the change seem lost. */
const USUAL_LAG = ms(250);
/** The time in which a replica reconnects and catches up after a fault. */
const CATCH_UP = s(2);
/** The TTL of a CDN, up to this length, states how stale a read may be. A longer one relies on purges. */
const LONGEST_ACCEPTED_TTL = s(30);
/** The check keeps every request, so a larger run is not repeated. */
const MOST_REQUESTS = 50_000;

/** Workers can apply the writes of one key out of order. */
const causesStaleness = (one: Component): boolean =>
  one.type.cacheTtl !== undefined || one.type.runsJobs === true || isSet(one, REPLICAS);

const storeServesFromReplicas = (one: Component): boolean =>
  isSet(one, REPLICAS) && valueOf(one, READ_FROM) !== 'primary';

/** A job reads the key that its request has just written, so any lag gives it the wrong data. */
const readsOwnKeyFromReplica = ({ type, calls }: Component, { components }: Topology): boolean =>
  type.runsJobs === true &&
  calls.filter(readsThrough).some((call) => {
    const source = valueOf(call, CALL_READ_FROM);
    return source === undefined ? storeServesFromReplicas(components.get(call.to) as Component) : source !== 'primary';
  });

const servesFromReplicas = (one: Component): boolean =>
  storeServesFromReplicas(one) || one.calls.some((call) => (valueOf(call, CALL_READ_FROM) ?? 'primary') !== 'primary');

/** A `replication lag` field describes the system, and only a check says that its users accept the lag. */
function limitOf(all: readonly Component[], { checks }: Design, view: RunView): Micros {
  const lists = (check: string): boolean => checks.some(({ name }) => name === check);
  const acceptsLag = lists('replication lag') || lists(CHECK);
  const lags = all.map((one) => (isSet(one, REPLICAS) ? (givenValue(one, REPLICATION_LAG) ?? 0) : 0));
  const caches = all.filter(({ type }) => type.cacheTtl !== undefined);
  // Writes invalidate the entries of a cache, so its TTL only ends the harm of an invalidation that was missed.
  const ttls = caches.flatMap((one) => (one.type.isCache === true ? [] : (one.type.cacheTtl?.(one) ?? [])));
  const defersWrites = lists('queue delay') || all.some(({ type }) => type.runsJobs === true);
  // A queue is meant to hold writes back for as long as a fault lasts, but a copy should not be read for that long.
  const delay = defersWrites ? disturbedTime(view) : Math.min(USUAL_STALENESS, disturbedTime(view));
  if (all.some(servesFromReplicas) && !acceptsLag && !defersWrites && caches.length === 0)
    // A fault explains stale reads only if the usual lag does not cause them too.
    return delay === 0 || Math.max(...lags) > USUAL_LAG ? USUAL_LAG : CATCH_UP;
  const accepted = sum([...(acceptsLag ? lags : []), ...ttls.filter((ttl) => ttl <= LONGEST_ACCEPTED_TTL)]);
  return s(Math.ceil((USUAL_STALENESS + delay + accepted) / s(1)));
}

export function staleReads(design: Design, topology: Topology, tallyAtEnd: () => RequestTally, view: RunView): Finder {
  const all = listedComponents(topology, () => true);
  const stores = all.filter(({ type }) => type.checks?.[CHECK] !== undefined);
  const canBeStale = stores.length > (all.some(causesStaleness) ? 0 : 1);
  const isAccepted =
    design.checks.some(
      ({ name, value }) => name === CHECK && targetsOf(value).some(([scope]) => scope === DEFAULT_SCOPE),
    ) || all.some(({ calls }) => calls.some((call) => valueOf(call, FALLBACK) === 'stale'));
  if (!canBeStale || isAccepted) return () => [];
  if (all.some((one) => readsOwnKeyFromReplica(one, topology)))
    return (_verdicts, rerun) => violationsWith(rerun, CHECK, 'never stale');
  return (_verdicts, rerun) => {
    const countOf = (kind: string): number => totalOf(tallyAtEnd().divisions.kind.get(kind)?.periods ?? []).total;
    const reads = countOf('reads');
    const writes = countOf('writes');
    const limit = limitOf(all, design, view);
    if (reads === 0 || writes === 0 || reads + writes > MOST_REQUESTS || limit >= view.end) return [];
    const target = `at most ${durationText(limit)} stale`;
    return violationsWith(rerun, CHECK, target);
  };
}
