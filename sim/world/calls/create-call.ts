/** Creates the operation of `ctx.call`: it chooses the endpoint, and applies the options. */
import { parseDuration, type Duration, type Micros } from '../../base/time.ts';
import type { NodeRef } from '../actors/actor.ts';
import { CallOp, DEFAULT_SIZE_BYTES, DEFAULT_TIMEOUT, SleepOp } from './call.ts';
import { ConnectingCall } from './connecting-call.ts';
import { refusedCall } from './endpoints.ts';
import { FlowOp } from '../flows/flow.ts';
import type { CallOptions } from './message-options.ts';
import type { Node } from '../nodes/node.ts';
import type { Op } from '../flows/op.ts';
import { retrying } from '../flows/retry.ts';

const REFUSAL_DELAY: Micros = 100;

export const duration = (value: Duration, field: string): Micros =>
  typeof value === 'number' && value >= 0 ? value : parseDuration(value, field);

export function createCall(
  from: Node,
  to: NodeRef,
  message: string,
  payload: unknown,
  options: CallOptions,
): Op<unknown> {
  const { world } = from;
  const named = world.nodes[to.index] as Node;
  const target = world.endpoints === undefined ? named : world.endpoints.route(named, message);
  if (target === undefined) return new FlowOp(refusedCall(to, new SleepOp(REFUSAL_DELAY)));
  const timeout = options.timeout === undefined ? DEFAULT_TIMEOUT : duration(options.timeout, 'timeout');
  const size = options.sizeBytes ?? DEFAULT_SIZE_BYTES;
  const replySize = options.replySizeBytes ?? DEFAULT_SIZE_BYTES;
  const { retry, connectTimeout } = options;
  if (connectTimeout !== undefined)
    return new ConnectingCall(target, message, payload, timeout, size, replySize).connectingWithin(connectTimeout);
  if (retry === undefined) return new CallOp(target, message, payload, timeout, size, replySize);
  const attempt = (n: number): CallOp => {
    if (n > 1 && from.guard === undefined) from.ctx.narrator?.say(`retries a call to ${target.id} (attempt ${n})`);
    // A custom actor may have changed the payload of an earlier attempt.
    const own = target.guard === undefined ? payload : world.guards.copyFor(target, payload);
    return new CallOp(target, message, own, timeout, size, replySize);
  };
  return new FlowOp(retrying(retry, from.random, (d) => from.ctx.sleep(d), attempt));
}
