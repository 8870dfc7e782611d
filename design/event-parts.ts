/** Builders of the parts that keep what has happened and tell others of it: outboxes, webhooks, event stores, who follows them, and the books of a shop. */
import { ms, type Distribution, type Micros, type NodeRef } from '../sim/index.ts';
import type { CardProtocol, SettlementProtocol } from '../models/applications/card-provider.ts';
import type { EventStoreProtocol } from '../models/event-sourcing/stored-event.ts';
import type { DatabaseNodes } from '../models/isolation/database-client.ts';
import type { PostgresLevel } from '../models/isolation/levels.ts';
import type { Paging } from '../models/isolation/page-reader.ts';
import type { TransactionalStoreProtocol } from '../models/isolation/store-protocol.ts';
import type { QueueProtocol } from '../models/queue/work-queue.ts';
import type { WebhookProtocol } from '../models/webhooks/webhook-protocol.ts';
import type { CallDesign, ComponentDesign } from './language/topology.ts';
import {
  callsOf,
  cpuOf,
  DATABASE,
  node,
  nodesNamed,
  replicationOf,
  retriesOf,
  valueOf,
  type AnyOptions,
  type Builder,
  type Site,
} from './framework/calls.ts';
import type { Breaker } from './core/value-types.ts';

/** The first node of this kind that a part calls. */
const calledOf = <P>(part: ComponentDesign, is: string, site: Site): NodeRef<P> | undefined =>
  part.calls.flatMap(({ to }) => (site.parts.get(to)?.is === is ? nodesNamed(site, to) : []))[0] as
    | NodeRef<P>
    | undefined;

function nodesOfDatabase(name: string, site: Site): DatabaseNodes {
  const nodes = nodesNamed(site, name) as readonly NodeRef<TransactionalStoreProtocol>[];
  return nodes.length === 1 ? (nodes[0] as NodeRef<TransactionalStoreProtocol>) : nodes;
}

const databaseOf = ({ calls }: ComponentDesign, site: Site): DatabaseNodes =>
  nodesOfDatabase((calls.find(({ to }) => site.parts.get(to)?.is === 'database') as CallDesign).to, site);

const optional = <K extends string, T>(name: K, value: T | undefined): { readonly [name in K]?: T } =>
  (value === undefined ? {} : { [name]: value }) as { readonly [name in K]?: T };

/** Of a webhook, where its call says only how long to wait. */
const RETRIES = 15;

const ANNOUNCES = { 'by outbox': 'outbox', 'after commit': 'after-commit', 'before commit': 'before-commit' } as const;

/** Whether the part, as the parameters have it, keeps a change feed for a relay. */
const isFollowed = (name: string, { parts }: Site): boolean =>
  [...parts.values()].some(
    ({ is, values, calls }) => is === 'relay' && values['reads'] === 'log' && calls.some(({ to }) => to === name),
  );

/** Workers that have their effects in a database, and know there what they have done. */
export const inboxWorkers = (part: ComponentDesign, site: Site): AnyOptions => {
  const [call] = part.calls;
  return node({
    ...cpuOf(part),
    actor: site.use.inboxWorker({
      queue: nodesNamed(site, valueOf<string>(part, 'takes from') as string)[0] as NodeRef<QueueProtocol>,
      store: databaseOf(part, site),
      inbox: valueOf<boolean>(part, 'inbox') as boolean,
      effect: part.name,
      group: part.name,
      record: true,
      service: valueOf<Distribution>(part, 'work') ?? ms(1),
      atOnce: valueOf<number>(part, 'at once') ?? 1,
      ...optional('deadline', valueOf<Micros>(call as CallDesign, 'timeout')),
    }),
  });
};

function database(part: ComponentDesign, site: Site): AnyOptions {
  const { use } = site;
  const options = {
    level: use.postgres(valueOf<PostgresLevel>(part, 'isolation') ?? 'read committed'),
    service: valueOf<Distribution>(part, 'work') ?? DATABASE.work,
    maxConnections:
      valueOf<number>(part, 'connections') ?? valueOf<number>(part, 'max connections') ?? DATABASE.connections,
    ...(isFollowed(part.name, site) ? { changeFeed: true } : {}),
  };
  if (part.values['replicas'] === undefined) return node({ ...cpuOf(part), actor: use.transactionalStore(options) });
  return node({ ...cpuOf(part), actor: use.replicatedDatabase({ ...replicationOf(part, site), ...options }) });
}

export const EVENT_PARTS: Readonly<Record<string, Builder>> = {
  database,
  'outbox service'(part, site) {
    const announce = ANNOUNCES[valueOf<keyof typeof ANNOUNCES>(part, 'tells') ?? 'by outbox'];
    const queue = announce === 'outbox' ? undefined : calledOf<QueueProtocol>(part, 'queue', site);
    return node({
      ...cpuOf(part),
      actor: site.use.outboxService({
        store: databaseOf(part, site),
        announce,
        ...optional('queue', queue),
        service: valueOf<Distribution>(part, 'work') ?? ms(1),
        ...optional('deadline', valueOf<Micros>(part, 'timeout')),
      }),
    });
  },
  relay: (part, site) =>
    node({
      actor: site.use.outboxRelay({
        store: databaseOf(part, site),
        queue: calledOf<QueueProtocol>(part, 'queue', site) as NodeRef<QueueProtocol>,
        reads: valueOf<'table' | 'log'>(part, 'reads') ?? 'table',
        interval: valueOf<Micros>(part, 'every') ?? ms(50),
        ...optional('deadline', valueOf<Micros>(part, 'timeout')),
      }),
    }),
  webhooks(part, site) {
    const call = part.calls[0] as CallDesign;
    const breaker = valueOf<Breaker>(call, 'breaker');
    const isTried = call.values['retries'] !== undefined || call.values['backoff'] !== undefined;
    const asks = site.parts.get(call.to)?.is !== 'endpoint';
    const endpoint = nodesNamed(site, call.to) as readonly NodeRef<WebhookProtocol>[];
    return node({
      actor: site.use.webhookSender({
        endpoint: endpoint.length === 1 ? (endpoint[0] as NodeRef<WebhookProtocol>) : endpoint,
        ...(asks ? { asks } : {}),
        ...(isTried ? { retry: retriesOf(call, valueOf<number>(call, 'retries') ?? RETRIES, site) } : {}),
        ...optional('deadline', valueOf<Micros>(call, 'timeout')),
        ordered: valueOf<boolean>(part, 'ordered') ?? false,
        ...(breaker === undefined ? {} : { offAfter: breaker.failures, lookAgain: breaker.openFor }),
      }),
    });
  },
  endpoint: (part, { use }) =>
    node({
      ...cpuOf(part),
      actor: use.webhookReceiver({
        stores: valueOf<string>(part, 'answers') === 'at once' ? 'after-answering' : 'before-answering',
        idempotent: valueOf<boolean>(part, 'inbox') ?? true,
        service: valueOf<Distribution>(part, 'work') ?? ms(1),
      }),
    }),
  'event store': (part, { use }) =>
    node({
      actor: use.eventStore({
        numbered: valueOf<string>(part, 'numbered') === 'at commit' ? 'at-commit' : 'at-insert',
      }),
    }),
  reactor(part, site) {
    const errand = {
      service: valueOf<Distribution>(part, 'work') ?? ms(1),
      calls: callsOf(part, site),
      ...optional('appends', valueOf<string>(part, 'appends')),
    };
    return node({
      ...cpuOf(part),
      actor: site.use.reactor({
        store: nodesNamed(site, valueOf<string>(part, 'follows') as string)[0] as NodeRef<EventStoreProtocol>,
        reactions: { [valueOf<string>(part, 'reacts to') ?? 'asked']: errand },
        remembers: valueOf<'afterwards' | 'first'>(part, 'remembers') ?? 'afterwards',
        atOnce: valueOf<number>(part, 'at once') ?? 20,
      }),
    });
  },
  projection: (part, site) =>
    node({
      actor: site.use.latestValues({
        store: nodesNamed(site, valueOf<string>(part, 'follows') as string)[0] as NodeRef<EventStoreProtocol>,
        gaps: valueOf<'remembered' | 'skipped'>(part, 'gaps') ?? 'remembered',
        ...optional('service', valueOf<Distribution>(part, 'work')),
      }),
    }),
  warehouse: (part, { use }) => node({ actor: use.warehouse({ stock: valueOf<number>(part, 'stock') as number }) }),
  'card ledger': (part, site) =>
    node({
      actor: site.use.cardMerchant({
        provider: calledOf<CardProtocol>(part, 'card provider', site) as NodeRef<CardProtocol>,
        concurrentDuplicates: 'wait',
        ...optional('deadline', valueOf<Micros>(part, 'timeout')),
      }),
    }),
  'card provider'(part, site) {
    const ledger = [...site.parts.values()].find(({ calls }) => calls.some(({ to }) => to === part.name));
    return node({
      ...cpuOf(part),
      actor: site.use.cardProvider({
        ...optional('merchant', ledger && (nodesNamed(site, ledger.name)[0] as NodeRef<SettlementProtocol>)),
        ...optional('settleEvery', valueOf<Micros>(part, 'settles')),
        service: valueOf<Distribution>(part, 'work') ?? ms(1),
      }),
    });
  },
  'page reader': (part, site) =>
    node({
      actor: site.use.pageReader({
        store: nodesOfDatabase(valueOf<string>(part, 'lists') as string, site),
        // What clients write is called k1, k2, …
        list: 'k',
        by: valueOf<Paging>(part, 'by') ?? 'cursor',
        size: valueOf<number>(part, 'rows') ?? 10,
      }),
    }),
  courier: (part, { use }) =>
    node({ ...cpuOf(part), actor: use.courier({ service: valueOf<Distribution>(part, 'work') ?? ms(1) }) }),
};
