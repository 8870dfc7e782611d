/** ID generators and the clients that call them. Variants differ in the kind of generator. */
import {
  clockStep,
  crash,
  fixedBackoff,
  generatedIds,
  linearizable,
  ms,
  s,
  sometimes,
  uniqueIds,
  type Actor,
  type Check,
  type Fault,
  type GeneratedIdsOptions,
  type IdFields,
  type Micros,
  type NemesisLimits,
  type NodeRef,
  type RunView,
} from '../../sim/index.ts';
import {
  client,
  compareIds,
  LIFETIME_MS,
  machineRegistry,
  MACHINES,
  openLoop,
  SEQUENCES,
  snowflakeFields,
  snowflakeGenerator,
  ticketServer,
  uuidGenerator,
  type IdProtocol,
  type SnowflakeState,
  type TicketServerState,
} from '../../models/index.ts';
import { HEALING_PROFILES, RECOVERABLE_FAULTS } from './tolerated-faults.ts';
import type { BuildContext } from './variants.ts';

export interface IdGroup {
  readonly generators: readonly NodeRef<IdProtocol>[];
  readonly clients: readonly NodeRef[];
}

interface IdGroupOptions extends BuildContext {
  /** The number of IDs requested per second. */
  readonly rate: number;
}

const CLIENTS = 3;
const GENERATORS = ['g1', 'g2', 'g3'] as const;
const TICKET_SERVERS = ['t1', 't2'] as const;

function idClients({ world, duration, rate }: IdGroupOptions, generators: readonly NodeRef<IdProtocol>[]): NodeRef[] {
  const actor = client<IdProtocol>({
    target: generators,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - s(1) }),
    operation: () => ({ message: 'generate', payload: {} }),
    timeout: ms(100),
    retry: fixedBackoff({ attempts: 3, base: ms(5) }),
  });
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const ref of clients) world.node(ref, { actor });
  return clients;
}

/** Adds Snowflake generators g1…g3 with machine IDs 1 to 3. */
export function clockedIds(options: IdGroupOptions & { readonly clockBack: 'wait' | 'refuse' | 'trust' }): IdGroup {
  const generators = GENERATORS.map((id, i) =>
    options.world.node<SnowflakeState, IdProtocol>(id, {
      actor: snowflakeGenerator({ machine: i + 1, clockBack: options.clockBack, maxWait: ms(80) }),
    }),
  );
  return { generators, clients: idClients(options, generators) };
}

/**
 * Adds a registry and Snowflake generators g1…g3. Either g1 and g2 are both configured with machine ID 1, or each
 * generator leases its ID.
 */
export function numberedIds(options: IdGroupOptions & { readonly numbers: 'configured' | 'leased' }): IdGroup {
  const { world, numbers } = options;
  const registry = world.node('registry', { actor: machineRegistry({ term: s(1) }) });
  const generators = GENERATORS.map((id, i) =>
    world.node<SnowflakeState, IdProtocol>(id, {
      actor: snowflakeGenerator({ machine: numbers === 'leased' ? { registry } : Math.max(1, i), maxWait: ms(80) }),
    }),
  );
  return { generators, clients: idClients(options, generators) };
}

/** Adds UUID generators g1…g3. */
export function uuids(options: IdGroupOptions & { readonly version: 4 | 7 }): IdGroup {
  const actor = uuidGenerator({ version: options.version });
  const generators = GENERATORS.map((id) => options.world.node(id, { actor }));
  return { generators, clients: idClients(options, generators) };
}

/** Adds one ticket server, or two that issue odd and even numbers. */
export function ticketIds(options: IdGroupOptions & { readonly servers: 1 | 2 }): IdGroup {
  const { world, servers } = options;
  const generators = TICKET_SERVERS.slice(0, servers).map((id, i) => {
    const actor: Actor<TicketServerState, IdProtocol> = ticketServer({ increment: servers, offset: i + 1 });
    return world.node(id, { actor });
  });
  return { generators, clients: idClients(options, generators) };
}

const layout = (id: unknown): IdFields => {
  const { timestamp, machine, sequence } = snowflakeFields(String(id));
  return {
    fields: {
      timestamp: [timestamp, 0, LIFETIME_MS - 1],
      machine: [machine, 0, MACHINES - 1],
      sequence: [sequence, 0, SEQUENCES - 1],
    },
    generator: machine,
  };
};

const compare = (a: unknown, b: unknown): number => compareIds(String(a), String(b));
const answers = (view: RunView): number =>
  view.operations.reduce((count, { outcome }) => count + (outcome === 'ok' ? 1 : 0), 0);

export const UNIQUE = 'linearizable unique ids';
export const IN_ORDER = 'ids are in order and well-formed';

/** Checks that IDs are unique, and that those of one generator increase. */
export const ticketChecks = (form: Pick<GeneratedIdsOptions, 'layout'> = {}): readonly Check[] => [
  linearizable(uniqueIds()),
  generatedIds({ compare, monotonicPerNode: true, name: IN_ORDER, ...form }),
  enoughIds(),
];

const enoughIds = (): Check => sometimes('at least 500 IDs are issued', (view) => answers(view) >= 500, { roles: [] });

/** Checks only that IDs are unique. */
export const uuidChecks = (): readonly Check[] => [linearizable(uniqueIds()), enoughIds()];

/** Like `ticketChecks`, and also checks that fields are in range and each generator has its own machine ID. */
export const snowflakeChecks = (): readonly Check[] => ticketChecks({ layout });

/** Steps the clock of g1 back, as NTP does when it finds a clock ahead. */
export const clockFaults = ({ generators: [g1] }: IdGroup, by: Micros): Fault[] =>
  g1 === undefined ? [] : [clockStep({ node: g1, at: s(2), for: s(3), by: -by })];

/** Restarts g1 and steps its clock back while it is down. */
export const restartFaults = ({ generators: [g1] }: IdGroup): Fault[] =>
  g1 === undefined
    ? []
    : [clockStep({ node: g1, at: ms(2_100), for: s(2), by: -ms(300) }), crash({ node: g1, at: s(2), for: ms(300) })];

export const ticketFaults = ({ generators: [t1] }: IdGroup): Fault[] =>
  t1 === undefined ? [] : [crash({ node: t1, at: s(2), for: s(2) })];

const withoutDisks = RECOVERABLE_FAULTS.filter((family) => family !== 'disk');
const limits: NemesisLimits = {
  roles: { generator: withoutDisks, registry: withoutDisks, 'ticket-server': withoutDisks },
};

/** Disk faults are excluded, because a generator stops after a failed fsync until it is restarted. */
export const leasedNemesis = { profiles: HEALING_PROFILES.filter((profile) => profile !== 'disks'), limits };

/** Generators with fixed machine IDs call no other node, so network, zone and load faults do not test them. */
export const idNemesis = { profiles: ['crashes', 'clocks', 'mixed'], limits };

/**
 * IDs must be issued in time while one of two servers is down. Nothing is claimed if neither can be reached in time.
 */
export const ticketNemesis = {
  profiles: ['crashes', 'clocks'],
  limits: { ...limits, families: ['crash', 'clock'] } satisfies NemesisLimits,
};
