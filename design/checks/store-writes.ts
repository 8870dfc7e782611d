/** Reconstructs the writes of a store from the calls that it received. */
import type { Micros } from '../../sim/index.ts';
import type { ComponentResponse } from '../../models/base/component-request.ts';
import type { InTransaction, RowsResponse } from '../../models/isolation/store-protocol.ts';
import { isAcknowledged, requestOf, type Causes, type ReceivedCall } from './received-calls.ts';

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
  /** The time at which the store sent that acknowledgement. */
  repliedAt: Micros;
  /** The node that acknowledged it. */
  node: string;
}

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
    if (earlier === undefined)
      writes.set(id, [...sameName, { id, key, value, caller, sentAt, repliedAt, acknowledgedAt, node }]);
    else if (acknowledgedAt < earlier.acknowledgedAt) Object.assign(earlier, { repliedAt, acknowledgedAt, node });
  }
  return writes;
}

/** A SQL database records each idempotency key as a row with this prefix. */
export const IDEMPOTENCY_ROW = 'operation ';

/** Returns the rows of the transactions whose commit was sent. Their `id` is the request that the name of one of the rows mentions. */
export function transactionWrites(calls: readonly ReceivedCall[], causes: Causes): readonly StoreWrite[] {
  const open = new Map<string, RowsResponse['rows']>();
  return calls.flatMap((call) => {
    const { caller, life, node, message, sentAt, repliedAt, acknowledgedAt } = call;
    const { transaction, seq } = call.payload as Partial<InTransaction>;
    if (transaction === undefined) return [];
    const name = `${caller} ${life} ${node} ${transaction}`;
    const rows = seq === 1 ? [] : (open.get(name) ?? []);
    if (message !== 'commit') {
      if (isAcknowledged(call)) open.set(name, [...rows, ...(call.response as RowsResponse).rows]);
      return [];
    }
    open.delete(name);
    const words = rows.flatMap(([key]) => key.replace(IDEMPOTENCY_ROW, '').split('/'));
    const id = words.find((word) => causes.of(word) !== undefined) ?? name;
    return [...new Map(rows)].map(([key, value]) => ({
      id,
      key,
      value,
      caller,
      sentAt,
      repliedAt,
      acknowledgedAt,
      node,
    }));
  });
}
