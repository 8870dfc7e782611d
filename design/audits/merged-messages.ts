/** Finds a queue or a log whose deduplication drops the messages of a second publisher, as if they were retries. */
import { FirstValues } from '../../sim/base/collections.ts';
import { diagnostic, type Evidence } from '../../sim/base/diagnostics/diagnostic.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import type { RunView } from '../../sim/index.ts';
import { DEDUPLICATION } from '../components/queue.ts';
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
  let evidence: Evidence | undefined;
  for (const node of refsOf(topology, queue.name))
    view.observe?.(node, (event, call, at) => {
      const publisher = nameOf.get(call.callerNode?.id ?? '');
      const key = event === 'succeeded' ? idempotencyKeyOf(call) : undefined;
      if (publisher === undefined || key === undefined) return;
      outcomes.total++;
      const first = firstPublishers.first(key, publisher);
      if (first === publisher || alternatives.get(first)?.has(publisher) === true) return;
      outcomes.failed++;
      evidence ??= { at, nodes: [node.id] };
    });
  return () =>
    evidence !== undefined
      ? diagnostic(
          'lost-work',
          queue.name,
          `${queue.name} dropped ${outcomes.failed} of ${outcomes.total} messages, because another component had published one for the same request; set \`deduplication: no\`, or keep only one publisher`,
          { cause: 'deduplicated', evidence },
        )
      : [];
}

export function mergedMessages(topology: Topology, view: RunView): Finder {
  const all = [...topology.components.values()];
  const watched = all.flatMap((queue) => {
    const publishers = all.filter(({ calls }) => calls.some(({ to }) => to === queue.name));
    if (queue.type.buffers !== true || publishers.length < 2) return [];
    return valueOf(queue, DEDUPLICATION) ? watch(queue, publishers, topology, view) : [];
  });
  return () => watched.flatMap((find) => find());
}
