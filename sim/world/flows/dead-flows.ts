/** Decides whether a background flow that has ended with a failure is a violation. */
import { diagnostic } from '../../base/diagnostics/diagnostic.ts';
import { instantText } from '../../base/time.ts';
import type { CallError } from '../calls/call-error.ts';
import type { FlowRun } from './flow.ts';

/** A flow that has waited more often is taken for a loop. Two phases of a protocol, each with an fsync, have this many waits. */
const SHORT_TASK_WAITS = 4;

/**
 * A handler may start a short task that ends when one of its requests fails, such as a request for a vote. The next message or
 * timer starts another. Nothing starts a flow of the boot or a loop again.
 */
const isBestEffort = ({ isOfBoot, waits, lastFailed }: FlowRun, { kind }: CallError): boolean =>
  !isOfBoot && waits > 0 && waits <= SHORT_TASK_WAITS && lastFailed === waits && kind !== 'disk';

export function noteFailure(flow: FlowRun, failure: CallError): void {
  const { node } = flow;
  const { world, role, id, guard } = node;
  world.trace?.at('note', node, `a flow ended with an unhandled failure: ${failure.message}`, world.queue.currentCause);
  // The flows of models end as their authors have meant.
  if (guard?.extendsModel !== false || isBestEffort(flow, failure) || world.deadFlows.has(role)) return;
  const message = `a background flow of ${id} died at ${instantText(world.now)} of the unhandled failure “${failure.message}”: catch it, or wait with ctx.attempt`;
  const evidence = { at: world.now, nodes: [id] };
  world.deadFlows.set(role, diagnostic('unhandled-failure', '', message, { cause: role, evidence }));
}
