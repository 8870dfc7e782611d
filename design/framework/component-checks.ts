/** Building blocks for the checks that are about one component. They evaluate the requests that it receives in a run. */
import type { Check, NodeRef } from '../../sim/index.ts';
import { forComponent, type ComponentScope } from '../checks/component-verdicts.ts';
import type { CopiedSource } from '../checks/copied-reads.ts';
import { freshReads, type ReadSource } from '../checks/fresh-reads.ts';
import { ledgerCheck } from '../checks/ledger-check.ts';
import { noLostUpdates } from '../checks/lost-updates.ts';
import type { RequestRoute } from '../checks/read-histories.ts';
import type { SessionRule } from '../checks/session-reads.ts';
import { isSet, valueOf, type Field } from '../core/field.ts';
import type { RequestLedger } from '../ledger/request-ledger.ts';
import { FALLBACK } from './call-fields.ts';
import { CALL_CACHE } from './calls.ts';
import type { Component } from './component-type.ts';
import type { Hop, Routes } from './routes.ts';
import { componentName, defined, refOf, refsOf, type Topology } from './site.ts';

export interface CheckContext extends Topology {
  readonly routes: Routes;
}

/** One component of a design, or its first shard. */
export interface Located extends CheckContext {
  readonly component: Component;
}

/** One component, and everything that is needed to build a check for it. */
export interface Subject extends Located {
  readonly ledger: RequestLedger;
  /** The title of the check. */
  readonly name: string;
  /** The check's target value. */
  readonly target: unknown;
  /** If set, only the requests of this client group are checked. */
  readonly clients?: Component;
}

/** The implementation of a YAML check for one component type. */
export interface ComponentCheck {
  /** The check exists only for components that set this field. */
  readonly requires?: Field;
  /** The component does not count when the title is chosen: a design with one other checked component has one verdict for both. */
  readonly sharesTitle?: true;
  /** Returns whether the check covers the component only if the design names it. */
  isOptIn?(subject: Subject): boolean;
  /** Returns the writes without which the component is skipped, unless the check observes them itself. */
  traffic?(subject: Subject): Omit<ComponentScope, 'name' | 'group'>;
  /** For `reads`, returns where the values of the component are written. */
  source?(subject: Subject): Partial<ReadSource>;
  build(subject: Subject): Check;
}

/** Returns the shards of the subject, or the subject itself if it is not sharded. */
export const shardsOfSubject = ({ components, component }: Located): readonly Component[] =>
  [...components.values()].filter((one) => componentName(one) === componentName(component));

export const nodesOfSubject = (subject: Located): readonly NodeRef[] =>
  shardsOfSubject(subject).flatMap(({ name }) => refsOf(subject, name));

/** Returns the components that `fits`, with one entry for a sharded component. */
export function listedComponents({ components }: Topology, fits: (one: Component) => boolean): readonly Component[] {
  const matching = [...components.values()].filter(fits);
  return [...new Map(matching.toReversed().map((one) => [componentName(one), one])).values()].toReversed();
}

/** Omits empty lists, which keeps the output of `orrery explain` short. */
export const nonEmpty = <T extends Record<string, readonly unknown[]>>(lists: T): Partial<T> =>
  Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)) as Partial<T>;

const clientsOf = (subject: Subject): { readonly clients?: readonly NodeRef[] } =>
  defined({ clients: subject.clients && refsOf(subject, subject.clients.name) });

/** The `traffic` of a check that is about the writes to its own component. */
export const ownWrites: NonNullable<ComponentCheck['traffic']> = (subject) => ({
  writesTo: nodesOfSubject(subject),
  ...clientsOf(subject),
});

/** Returns `check` with a verdict that names the subject. */
export const attributed = (subject: Subject, scope: Omit<ComponentScope, 'name'>, check: Check): Check =>
  subject.use({ forComponent }).forComponent({ name: componentName(subject.component), ...scope }, check);

/** Checks the account of the subject, or of another component, in the ledger. */
export const accountCheck = (subject: Subject, account = componentName(subject.component)): Check =>
  subject
    .use({ ledgerCheck })
    .ledgerCheck({ name: subject.name, ledger: subject.ledger, account, ...clientsOf(subject) });

/** The implementation of `writes`, `messages`, `effects` and `payments`. */
export const IN_LEDGER: ComponentCheck = { build: (subject) => accountCheck(subject) };

function routeOf(subject: Subject, hop: Hop, stores: readonly ReadSource[]): RequestRoute {
  const { routes } = subject;
  const [clients, endpoint] = hop;
  const bound = new Set(routes.destinationsOf(hop, 'no choices'));
  const unshared = routes.destinationsOf(hop, 'no shares');
  // A write that passes a queue arrives as a command.
  for (const { name, ignoresCommands } of stores) if (ignoresCommands === true) bound.delete(name);
  const reached = stores.map(({ name }) => name).filter((name) => routes.destinationsOf(hop).has(name));
  return {
    clients: refOf(subject, clients.name),
    ...(endpoint === '' ? {} : { endpoint }),
    ...nonEmpty({
      reads: routes.readSourcesOf(hop),
      awaits: routes.awaitedSourcesOf(hop),
      writes: reached.filter((name) => bound.has(name)),
      choices: reached.filter((name) => unshared.has(name) && !bound.has(name)),
      shares: reached.filter((name) => !unshared.has(name)),
    }),
  };
}

function copiedSources(subject: Subject): readonly CopiedSource[] {
  const { routes, components } = subject;
  const names = routes.endpoints;
  const cached = new Set(
    [...components.values()]
      .flatMap(({ calls }) => calls)
      .filter((call) => isSet(call, CALL_CACHE) || valueOf(call, FALLBACK) === 'stale')
      .map(({ to }) => to),
  );
  const sourceOf = (component: Component): CopiedSource => {
    const reads = routes.readSourcesOf([component, '']);
    const endpoints = names
      .map((name) => ({ name, reads: routes.readSourcesOf([component, name]) }))
      .filter((one) => String(one.reads) !== String(reads));
    return { nodes: nodesOfSubject({ ...subject, component }), reads, ...nonEmpty({ endpoints }) };
  };
  const caches = listedComponents(subject, ({ type }) => type.cacheTtl !== undefined);
  return [
    ...listedComponents(subject, ({ name }) => cached.has(name)).map(sourceOf),
    ...caches.map((one): CopiedSource => ({ ...sourceOf(one), keepsCopies: true })),
  ].filter(({ reads, endpoints }) => reads.length > 0 || endpoints !== undefined);
}

const readSourceOf = (subject: Subject): ReadSource => ({
  name: componentName(subject.component),
  nodes: nodesOfSubject(subject),
  ...subject.component.type.checks?.['reads']?.source?.(subject),
});

/** The implementation of `updates`. */
export const NO_LOST_UPDATES: ComponentCheck = {
  build: (subject) =>
    subject.use({ noLostUpdates }).noLostUpdates({
      name: subject.name,
      store: readSourceOf(subject),
      ...nonEmpty({ copies: copiedSources(subject) }),
    }),
};

/** Builds the check that reads are linearizable or have a session guarantee, for the store `only` or for all. */
export function freshReadsOf(subject: Subject, only?: string, guarantee?: SessionRule['guarantee']): Check {
  const closedLoops = listedComponents(subject, (one) => one.type.clients?.isClosedLoop(one) === true).flatMap(
    ({ name }) => refsOf(subject, name),
  );
  const stores = listedComponents(subject, ({ type }) => type.checks?.['reads'] !== undefined).map((component) =>
    readSourceOf({ ...subject, component }),
  );
  const routes = [...subject.components.values()].flatMap(
    (one) => one.type.clients?.endpoints(one).map((endpoint) => routeOf(subject, [one, endpoint], stores)) ?? [],
  );
  return subject.use({ freshReads }).freshReads({
    name: subject.name,
    stores,
    routes,
    ...nonEmpty({ copies: copiedSources(subject) }),
    ...defined({
      only,
      session: guarantee && { guarantee, closedLoops },
      staleness: typeof subject.target === 'number' ? subject.target : undefined,
    }),
    ...clientsOf(subject),
  });
}

/** Creates a check that reads are linearizable. By default, values are written to the component itself. */
export const linearizabilityCheck = (source: ComponentCheck['source'] = () => ({})): ComponentCheck => ({
  source,
  build: (subject) => freshReadsOf(subject, componentName(subject.component)),
});
