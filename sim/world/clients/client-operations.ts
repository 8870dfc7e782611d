/** Records the operations of clients in the history, the digest and the trace. */
import { orderedJson } from '../../base/values/comparable.ts';
import type { OptionFields } from '../../base/options.ts';
import type { Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import type { Node } from '../nodes/node.ts';
import { SKIPPED } from './operation-limits.ts';
import { foldCompletion } from '../recording/output-digest.ts';
import type { World } from '../world.ts';

const FIELDS: OptionFields<Invocation> = {
  f: 'the name of the operation',
  key: true,
  input: true,
  endpoint: true,
  shards: true,
  intended: true,
  background: true,
  essential: true,
  afterLoad: true,
  longPoll: true,
};

/** A check would see an operation without its argument, and report a violation or miss one. */
function checkFields(node: Node, invocation: Invocation): void {
  const { guards } = node.world;
  for (const field in invocation) {
    if (Object.hasOwn(FIELDS, field)) continue;
    const text = `the operation ${invocation.f} has the unknown field ${field}: pass the arguments as key and input`;
    guards.noteMisuse(node, `operation ${field}`, text, guards.host?.site());
  }
}

export function recordInvocation(
  world: World,
  node: Node,
  invocation: Invocation,
  session: string | undefined,
): number {
  if (node.guard?.extendsModel === false) checkFields(node, invocation);
  if (node.guard !== undefined)
    world.guards.probe?.acted(node, 'invokes an operation', [invocation.f, invocation.key, invocation.input]);
  const client = session === undefined ? node.id : node.clientName(session);
  const { intended } = invocation;
  const late = intended === undefined ? 0 : Math.round(node.clock.monotonic - intended);
  const id = world.history.invoke(client, world.now, invocation, late);
  node.openOperations.add(id);
  if (!world.isScreening) world.digest.fold(id);
  world.trace?.at(
    'invoke',
    node,
    `${invocation.f} ${invocation.key ?? ''}`.trim(),
    world.queue.currentCause,
    `#${id} ${orderedJson(invocation.input)}`,
  );
  return id;
}

export function recordCompletion(
  world: World,
  node: Node,
  id: number,
  outcome: 'ok' | 'fail' | 'info',
  output: unknown,
  answeredBy: string | undefined,
): Operation {
  if (node.guard !== undefined) world.guards.probe?.acted(node, 'completes an operation', [outcome, output]);
  node.openOperations.delete(id);
  const operation = world.history.complete(id, world.now, outcome, output, answeredBy);
  if (!world.isScreening) foldCompletion(world.digest, id, outcome, output);
  world.trace?.at(
    'complete',
    node,
    `${operation.f} ${operation.key}`.trim(),
    world.queue.currentCause,
    `#${id} ${outcome} ${orderedJson(output)}`,
  );
  return operation;
}

/** Stands for an operation that shrinking has removed from a loop. It is in no history. */
export function skippedOperation({ id: client, world: { now } }: Node, outcome: Operation['outcome']): Operation {
  return {
    id: SKIPPED,
    client,
    f: '',
    key: '',
    input: undefined,
    output: undefined,
    outcome,
    invokedAt: now,
    completedAt: now,
    invoked: 0,
    completed: 0,
  };
}
