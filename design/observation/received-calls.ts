/** Records the calls that carry data to a component, so that checks evaluate what it acknowledged, whatever the route. */
import type { CallError, CallEvent, Micros, NodeRef, ObservedCall, RunView } from '../../sim/index.ts';
import type { ComponentRequest } from '../../models/base/component-request.ts';

/** One attempt of a caller. */
export interface ReceivedCall {
  readonly caller: string;
  /** The incarnation of the caller. */
  readonly life: number;
  readonly node: string;
  readonly message: string;
  readonly payload: unknown;
  readonly sentAt: Micros;
  /** The time at which the node sent a successful response, or `Infinity`. */
  repliedAt: Micros;
  /** The time at which the caller received a successful response, or `Infinity`. */
  acknowledgedAt: Micros;
  response: unknown;
  /** Set if the call has definitely had no effect. */
  isRejected?: true;
}

const DATA_MESSAGES: ReadonlySet<string> = new Set([
  'ask',
  'publish',
  'deliver',
  'append',
  'follow',
  'insert',
  'write',
  'delete',
  'commit',
]);

/** The logs of each run, by their nodes. Checks share them. */
const LOGS = new WeakMap<RunView['nodes'], Map<string, readonly ReceivedCall[]>>();

/** Returns a list that collects the calls from other nodes to `nodes`, in the order in which they are sent. Call it when a check begins. */
export function receivedCalls(view: RunView, nodes: readonly NodeRef[]): readonly ReceivedCall[] {
  const ids = new Set(nodes.map(({ id }) => id));
  const logs = LOGS.get(view.nodes) ?? new Map<string, readonly ReceivedCall[]>();
  const key = [...ids].join('\n');
  const log = logs.get(key) ?? recordCalls(view, ids, (caller) => !ids.has(caller));
  LOGS.set(view.nodes, logs.set(key, log));
  return log;
}

/** Returns a list that collects the calls of `nodes`. Call it when a check begins. */
export function sentCalls(view: RunView, nodes: readonly NodeRef[]): readonly ReceivedCall[] {
  const ids = new Set(nodes.map(({ id }) => id));
  return recordCalls(
    view,
    view.nodes.map(({ id }) => id),
    (caller) => ids.has(caller),
  );
}

function recordCalls(
  view: RunView,
  nodes: Iterable<string>,
  isCaller: (node: string) => boolean,
): readonly ReceivedCall[] {
  const log: ReceivedCall[] = [];
  const open = new Map<ObservedCall, ReceivedCall>();
  for (const node of nodes)
    view.observe?.(node, (event, call, at, response) => {
      if (event === 'sent') {
        if (call.callerNode === undefined || !DATA_MESSAGES.has(call.message) || !isCaller(call.callerNode.id)) return;
        const record = recordOf(call, at);
        log.push(record);
        open.set(call, record);
        return;
      }
      const record = open.get(call);
      if (record !== undefined) noteEvent(record, event, at, response);
      if (event === 'succeeded' || event === 'failed' || event === 'cancelled') open.delete(call);
    });
  return log;
}

/** Returns the record of a call that has just been sent. */
export const recordOf = ({ callerNode, life, to, message, payload }: ObservedCall, at: Micros): ReceivedCall => ({
  caller: callerNode?.id ?? '',
  life,
  node: to.id,
  message,
  payload,
  sentAt: at,
  repliedAt: Infinity,
  acknowledgedAt: Infinity,
  response: undefined,
});

export function noteEvent(record: ReceivedCall, event: CallEvent, at: Micros, response: unknown): void {
  if (event === 'replied') record.repliedAt = Math.min(at, record.repliedAt);
  if (event === 'failed' && (response as CallError | undefined)?.definite === true) record.isRejected = true;
  if (event !== 'succeeded') return;
  record.acknowledgedAt = at;
  record.response = response;
}

export const isAcknowledged = ({ acknowledgedAt }: Pick<ReceivedCall, 'acknowledgedAt'>): boolean =>
  acknowledgedAt < Infinity;

type Message = Pick<ReceivedCall, 'message' | 'payload'>;

/** Returns the payload of a call that is a generic request. */
export const requestOf = ({ message, payload }: Message): ComponentRequest | undefined =>
  message === 'ask' ? (payload as ComponentRequest) : undefined;

/** Returns the idempotency key of a call that delivers a write, a command or a message. */
export function idempotencyKeyOf(call: Message): string | undefined {
  const request = requestOf(call);
  if (request !== undefined) return request.op === 'read' ? undefined : request.operation;
  if (call.message !== 'publish' && call.message !== 'deliver') return undefined;
  const { id, body } = call.payload as { readonly id: string; readonly body?: { readonly operation?: string } };
  return body?.operation ?? id;
}

/** Returns, by idempotency key, the attempt that was acknowledged first, or else the first attempt. */
export function deliveriesIn(
  calls: readonly ReceivedCall[],
  keyOf: (call: ReceivedCall) => string | undefined = idempotencyKeyOf,
): Map<string, ReceivedCall> {
  const deliveries = new Map<string, ReceivedCall>();
  for (const call of calls) {
    const key = keyOf(call);
    if (key === undefined) continue;
    const earlier = deliveries.get(key);
    if (earlier === undefined || call.acknowledgedAt < earlier.acknowledgedAt) deliveries.set(key, call);
  }
  return deliveries;
}

/** Returns the nearest of `keys` from which `id` is derived, or `id` if there is none. `a/b/c` is derived from `a/b` and from `a`. */
export function originOf(id: string, keys: { has(key: string): boolean }): string {
  for (let end = id.length; end > 0; end = id.lastIndexOf('/', end - 1))
    if (keys.has(id.slice(0, end))) return id.slice(0, end);
  return id;
}
