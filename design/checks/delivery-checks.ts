/** Checks for one component that keep a ledger of their own. Scenarios that earlier releases generated from designs call them. */
import { checkOptions, ConfigError, type Check, type NodeRef, type OptionFields } from '../../sim/index.ts';
import type { Account, EffectHolding, EffectReader, Holding, TableHolding } from '../ledger/account.ts';
import type { BacklogSource } from '../ledger/backlog.ts';
import type { Handover } from '../ledger/handovers.ts';
import { requestLedger } from '../ledger/request-ledger.ts';
import { ledgerCheck } from './ledger-check.ts';
import type { RequestScope } from '../observation/request-scope.ts';

/** The options that all delivery checks have. */
export interface DeliveryOptions {
  /** The name of the check. */
  readonly name: string;
  /**
   * The components that acknowledge a request on its way to the checked one.
   * @defaultValue None.
   */
  readonly handovers?: readonly Handover[];
  /**
   * The places where a request can wait on its way to the component.
   * @defaultValue None.
   */
  readonly backlog?: readonly BacklogSource[];
  /**
   * The clients whose requests are checked.
   * @defaultValue All requests are checked.
   */
  readonly clients?: readonly NodeRef[];
  /** @deprecated Omit it, so that the check observes which requests reach the component. */
  readonly scope?: RequestScope;
}

const DELIVERY_OPTIONS: OptionFields<DeliveryOptions> = {
  name: 'the name of the check',
  handovers: true,
  backlog: true,
  clients: true,
  scope: true,
};

/** These options do not say whether a queue has a dead-letter queue, so `keepsDeadLetters` does. */
function checkOf(options: DeliveryOptions, holding: Holding, keepsDeadLetters: (queue: NodeRef) => boolean): Check {
  const { name, handovers = [], backlog = [], scope } = options;
  const account: Account = {
    ...holding,
    name: 'the component',
    handovers,
    backlog: backlog.map((one) =>
      one.kind === 'queue' && keepsDeadLetters(one.node) ? { ...one, deadLetters: 'kept' } : one,
    ),
    debts: [
      ...(scope?.writers ?? []).map((clients) => ({ clients })),
      ...(scope?.possibleWriters ?? []).map((clients) => ({ clients, times: 0 })),
    ],
  };
  const clients = scope === undefined ? options.clients : [...(scope.writers ?? []), ...(scope.possibleWriters ?? [])];
  const ledger = requestLedger({ accounts: [account] });
  return { ...ledgerCheck({ name, ledger, account: account.name, ...(clients && { clients }) }), needsHistory: true };
}

/** The options of `exactlyOnceEffects`. */
export interface ExactlyOnceEffectsOptions extends DeliveryOptions, Partial<EffectHolding> {
  /** Returns the idempotency key of each effect, converted with `idOf`, or undefined if the component is down. */
  readonly effects: EffectReader;
}

const EXACTLY_ONCE_OPTIONS: OptionFields<ExactlyOnceEffectsOptions> = {
  ...DELIVERY_OPTIONS,
  effects: 'a function from the view of a run to request ids',
  nodes: true,
  workers: true,
  perRequest: true,
  alternatives: true,
};

/** Checks exactly-once processing: each acknowledged request has had one effect or is still pending, and no request has had two. */
export function exactlyOnceEffects(options: ExactlyOnceEffectsOptions): Check {
  const {
    effects,
    nodes = [],
    scope,
    handovers = [],
    alternatives = [],
  } = checkOptions(options, EXACTLY_ONCE_OPTIONS, 'exactlyOnceEffects');
  if (scope === undefined && nodes.length === 0)
    throw new ConfigError('nodes', nodes, 'a list of the nodes that acknowledge requests');
  const workers = options.workers ?? scope?.workers;
  const perRequest = options.perRequest === true || scope !== undefined;
  return checkOf(
    options,
    { unit: 'effects', nodes, effects, perRequest, alternatives, ...(workers && { workers }) },
    ({ id }) =>
      handovers.some((one) => one.by === 'jobs' && one.forwardsDeadLetters === true && one.from[0]?.id === id),
  );
}

/** The options of `noMessageLost`. */
export interface NoMessageLostOptions extends DeliveryOptions {
  /** The node of a `workQueue`. */
  readonly queue: NodeRef;
}

const NO_MESSAGE_LOST_OPTIONS: OptionFields<NoMessageLostOptions> = {
  ...DELIVERY_OPTIONS,
  queue: 'the node of a workQueue',
};

/** Checks that a queue loses no messages: each acknowledged message was processed or dead-lettered, or is still pending. */
export function noMessageLost(options: NoMessageLostOptions): Check {
  const { queue } = checkOptions(options, NO_MESSAGE_LOST_OPTIONS, 'noMessageLost');
  return checkOf(options, { unit: 'messages', queue: { kind: 'queue', node: queue, deadLetters: 'kept' } }, () => true);
}

/** The options of `durableWrites`. */
export interface DurableWritesOptions
  extends Pick<DeliveryOptions, 'name' | 'clients' | 'handovers'>, Omit<TableHolding, 'writeBack' | 'failoverHint'> {}

const DURABLE_WRITES_OPTIONS: OptionFields<DurableWritesOptions> = {
  name: 'the name of the check',
  shards: 'a list of the nodes and the rows of each shard',
  log: true,
  clients: true,
  handovers: true,
};

/** Checks durability: a store keeps every write and every commit that it acknowledged to any caller. */
export function durableWrites(options: DurableWritesOptions): Check {
  const { shards, log = false } = checkOptions(options, DURABLE_WRITES_OPTIONS, 'durableWrites');
  return checkOf(options, { unit: 'writes', shards, log }, () => false);
}
