/** Finds the work that a component on the way to another has taken over, and whether it has passed that work on. */
import { ASKED } from '../../models/event-sourcing/stored-event.ts';
import type { Micros, NodeRef, RunView } from '../../sim/index.ts';
import {
  deliveriesIn,
  idempotencyKeyOf,
  isAcknowledged,
  originOf,
  requestOf,
  type ReceivedCall,
} from '../observation/received-calls.ts';
import { callsTo, isAmong, jobsFrom, type Entry, type SideCallRecord } from './entry.ts';
import { lossCause, withoutInstance, type LossCause } from './loss-cause.ts';

/** A component or a call that may let a request succeed before it has passed the request on. */
export type Handover = {
  /** The nodes that acknowledge requests or, for `side calls`, the nodes that those calls go to. */
  readonly from: readonly NodeRef[];
  /** If set, only requests for these endpoints are bound for the checked component. */
  readonly endpoints?: readonly string[];
  /** Set if requests reach the checked component only as a fallback. */
  readonly standby?: true;
} & (
  | { readonly by: 'jobs' }
  | {
      readonly by: 'calls';
      readonly to: readonly (readonly NodeRef[])[];
      /** A request that the component has committed to this database is owed, whatever its client was told. */
      readonly database?: readonly NodeRef[];
    }
  | { readonly by: 'events'; readonly handler: NodeRef; readonly type: string }
  | { readonly by: 'side calls' }
);

/** Work that was taken over. */
export interface Acceptance {
  readonly key: string;
  readonly node: string;
  readonly at: Micros;
  readonly isPassedOn: boolean;
  /** Applies if the work is neither passed on nor waiting. */
  readonly cause: LossCause;
  /** The time at which it was given up, if known. */
  readonly failedAt?: Micros;
  /** Set for an asynchronous call that is still in progress. */
  readonly isInProgress?: true;
  /** Set if a commit owes the work. */
  readonly isCommitted?: true;
}

export interface Events {
  readonly events: readonly { readonly id: string; readonly type: string }[];
}

/** Returns the nodes whose calls the ledger must record for a handover. */
export function observedNodesOf(handover: Handover): readonly NodeRef[] {
  if (handover.by === 'side calls') return [];
  return handover.by === 'calls' ? [handover.from, handover.database ?? [], ...handover.to].flat() : handover.from;
}

/** Returns the side calls of a request that lead through a handover. */
export const sideCallsOf = ({ sideCalls = [] }: Entry, handover: Handover): readonly SideCallRecord[] =>
  handover.by === 'side calls'
    ? sideCalls.filter(({ callee, endpoint }) => isAmong(callee, handover.from) && isBound(endpoint, handover))
    : [];

const isBound = (endpoint: string, { endpoints }: Handover): boolean => endpoints?.includes(endpoint) ?? true;

export function acceptancesOf(entry: Entry, handover: Handover, view: RunView): readonly Acceptance[] {
  if (handover.by === 'side calls')
    return sideCallsOf(entry, handover).flatMap((call) => (call.kind === 'async' ? asyncAcceptance(call, view) : []));
  const calls = callsTo(entry, handover.from);
  if (calls.length === 0) return [];
  const accepted = deliveriesIn(calls, handover.by === 'events' ? eventIdOf(handover.type) : idempotencyKeyOf);
  const passed = new Set(passedOn(entry, handover).map((id) => originOf(id, accepted)));
  return [...accepted].flatMap(([key, call]): Acceptance | [] => {
    if (!isBound(endpointOf(call), handover)) return [];
    const common = { key, node: call.node, isPassedOn: passed.has(key) };
    const commit = handover.by === 'calls' && handover.database && commitOf(entry, key, handover.from);
    const failure = entry.request?.outcome === 'info' && { failedAt: entry.request.completedAt };
    if (commit)
      return {
        ...common,
        ...failure,
        at: commit,
        isCommitted: true,
        cause: lossCause('unpublished', call.node, 'committed but never published'),
      };
    const culprit =
      handover.by === 'events'
        ? lossCause('skipped', handover.handler.id, `skipped by ${handover.handler.id}`)
        : lossCause('not-passed-on', call.node, `accepted by ${call.node} but never passed on`);
    return isAcknowledged(call) ? { at: call.acknowledgedAt, cause: culprit, ...common } : [];
  });
}

function asyncAcceptance({ key, caller, life, callee, at, end }: SideCallRecord, view: RunView): Acceptance {
  const common = { key, node: caller, at, isPassedOn: end !== undefined && end.error === undefined };
  const call = `an async call to ${withoutInstance(callee)}`;
  if (end !== undefined) {
    const cause = lossCause(`async-call ${end.error}`, callee, `dropped when ${call} failed (${end.error})`);
    return { ...common, cause, failedAt: end.at };
  }
  const isRunning = view.node(caller).life === life && view.state(caller) !== undefined;
  return {
    ...common,
    cause: lossCause('caller-stopped', caller, `dropped when ${caller} stopped during ${call}`),
    ...(isRunning && { isInProgress: true }),
  };
}

/** Returns the time at which a database committed a transaction of `service` for this idempotency key. */
const commitOf = ({ rows = [] }: Entry, key: string, service: readonly NodeRef[]): Micros | undefined =>
  rows.find(({ id, caller, repliedAt }) => id === key && repliedAt < Infinity && isAmong(caller, service))?.repliedAt;

const endpointOf = (call: ReceivedCall): string =>
  (requestOf(call) ?? (call.payload as { readonly body?: { readonly endpoint?: string } }).body)?.endpoint ?? '';

const eventIdOf =
  (type: string) =>
  (call: ReceivedCall): string | undefined => {
    if (call.message === 'append') return (call.payload as Events).events.find((event) => event.type === type)?.id;
    return type === ASKED ? idempotencyKeyOf(call) : undefined;
  };

function passedOn(entry: Entry, handover: Exclude<Handover, { by: 'side calls' }>): readonly string[] {
  switch (handover.by) {
    case 'jobs':
      return jobsFrom(entry, handover.from[0] as NodeRef).flatMap((job) =>
        job.outcome === 'ok' ? String(job.input) : [],
      );
    case 'calls':
      return handover.to
        .flatMap((nodes) => callsTo(entry, nodes))
        .flatMap((call) => (isAcknowledged(call) ? (idempotencyKeyOf(call) ?? []) : []));
    case 'events':
      return (entry.handled ?? []).flatMap(({ handler, id }) => (handler === handover.handler.id ? id : []));
  }
}
