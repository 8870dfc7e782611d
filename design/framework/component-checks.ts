/** Builds the checks of a YAML design that are about one component: a store, a queue, a payment service and so on. */
import type { Check, NodeRef } from '../../sim/index.ts';
import type { BacklogSource } from '../checks/backlog.ts';
import type { ComponentDesign } from '../language/topology.ts';
import type { Models } from '../models.ts';
import type { RequestScope } from '../checks/request-scope.ts';
import { componentName, type Reach, type Routes } from './routes.ts';
import { engineOf } from './calls.ts';
import { followed, topicOf, windowingOf } from '../stream-parts.ts';
import type { Objective } from '../core/value-types.ts';

/** One component, and everything that is needed to build a check for it. */
export interface Subject {
  /** The title of the check. */
  readonly name: string;
  /** The component, or its first shard. */
  readonly part: ComponentDesign;
  /** The check's target value. */
  readonly target: unknown;
  /** If set, only the requests of this client group are checked. */
  readonly clients?: ComponentDesign;
  readonly parts: readonly ComponentDesign[];
  readonly nodes: ReadonlyMap<string, readonly NodeRef[]>;
  readonly routes: Routes;
}

interface ComponentCheck {
  /** Whether the design sends the component any of the requests that the check is about. */
  applies(subject: Subject): boolean;
  build(subject: Subject, use: Models): Check;
}

const nodesOf = ({ nodes }: Subject, name: string): readonly NodeRef[] => nodes.get(name) ?? [];
const nodeOf = (subject: Subject, name = subject.part.name): NodeRef => nodesOf(subject, name)[0] as NodeRef;
const refsOf = (subject: Subject, parts: readonly ComponentDesign[]): readonly NodeRef[] =>
  parts.flatMap(({ name }) => nodesOf(subject, name));

/** Leaves out empty lists, so that `orrery explain` prints only what matters. */
const compact = (scope: Readonly<Record<string, readonly NodeRef[]>>): RequestScope =>
  Object.fromEntries(Object.entries(scope).filter(([, nodes]) => nodes.length > 0));

const isChecked = ({ clients }: Subject, source: ComponentDesign): boolean =>
  clients === undefined || clients === source;

/** The sources whose writes reach `target`. */
const sourcesOf = ({ routes, part }: Subject, target = componentName(part)): readonly ComponentDesign[] =>
  routes.writers.filter((source) => routes.reach(source, target) !== 'never');

/** Splits `sources` into those whose writes are certain to arrive and the others. */
function writersAmong(
  subject: Subject,
  sources: readonly ComponentDesign[],
  isCertain: (source: ComponentDesign) => boolean,
): { readonly writers: readonly NodeRef[]; readonly possibleWriters: readonly NodeRef[] } {
  const uncertain = sources.filter((source) => !isCertain(source));
  return { writers: refsOf(subject, sources.filter(isCertain)), possibleWriters: refsOf(subject, uncertain) };
}

function deliveryScope(subject: Subject, target = componentName(subject.part)): RequestScope {
  const isCertain = (source: ComponentDesign): boolean =>
    isChecked(subject, source) && subject.routes.reach(source, target) === 'always';
  return compact(writersAmong(subject, sourcesOf(subject, target), isCertain));
}

const receivesWrites = (subject: Subject): boolean => sourcesOf(subject).some((source) => isChecked(subject, source));

function backlogIn(part: ComponentDesign, subject: Subject): readonly BacklogSource[] {
  const node = nodeOf(subject, part.name);
  switch (part.is) {
    case 'queue':
    case 'webhooks':
    case 'endpoint':
      return [{ kind: part.is, node }];
    case 'relay':
      return [{ kind: 'outbox', database: nodesOf(subject, subject.routes.callee(part, 'database')?.name ?? '') }];
    case 'reactor':
      return [
        {
          kind: 'reactor',
          node,
          store: nodeOf(subject, followed(part)),
          type: String(part.values['reacts to'] ?? 'asked'),
        },
      ];
    case 'processor': {
      const log = subject.parts.find(({ name }) => name === followed(part)) as ComponentDesign;
      const [coordinator, brokers] = [nodeOf(subject, `${log.name}.groups`), nodesOf(subject, `${log.name}.brokers`)];
      const topics = { input: topicOf(log), output: topicOf(part) };
      return [
        { kind: 'processor', group: part.name, members: nodesOf(subject, part.name), coordinator, brokers, ...topics },
      ];
    }
    default:
      return [];
  }
}

/** The option `backlog`: every place where a request can wait on its way to `target`. */
function backlogOf(subject: Subject, target = subject.part.name): { readonly backlog?: readonly BacklogSource[] } {
  const upstream = subject.routes.upstreamOf(target).filter(({ is, name }) => is !== 'queue' || name !== target);
  const backlog = upstream.flatMap((part) => backlogIn(part, subject));
  return backlog.length === 0 ? {} : { backlog };
}

function effectsAt(subject: Subject, use: Models): ReturnType<Models['charges']> {
  const { part, routes } = subject;
  if (part.is === 'payments') return use.charges(nodeOf(subject));
  if (part.is === 'endpoint') return use.receivedWebhooks(nodeOf(subject));
  if (part.is === 'courier') return use.courierDeliveries(nodeOf(subject));
  if (part.is === 'processor')
    return use.processorOutputs(nodesOf(subject, `${followed(part)}.brokers`), topicOf(part));
  return use.inboxEffects(nodesOf(subject, routes.callee(part, 'database')?.name ?? ''), part.name);
}

const effects: ComponentCheck = {
  applies: receivesWrites,
  build: (subject, use) =>
    use.exactlyOnceEffects({
      name: subject.name,
      scope: deliveryScope(subject),
      effects: effectsAt(subject, use),
      ...backlogOf(subject),
    }),
};

/** Workers without a queue write under keys that the history does not record. */
const clientsThatWrite = (subject: Subject): readonly ComponentDesign[] =>
  sourcesOf(subject).filter((source) => source.is === 'clients');

const waitsForStore = ({ routes, part }: Subject, source: ComponentDesign): boolean =>
  routes.reach(source, componentName(part), { waited: true }) === 'always';

/** The queue workers that complete a job only after the store has acknowledged its write. */
const workersOf = (subject: Subject): readonly ComponentDesign[] =>
  subject.parts.filter((part) => part.values['takes from'] !== undefined && waitsForStore(subject, part));

const writes: ComponentCheck = {
  applies: (subject) =>
    clientsThatWrite(subject).some(
      (source) =>
        isChecked(subject, source) &&
        (waitsForStore(subject, source) ||
          workersOf(subject).some(({ name }) => subject.routes.reach(source, name) !== 'never')),
    ),
  build(subject, use) {
    const { name, part, parts } = subject;
    const store = componentName(part);
    const scope = compact({
      ...writersAmong(
        subject,
        clientsThatWrite(subject),
        (source) => isChecked(subject, source) && waitsForStore(subject, source),
      ),
      workers: refsOf(subject, workersOf(subject)),
      keyedById: refsOf(
        subject,
        clientsThatWrite(subject).filter((source) => subject.routes.reach(source, store, { keyed: true }) === 'never'),
      ),
    });
    const groups = parts.filter((one) => componentName(one) === store).map((one) => nodesOf(subject, one.name));
    if (part.values['replicas'] !== undefined)
      return use.withinScope(scope, use.noAcknowledgedWriteLost({ name, survivors: use.replicatedWrites(...groups) }));
    const shards = groups.map(([first]) => first as NodeRef);
    const engine = engineOf(part, use);
    const values =
      part.is === 'database'
        ? use.storedRows(nodesOf(subject, part.name))
        : engine === undefined
          ? use.storedValues(...shards)
          : use.engineValues(engine, ...shards);
    return use.withinScope(scope, use.lastWritesKept({ name, values }));
  },
};

/** The client groups whose reads return the values of this component. */
function readersOf({ routes, part }: Subject): readonly ComponentDesign[] {
  return routes.readers.filter((source) => {
    const store = routes.readSource(source);
    return store !== undefined && componentName(store) === componentName(part);
  });
}

const reads: ComponentCheck = {
  applies: (subject) => readersOf(subject).some((source) => isChecked(subject, source)),
  build(subject, use) {
    const { name, part, parts, routes } = subject;
    const database = part.is === 'outbox service' ? routes.callee(part, 'database') : undefined;
    // A projection shows what is written to its event store, and outbox services with one database share their rows.
    const entrances =
      database !== undefined
        ? parts.filter((one) => one.is === part.is && routes.callee(one, 'database') === database).map(componentName)
        : [part.is === 'projection' ? followed(part) : componentName(part)];
    // An outbox service keeps a command, and a write that arrives as a job, in a row of its own instead of under its key.
    const waited = database !== undefined;
    const reaches = (source: ComponentDesign): readonly Reach[] =>
      waited && routes.sendsCommands(source)
        ? []
        : entrances.map((entrance) => routes.reach(source, entrance, { waited }));
    const readers = readersOf(subject);
    const sources = routes.writers.filter(
      (source) =>
        source.is === 'clients' && (readers.includes(source) || reaches(source).some((one) => one !== 'never')),
    );
    // A client expects to read its own acknowledged writes, wherever the design sends them.
    const isCertain = (source: ComponentDesign): boolean =>
      readers.includes(source) || reaches(source).includes('always');
    const checkedReaders = readers.filter((source) => isChecked(subject, source));
    const scope = compact({ ...writersAmong(subject, sources, isCertain), readers: refsOf(subject, checkedReaders) });
    return use.withinScope(scope, use.linearizable(use.register(), { name }));
  },
};

export const COMPONENT_CHECKS: Readonly<Record<string, ComponentCheck>> = {
  writes,
  reads,
  effects,
  payments: effects,
  messages: {
    applies: receivesWrites,
    build: (subject, use) =>
      use.noMessageLost({
        name: subject.name,
        scope: deliveryScope(subject),
        queue: nodeOf(subject),
        ...backlogOf(subject),
      }),
  },
  'queue delay': {
    applies: receivesWrites,
    build: (subject, use) =>
      use.queueDelay({ ...(subject.target as Objective), name: subject.name, queue: nodeOf(subject) }),
  },
  windows: {
    applies: receivesWrites,
    build(subject, use) {
      const { name, part } = subject;
      const stream = followed(part);
      const sources = nodesOf(subject, stream);
      const recorded = { scope: deliveryScope(subject, stream), effects: use.streamedEvents(sources[0] as NodeRef) };
      return use.withPrecondition(
        use.exactlyOnceEffects({ name, ...recorded, ...backlogOf(subject, stream) }),
        use.windowsAddUp({
          name,
          sources,
          sink: nodeOf(subject, `${part.name}.results`),
          workers: nodesOf(subject, part.name),
          windowing: windowingOf(part, use),
          lateness: (part.values['lateness'] as number | undefined) ?? 0,
          late: 'missing',
        }),
      );
    },
  },
  pages: {
    applies: (subject) => sourcesOf(subject, String(subject.part.values['lists'])).length > 0,
    build: (subject, use) => use.rowsShownOnce({ name: subject.name, reader: nodeOf(subject) }),
  },
  locks: {
    applies: ({ parts, part, routes }) =>
      parts.some((one) => one.values['locks'] !== undefined && routes.reach(one, componentName(part)) !== 'never'),
    build(subject, use) {
      const { name, part, parts } = subject;
      const shards = parts.filter((one) => componentName(one) === componentName(part));
      return use.noStaleLockWrites({ name, store: shards.length === 1 ? nodeOf(subject) : refsOf(subject, shards) });
    },
  },
};
