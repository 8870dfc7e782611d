/**
 * Servers respond locally and replicate asynchronously, and clients use a different server for each request. Variants
 * differ only in the session guarantees.
 */
import {
  causal,
  converges,
  monotonicReads,
  monotonicWrites,
  ms,
  partition,
  readYourWrites,
  s,
  writesFollowReads,
  type Check,
  type Fault,
  type Micros,
  type NodeRef,
  type RunView,
  type WorldBuilder,
} from '../../sim/index.ts';
import {
  sessionClient,
  sessionServer,
  type SessionClientState,
  type SessionGuarantee,
  type SessionServerProtocol,
  type SessionServerState,
} from '../../models/index.ts';
import { CLIENT_FAULTS, healingNemesis } from './tolerated-faults.ts';
import { someSuccess } from './stateful-checks.ts';

export interface SessionGroup {
  readonly servers: readonly NodeRef<SessionServerProtocol>[];
}

export interface SessionGroupOptions {
  readonly world: WorldBuilder;
  readonly promises: readonly SessionGuarantee[];
  /** The length of the run. Clients stop three seconds before it ends. */
  readonly duration: Micros;
}

/** Adds servers n1…n3 and clients c1…c3. */
export function sessionGroup({ world, promises, duration }: SessionGroupOptions): SessionGroup {
  const servers = world.refs<SessionServerProtocol>('n', 3);
  for (const server of servers) world.node(server, { actor: sessionServer({ servers, role: `server ${server.id}` }) });
  const actor = sessionClient({
    servers,
    guarantees: promises,
    think: { kind: 'exponential', mean: ms(90) },
    until: duration - s(3),
  });
  for (const client of world.refs<Record<never, never>>('c', 3))
    world.node<SessionClientState, Record<never, never>>(client, { actor });
  return { servers };
}

/** Partitions the first server from the others. Clients can still reach all of them. */
export const serversApart = (
  { servers }: SessionGroup,
  window: { readonly at: Micros; readonly for: Micros },
): readonly Fault[] => [partition({ ...window, groups: [servers.slice(0, 1), servers.slice(1)] })];

/**
 * A session may have to wait for the only server that has its data, so every server has its own role and must restart.
 * Clients get no clock faults, because with a frozen clock they would run until the end.
 */
export const sessionNemesis = healingNemesis({ roles: { client: CLIENT_FAULTS } });

export function sessionGroupChecks({ servers }: SessionGroup): readonly Check[] {
  const working = (view: RunView): { replica: string; state: unknown }[] =>
    servers.flatMap(({ id }) => {
      const state = view.state<SessionServerState>(id);
      return state === undefined || state.broken ? [] : [{ replica: id, state: valuesOf(state) }];
    });
  return [
    readYourWrites(),
    monotonicReads(),
    monotonicWrites(),
    writesFollowReads(),
    causal(),
    converges({ within: s(1), states: working }),
    someSuccess('a write is acknowledged', 'write', { roles: ['client'] }),
    someSuccess('a read succeeds', 'read', { roles: ['client'] }),
  ];
}

const valuesOf = ({ latest, writes, vector }: SessionServerState): unknown => ({
  vector,
  values: Object.fromEntries(Object.entries(latest).map(([key, place]) => [key, writes[place]?.value])),
});
