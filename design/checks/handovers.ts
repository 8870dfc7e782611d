/** Finds the requests that a component on the way to another has acknowledged, but has not passed on. They are pending or lost. */
import type { NodeRef, RunView } from '../../sim/index.ts';
import { ASKED } from '../../models/event-sourcing/stored-event.ts';
import { deadLettersOf } from './dead-letter-checks.ts';
import {
  deliveriesIn,
  idempotencyKeyOf,
  isAcknowledged,
  originOf,
  receivedCalls,
  requestOf,
  type ReceivedCall,
} from './received-calls.ts';

/** A component that may acknowledge a request before it has passed the request on. */
export type Handover = {
  /** The nodes that acknowledge requests. */
  readonly from: readonly NodeRef[];
  /** If set, only requests for these endpoints are bound for the checked component. */
  readonly endpoints?: readonly string[];
  /** Set if requests reach the checked component only as a fallback. */
  readonly standby?: true;
} & (
  | { readonly by: 'jobs'; readonly forwardsDeadLetters?: true }
  | { readonly by: 'calls'; readonly to: readonly (readonly NodeRef[])[] }
  | { readonly by: 'events'; readonly handler: NodeRef; readonly type: string }
);

interface Events {
  readonly events: readonly { readonly id: string; readonly type: string }[];
}

/**
 * Starts observing. The returned function takes the idempotency keys that have arrived at the checked component, and returns the
 * acknowledgements that have not been passed on, by idempotency key.
 */
export function watchHandovers(
  view: RunView,
  handovers: readonly Handover[],
): (arrived: readonly string[]) => Map<string, ReceivedCall> {
  const watches = handovers.map((handover) => ({
    handover,
    calls: receivedCalls(view, handover.from),
    onward: handover.by === 'calls' ? handover.to.map((nodes) => receivedCalls(view, nodes)) : [],
  }));
  return (arrived) =>
    new Map(
      watches.flatMap(({ handover, calls, onward }) => {
        if (handover.standby === true && arrived.length === 0) return [];
        const accepted = deliveriesIn(calls, handover.by === 'events' ? eventIdOf(handover.type) : idempotencyKeyOf);
        const done = new Set(
          [...passedOn(handover, calls, onward.flat(), view), ...arrived].map((id) => originOf(id, accepted)),
        );
        return [...accepted].filter(
          ([key, call]) =>
            isAcknowledged(call) && !done.has(key) && (handover.endpoints?.includes(endpointOf(call)) ?? true),
        );
      }),
    );
}

const endpointOf = (call: ReceivedCall): string =>
  (requestOf(call) ?? (call.payload as { readonly body?: { readonly endpoint?: string } }).body)?.endpoint ?? '';

const eventIdOf =
  (type: string) =>
  (call: ReceivedCall): string | undefined => {
    if (call.message === 'append') return (call.payload as Events).events.find((event) => event.type === type)?.id;
    return type === ASKED ? idempotencyKeyOf(call) : undefined;
  };

function passedOn(
  handover: Handover,
  calls: readonly ReceivedCall[],
  onward: readonly ReceivedCall[],
  view: RunView,
): readonly string[] {
  switch (handover.by) {
    case 'jobs': {
      const dead = handover.forwardsDeadLetters === true ? deadLettersOf(handover.from[0] as NodeRef, view) : [];
      return view.operations
        .filter(({ f, key, outcome }) => f === 'process' && outcome === 'ok' && key === handover.from[0]?.id)
        .map(({ input }) => String(input))
        .concat(dead);
    }
    case 'calls':
      return onward.filter(isAcknowledged).flatMap((call) => idempotencyKeyOf(call) ?? []);
    case 'events': {
      // A handler requests more events only when it has handled the previous batch.
      const polls = calls.filter(({ caller, message }) => message === 'follow' && caller === handover.handler.id);
      return polls
        .filter((poll, i) => isAcknowledged(poll) && polls[i + 1]?.life === poll.life)
        .flatMap(({ response }) =>
          (response as Events).events.flatMap(({ id, type }) => (type === handover.type ? [id] : [])),
        );
    }
  }
}
