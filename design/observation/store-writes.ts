/** Reconstructs the writes of a store from the calls that it received. */
import type { Micros } from '../../sim/index.ts';
import type { ComponentResponse } from '../../models/base/component-request.ts';
import { requestOf, type ReceivedCall } from '../observation/received-calls.ts';

/** A write of one key, with all its attempts. */
export interface StoreWrite {
  /** The idempotency key. */
  readonly id: string;
  readonly key: string;
  /** Null for a deletion. */
  readonly value: unknown;
  readonly caller: string;
  readonly sentAt: Micros;
  /** The time of the first acknowledgement, or `Infinity`. */
  acknowledgedAt: Micros;
  /** The time at which the store sent that acknowledgement or, without one, its first successful response. */
  repliedAt: Micros;
  /** If it has several attempts, the time by which the store has responded to all, or `Infinity`. */
  allRepliedAt?: Micros;
  /** The node that acknowledged it. */
  node: string;
}

/** Returns the latest time at which a write can have taken effect. */
export const appliedBy = ({ acknowledgedAt, allRepliedAt = 0 }: StoreWrite, appliesRetries: boolean): Micros =>
  appliesRetries ? Math.max(acknowledgedAt, allRepliedAt) : acknowledgedAt;

/** Returns the writes of generic requests, by idempotency key. If different writes share one, a store applies only one of them. */
export function plainWrites(calls: readonly ReceivedCall[]): ReadonlyMap<string, readonly StoreWrite[]> {
  const writes = new Map<string, StoreWrite[]>();
  for (const [i, call] of calls.entries()) {
    const request = requestOf(call);
    if (request === undefined || request.op === 'read') continue;
    const { operation = '', key = operation, value = operation } = request;
    const { caller, sentAt, repliedAt, acknowledgedAt } = call;
    const id = operation || `${caller} ${i}`;
    const node = (call.response as ComponentResponse | undefined)?.by ?? call.node;
    const sameName = writes.get(id) ?? [];
    const earlier = sameName.find((one) => one.key === key && one.value === value);
    if (earlier !== undefined) earlier.allRepliedAt = Math.max(earlier.allRepliedAt ?? earlier.repliedAt, repliedAt);
    if (earlier === undefined)
      writes.set(id, [...sameName, { id, key, value, caller, sentAt, repliedAt, acknowledgedAt, node }]);
    else if (acknowledgedAt < earlier.acknowledgedAt) Object.assign(earlier, { repliedAt, acknowledgedAt, node });
    else if (earlier.acknowledgedAt === Infinity) earlier.repliedAt = Math.min(earlier.repliedAt, repliedAt);
  }
  return writes;
}
