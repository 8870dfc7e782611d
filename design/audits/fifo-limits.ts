/** Finds the runs in which an `sqs` FIFO queue has done more than the product does. */
import { FirstValues } from '../../sim/base/collections.ts';
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { s, type Micros, type RunView } from '../../sim/index.ts';
import { DEDUPLICATION, ORDERED, SQS } from '../components/queue.ts';
import { valueOf } from '../core/field.ts';
import type { Component } from '../framework/component-type.ts';
import { refOf, type Topology } from '../framework/site.ts';
import { idempotencyKeyOf, requestOf } from '../observation/received-calls.ts';
import { timesText, type Finder } from './finder.ts';

/** The default quota of a FIFO queue without batching. */
const SENDS_PER_SECOND = 300;
const DEDUPLICATION_INTERVAL = s(300);

function watch(queue: Component, topology: Topology, view: RunView): () => readonly Warning[] {
  const { name } = queue;
  const firstSends = valueOf(queue, DEDUPLICATION) ? new FirstValues<Micros>() : undefined;
  let second = 0;
  let sends = 0;
  let peak = 0;
  let lateRepeats = 0;
  view.observe?.(refOf(topology, name), (event, call, at) => {
    const key = event === 'arrived' && requestOf(call)?.op !== 'read' ? idempotencyKeyOf(call) : undefined;
    if (key === undefined) return;
    if (Math.floor(at / s(1)) > second) sends = 0;
    second = Math.floor(at / s(1));
    peak = Math.max(peak, ++sends);
    if (firstSends !== undefined && at - firstSends.first(key, at) > DEDUPLICATION_INTERVAL) lateRepeats++;
  });
  const throttled = (): Warning =>
    diagnostic(
      'overload',
      name,
      `${name} got ${peak} messages in one second, and SQS throttles a FIFO queue above ${SENDS_PER_SECOND} single sends; use \`type: queue\` if you send batches or use high throughput mode`,
      { cause: 'product-quota' },
    );
  const repeated = (): Warning =>
    diagnostic(
      'product-limit',
      name,
      `${name} ignored a request that was repeated after more than 5 minutes ${timesText(lateRepeats)}, and SQS would deliver it again; retry sooner, or set \`deduplication: no\` and deduplicate in the consumer`,
      { cause: 'deduplication-interval' },
    );
  return () => [...(peak > SENDS_PER_SECOND ? [throttled()] : []), ...(lateRepeats > 0 ? [repeated()] : [])];
}

export function fifoLimits(topology: Topology, view: RunView): Finder {
  const watched = [...topology.components.values()]
    .filter((one) => one.preset === SQS.name && valueOf(one, ORDERED))
    .map((queue) => watch(queue, topology, view));
  return () => watched.flatMap((warnings) => warnings());
}
