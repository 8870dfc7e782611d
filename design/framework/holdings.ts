/** Building blocks with which component types describe themselves to the ledger. */
import type { NodeRef } from '../../sim/index.ts';
import { replicatedLog } from '../observation/state-readers.ts';
import { isSet, valueOf } from '../core/field.ts';
import type { EffectReader, Holding, Shard } from '../ledger/account.ts';
import type { Handover } from '../ledger/handovers.ts';
import {
  listedComponents,
  nodesOfSubject,
  nonEmpty,
  shardsOfSubject,
  type CheckContext,
  type Located,
} from './component-checks.ts';
import type { Component } from './component-type.ts';
import { retryHandlingOf } from './deduplication.ts';
import { REPLICAS } from './replication.ts';
import { consumedBy } from './routes.ts';
import { defined, refsOf } from './site.ts';

/** The `handover` of a component that has passed a request on when the callee that leads to `target` has acknowledged it. */
export function handoverByCalls(component: Component, context: CheckContext, target: string): Handover | undefined {
  const { routes, components } = context;
  const to = routes
    .requiredCallsOf(component)
    .filter((call) => routes.destinationsOf([components.get(call.to) as Component, '']).has(target))
    .map((call) => refsOf(context, call.to));
  return to.length === 0 ? undefined : { by: 'calls', from: refsOf(context, component.name), to };
}

/**
 * Describes a component with side effects. `effects` returns the function that reads them at the end of a run. An effect that also happens
 * at a fallback of the same type is a duplicate. With `perRequest`, a request may have one effect in all of its calls.
 */
export function effectHolding(
  subject: Located,
  effects?: (subject: Located) => EffectReader,
  { perRequest = false } = {},
): Holding {
  const { component, routes } = subject;
  const others = routes.alternativesTo(component.name);
  const alternatives = listedComponents(subject, ({ type, name }) => type === component.type && others.has(name));
  return {
    unit: 'effects',
    nodes: refsOf(subject, consumedBy(component) ?? component.name),
    ...defined({ effects: effects?.(subject), perRequest: perRequest || undefined }),
    ...nonEmpty({
      workers: component.type.runsJobs === true ? nodesOfSubject(subject) : [],
      alternatives: alternatives.flatMap((other) => effects?.({ ...subject, component: other }) ?? []),
    }),
  };
}

const semiSyncHint = (name: string, count: number): string =>
  `${name} acknowledges writes before a replica has them. With \`replicas: ${count}, semi-sync\`, it waits for one`;

/** Describes a store. `rows` returns the function that reads one shard without replicas. */
export function tableHolding(subject: Located, rows: (nodes: readonly NodeRef[]) => Shard['rows']): Holding {
  const isReplicated = isSet(subject.component, REPLICAS);
  const replicas = isReplicated ? valueOf(subject.component, REPLICAS) : undefined;
  const read = isReplicated ? subject.use({ replicatedLog }).replicatedLog : rows;
  const shards = shardsOfSubject(subject).map(({ name }) => refsOf(subject, name));
  return {
    unit: 'writes',
    shards: shards.map((nodes) => ({ nodes, rows: read(nodes), ...retryHandlingOf(subject) })),
    ...(isReplicated && { log: true }),
    ...(replicas?.mode === 'async' && { failoverHint: semiSyncHint(subject.component.name, replicas.count) }),
  };
}
