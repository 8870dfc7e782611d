/**
 * A server of a weakly consistent store that supports session guarantees. It serves reads and writes locally, and
 * learns of other servers' writes by anti-entropy (Terry et al., "Session guarantees for weakly consistent replicated
 * data", PDIS 1994; Bayou, SOSP 1995).
 *
 * A server keeps writes in the order in which it learnt of them, and sends a peer all missing writes at once in that
 * order. Writes therefore spread causally: a server that has a write also has everything that its origin had when
 * accepting it. A key's value comes from the write with the highest (Lamport clock, server), so all servers converge.
 *
 * Each request carries a version vector of the writes that its session needs, and a server that lacks any of them
 * rejects it. If the only server with those writes is unreachable, the session blocks. Any store without coordination
 * pays this price for session guarantees.
 */
import {
  checkOptions,
  copyOf,
  defineModel,
  ms,
  parsePeriod,
  reject,
  type Actor,
  type Context,
  type DiskView,
  type Duration,
  type Flow,
  type NodeRef,
  type OptionFields,
  byName,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import { advanced, includes, knows, type VersionVector } from '../versioning/version-vector.ts';
import type { Accepted, AcceptedWrite, SessionServerProtocol } from './session-protocol.ts';

export interface SessionServerOptions {
  /** All servers, without duplicates. */
  readonly servers: readonly NodeRef<SessionServerProtocol>[];
  /**
   * The interval between anti-entropy requests, each to the next server in turn. It must be positive.
   * @defaultValue `'100ms'`
   */
  readonly antiEntropy?: Duration;
  /**
   * The role name by which faults and checks select the server; see `MultiPrimaryOptions.role`.
   * @defaultValue `'server'`
   */
  readonly role?: string;
}

const SESSION_SERVER_OPTIONS: OptionFields<SessionServerOptions> = {
  servers: 'a list of servers',
  antiEntropy: true,
  role: true,
};

export interface SessionServerState {
  /** All known writes, in the order in which this server learnt of them. */
  writes: AcceptedWrite[];
  /** The number of known writes from each server. */
  vector: VersionVector;
  /** The server's Lamport clock. */
  clock: number;
  /** The index in `writes` of each key's winning write. */
  latest: Record<string, number>;
  /** The number of accepted writes that are waiting for fsync and are not visible yet. */
  pending: number;
  /** The identifiers of the last write accepted from each session. */
  sessions: Record<string, { seq: number; number: number; counter: number }>;
  /** The number of anti-entropy rounds started. */
  asked: number;
  /** Whether an fsync has failed. The server then rejects all requests until it restarts. */
  broken: boolean;
}

type ServerContext = Context<SessionServerState>;

interface WriteRecord {
  readonly write: AcceptedWrite;
  readonly session?: string;
  readonly seq?: number;
}

const FILE = 'writes';

const nothingKnown = (): SessionServerState => ({
  writes: [],
  vector: {},
  clock: 0,
  latest: byName(),
  pending: 0,
  sessions: byName(),
  asked: 0,
  broken: false,
});

/**
 * Creates a Bayou-style weakly consistent server, on which `sessionClient` enforces session guarantees. Give all
 * servers the same `servers` list and `antiEntropy` interval.
 * @throws ConfigError if an option is invalid.
 */
export function sessionServer(options: SessionServerOptions): Actor<SessionServerState, SessionServerProtocol> {
  checkOptions(options, SESSION_SERVER_OPTIONS, 'sessionServer');
  const { servers, role = 'server' } = options;
  checkDistinctNodes(servers, 'sessionServer.servers');
  const every = parsePeriod(options.antiEntropy ?? ms(100), 'sessionServer.antiEntropy');
  return defineModel<SessionServerState, SessionServerProtocol>({
    role,
    init: nothingKnown,
    recover,
    start: (_state, ctx) => ctx.setTimer('ask', every),
    on: {
      read(state, { key, needs }) {
        mustHave(state, needs);
        const place = state.latest[key];
        const value = place === undefined ? null : (state.writes[place] as AcceptedWrite).value;
        return { value, vector: copyOf(state.vector), clock: state.clock };
      },
      ask(state, { from, vector }, ctx) {
        const writes = state.writes.filter(({ server, number }) => !knows(vector, server, number));
        const asking = servers.find(({ id }) => id === from);
        if (!state.broken && writes.length > 0 && asking !== undefined)
          ctx.send(asking, 'tell', { writes: copyOf(writes) });
      },
      tell: (state, { writes }, ctx) => onTell(state, writes, ctx),
    },
    flows: { write: (request, ctx) => accept(request, ctx) },
    timers: {
      ask(state, ctx) {
        ctx.setTimer('ask', every);
        const others = servers.filter(({ id }) => id !== ctx.self.id);
        const peer = others[state.asked++ % Math.max(1, others.length)];
        if (!state.broken && peer !== undefined)
          ctx.send(peer, 'ask', { from: ctx.self.id, vector: copyOf(state.vector) });
      },
    },
    phase: (state) => (state.broken ? 'broken' : role),
  });
}

function mustHave(state: SessionServerState, needs: VersionVector): void {
  if (state.broken) throw reject('disk-failed');
  if (!includes(state.vector, needs)) throw reject('behind', 'lacks writes that the session needs');
}

/** Accepts a write. It becomes visible to readers and other servers once it is on disk. */
function* accept(
  { key, value, needs, clock, session, seq }: Parameters<SessionServerProtocol['write']>[0],
  ctx: ServerContext,
): Flow<Accepted> {
  const server = ctx.self.id;
  const write = ctx.update((state) => {
    mustHave(state, needs);
    const last = state.sessions[session];
    if (last !== undefined && last.seq >= seq) return { number: last.number, counter: last.counter };
    const number = (state.vector[server] ?? 0) + state.pending + 1;
    const accepted: AcceptedWrite = { key, value, server, number, counter: Math.max(state.clock, clock) + 1 };
    ctx.disk.append(FILE, { write: accepted, session, seq } satisfies WriteRecord);
    state.clock = accepted.counter;
    state.pending++;
    state.sessions[session] = { seq, number, counter: accepted.counter };
    return accepted;
  });
  yield* syncOrStop(ctx, (state) => void (state.broken = true));
  const { number, counter } = write;
  if ('key' in write)
    ctx.update((state) => {
      state.pending--;
      learn(state, write);
    });
  return { server, number, counter };
}

function learn(state: SessionServerState, write: AcceptedWrite): void {
  const place = state.writes.push(write) - 1;
  state.vector = advanced(state.vector, write.server);
  state.clock = Math.max(state.clock, write.counter);
  const counts = state.writes[state.latest[write.key] ?? -1];
  const isLater =
    counts === undefined ||
    write.counter > counts.counter ||
    (write.counter === counts.counter && write.server > counts.server);
  if (isLater) state.latest[write.key] = place;
}

/** Returns whether this is the next write expected from its origin. Each origin's writes must be applied in order. */
const isNext = ({ vector }: SessionServerState, { server, number }: AcceptedWrite): boolean =>
  (vector[server] ?? 0) === number - 1;

function onTell(state: SessionServerState, writes: readonly AcceptedWrite[], ctx: ServerContext): void {
  unlessDiskFull(() => {
    for (const write of writes) {
      if (knows(state.vector, write.server, write.number)) continue;
      // A gap means that the batch was computed for a version vector that this server had before a crash.
      if (!isNext(state, write) || write.server === ctx.self.id) return;
      ctx.disk.append(FILE, { write } satisfies WriteRecord);
      learn(state, copyOf(write));
    }
  });
}

/**
 * Recovers the log up to the first gap. A crash may keep any subset of the unsynced writes, but those after a gap were
 * never acknowledged.
 */
function recover(disk: DiskView, ctx: ServerContext): SessionServerState {
  const state = nothingKnown();
  for (const { write, session, seq } of disk.log<WriteRecord>(FILE)) {
    if (!isNext(state, write)) break;
    learn(state, write);
    if (session !== undefined && seq !== undefined) {
      const { number, counter } = write;
      state.sessions[session] = { seq, number, counter };
    }
  }
  ctx.disk.truncate(FILE, state.writes.length);
  return state;
}
