/** Finds a queue or a log whose deduplication drops the messages of a second publisher, as if they were retries. */
import { FirstValues } from '../../sim/base/collections.ts';
import { warning, type Warning } from '../../sim/base/warning.ts';
import type { RunView } from '../../sim/index.ts';
import { valueOf } from '../core/field.ts';
import type { Component } from '../framework/component-type.ts';
import { Routes } from '../framework/routes.ts';
import { componentName, refsOf, type Topology } from '../framework/site.ts';
import { idempotencyKeyOf } from '../observation/received-calls.ts';
import type { Finder } from './finder.ts';

function watch(
  queue: Component,
  publishers: readonly Component[],
  topology: Topology,
  view: RunView,
): () => Warning | [] {
  const nameOf = new Map(
    publishers.flatMap((one) => refsOf(topology, one.name).map(({ id }) => [id, componentName(one)] as const)),
  );
  // The message of a fallback, or of another backend, is a retry.
  const routes = new Routes(topology.components);
  const alternatives = new Map(publishers.map(({ name }) => [name, routes.alternativesTo(name)]));
  const firstPublishers = new FirstValues<string>();
  const outcomes = { total: 0, failed: 0 };
  for (const node of refsOf(topology, queue.name))
    view.observe?.(node, (event, call) => {
      const publisher = nameOf.get(call.callerNode?.id ?? '');
      const key = event === 'succeeded' ? idempotencyKeyOf(call) : undefined;
      if (publisher === undefined || key === undefined) return;
      outcomes.total++;
      const first = firstPublishers.first(key, publisher);
      if (first !== publisher && alternatives.get(first)?.has(publisher) !== true) outcomes.failed++;
    });
  return () =>
    outcomes.failed > 0
      ? warning(
          'lost-work',
          queue.name,
          `${queue.name} dropped ${outcomes.failed} of ${outcomes.total} messages, because another component had published one for the same request; set \`deduplication: no\`, or keep only one publisher`,
          'deduplicated',
        )
      : [];
}

export function mergedMessages(topology: Topology, view: RunView): Finder {
  const all = [...topology.components.values()];
  const watched = all.flatMap((queue) => {
    const publishers = all.filter(({ calls }) => calls.some(({ to }) => to === queue.name));
    if (queue.type.buffers !== true || publishers.length < 2) return [];
    const setting = queue.type.optimism?.(queue, all)?.field;
    return setting !== undefined && valueOf(queue, setting) === true ? watch(queue, publishers, topology, view) : [];
  });
  return () => watched.flatMap((find) => find());
}
