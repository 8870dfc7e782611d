/**
 * A client session with a choice of guarantees, which sends each operation to a random server (Terry et al., PDIS 1994,
 * table 1). It keeps two version vectors: its own writes, and the writes known to the servers that it has read from.
 *
 * - Read your writes: reads go to servers that have the session's writes.
 * - Monotonic reads: reads go to servers that have what the session has read.
 * - Monotonic writes: writes go to servers that have the session's writes.
 * - Writes follow reads: writes go to servers that have what the session has read.
 *
 * All four together give causal consistency. Using a server's whole vector overestimates what was read, which is safe.
 *
 * Every session also carries a Lamport clock, so each write is ordered after everything that the session has read and
 * written. An anomaly therefore always comes from a server that lacks a write, never from misordered writes. A write
 * with an unknown outcome ends the session, because it could still arrive after a later write.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  compile,
  defineModel,
  exponential,
  ms,
  oneOf,
  parseDuration,
  reject,
  checkFraction,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type NodeRef,
  type OptionFields,
  type Waitable,
} from '../../sim/internal.ts';
import { sequentialLoop, type Pace } from '../base/sequential-loop.ts';
import { joined, type VersionVector } from '../versioning/version-vector.ts';
import type { SessionServerProtocol } from './session-protocol.ts';

/** The name of one of the four session guarantees. */
export type SessionGuarantee = 'read your writes' | 'monotonic reads' | 'monotonic writes' | 'writes follow reads';

export interface SessionClientOptions {
  /** The servers that the client may use. */
  readonly servers: readonly NodeRef<SessionServerProtocol>[];
  /**
   * The servers that accept this session's writes. With a single one and all four guarantees, the store is sequentially
   * consistent.
   * @defaultValue All servers.
   */
  readonly writeAt?: readonly NodeRef<SessionServerProtocol>[];
  /**
   * The session guarantees to enforce.
   * @defaultValue All four.
   */
  readonly guarantees?: readonly SessionGuarantee[];
  /**
   * The keys to choose from, with equal probability.
   * @defaultValue `['x', 'y']`
   */
  readonly keys?: readonly string[];
  /**
   * The fraction of operations that are reads, from 0 to 1.
   * @defaultValue `0.6`
   */
  readonly reads?: number;
  /**
   * The think time between operations.
   * @defaultValue Exponential with a mean of 60 ms.
   */
  readonly think?: Distribution;
  /**
   * The time on the client's clock after which it starts no more operations.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
  /**
   * The maximum time spent looking for a server that is sufficiently up to date.
   * @defaultValue `'1s'`
   */
  readonly maxWait?: Duration;
}

const SESSION_CLIENT_OPTIONS: OptionFields<SessionClientOptions> = {
  servers: 'a list of servers',
  writeAt: true,
  guarantees: true,
  keys: true,
  reads: true,
  think: true,
  until: true,
  maxWait: true,
};

export interface SessionClientState {
  /** The id of the current session. */
  session: string;
  sessions: number;
  /** The number of writes started in this session. */
  seq: number;
  /** The version vector of the session's writes. */
  written: VersionVector;
  /** The merged version vectors of the servers that the session has read from. */
  read: VersionVector;
  /** The session's Lamport clock, which covers everything that it has read and written. */
  clock: number;
}

type ClientContext = Context<SessionClientState>;

/** All four session guarantees, which together give causal consistency. */
export const SESSION_GUARANTEES: readonly SessionGuarantee[] = [
  'read your writes',
  'monotonic reads',
  'monotonic writes',
  'writes follow reads',
];

interface Settings extends Pace {
  readonly servers: readonly NodeRef<SessionServerProtocol>[];
  readonly writeAt: readonly NodeRef<SessionServerProtocol>[];
  readonly promises: readonly SessionGuarantee[];
  readonly keys: readonly string[];
  readonly reads: number;
  readonly maxWait: number;
}

/**
 * Creates a client that enforces session guarantees, such as read your writes and monotonic reads, across weakly
 * consistent servers.
 * @throws ConfigError if an option is invalid.
 */
export function sessionClient(options: SessionClientOptions): Actor<SessionClientState, Record<never, never>> {
  checkOptions(options, SESSION_CLIENT_OPTIONS, 'sessionClient');
  const {
    servers,
    writeAt = servers,
    guarantees: promises = SESSION_GUARANTEES,
    keys = ['x', 'y'],
    reads = 0.6,
    until,
  } = options;
  if (servers.length === 0) throw new ConfigError('sessionClient.servers', servers, 'at least one server');
  if (writeAt.length === 0) throw new ConfigError('sessionClient.writeAt', writeAt, 'at least one server');
  if (keys.length === 0) throw new ConfigError('sessionClient.keys', keys, 'at least one key');
  checkFraction(reads, 'sessionClient.reads');
  for (const promise of promises) oneOf(promise, SESSION_GUARANTEES, 'sessionClient.guarantees');
  const settings = {
    servers,
    writeAt,
    promises,
    keys,
    reads,
    pause: compile(options.think ?? exponential({ mean: ms(60) })),
    until: until === undefined ? Infinity : parseDuration(until, 'sessionClient.until'),
    maxWait: parseDuration(options.maxWait ?? '1s', 'sessionClient.maxWait'),
  };
  return defineModel<SessionClientState, Record<never, never>>({
    role: 'client',
    init: (ctx) => newSession(ctx.self.id, 1),
    start: (_state, ctx) => ctx.spawn(sequentialLoop(settings, ctx, () => next(settings, ctx))),
  });
}

const newSession = (client: string, sessions: number): SessionClientState => ({
  session: `${client}/${sessions}`,
  sessions,
  seq: 0,
  written: {},
  read: {},
  clock: 0,
});

function next(settings: Settings, ctx: ClientContext): Flow {
  const key = ctx.random.pick(settings.keys);
  return ctx.random.chance(settings.reads) ? read(key, settings, ctx) : write(key, settings, ctx);
}

/**
 * Returns the version vector that a server must cover. It includes the session's writes if `mine` is enabled, and its
 * reads if `others` is.
 */
function needs(
  { promises }: Settings,
  { written, read: seen }: SessionClientState,
  mine: SessionGuarantee,
  others: SessionGuarantee,
): VersionVector {
  const own = promises.includes(mine) ? written : {};
  return promises.includes(others) ? joined(own, seen) : own;
}

function* read(key: string, settings: Settings, ctx: ClientContext): Flow {
  const required = needs(settings, ctx.state, 'read your writes', 'monotonic reads');
  const id = ctx.invoked({ f: 'read', key }, `${ctx.state.sessions}`);
  try {
    const { reply, by } = yield* somewhere(settings.servers, settings, ctx, true, (server) =>
      ctx.call(server, 'read', { key, needs: required }, { timeout: ms(100) }),
    );
    ctx.completed(id, 'ok', reply.value, by);
    ctx.update((state) => {
      state.read = joined(state.read, reply.vector);
      state.clock = Math.max(state.clock, reply.clock);
    });
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    ctx.completed(id, 'fail', error.code);
  }
}

function* write(key: string, settings: Settings, ctx: ClientContext): Flow {
  const seq = ctx.update((state) => ++state.seq);
  const { session, sessions, clock } = ctx.state;
  const value = `${session}.${seq}`;
  const required = needs(settings, ctx.state, 'monotonic writes', 'writes follow reads');
  const id = ctx.invoked({ f: 'write', key, input: value }, `${sessions}`);
  try {
    const { reply, by } = yield* somewhere(settings.writeAt, settings, ctx, false, (server) =>
      ctx.call(server, 'write', { key, value, needs: required, clock, session, seq }, { timeout: ms(100) }),
    );
    ctx.completed(id, 'ok', undefined, by);
    ctx.update((state) => {
      state.written = joined(state.written, { [reply.server]: reply.number });
      state.clock = Math.max(state.clock, reply.counter);
    });
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    ctx.completed(id, error.definite ? 'fail' : 'info', error.code);
    if (!error.definite) ctx.update((state) => void Object.assign(state, newSession(ctx.self.id, state.sessions + 1)));
  }
}

/**
 * Tries the servers in turn from a random start, until one succeeds or `maxWait` elapses. It retries after an
 * indefinite failure only if `repeats` is true.
 */
function* somewhere<T>(
  servers: readonly NodeRef<SessionServerProtocol>[],
  { maxWait }: Settings,
  ctx: ClientContext,
  repeats: boolean,
  ask: (server: NodeRef<SessionServerProtocol>) => Waitable<T>,
): Flow<{ readonly reply: T; readonly by: NodeRef }> {
  const end = ctx.clock.monotonic + maxWait;
  const first = ctx.random.int(servers.length);
  for (let tried = 0; ; tried++) {
    const server = servers[(first + tried) % servers.length] as NodeRef<SessionServerProtocol>;
    try {
      const reply: T = yield* ask(server);
      return { reply, by: server as NodeRef };
    } catch (error) {
      if (!(error instanceof CallError) || !(repeats || error.definite)) throw error;
      if (ctx.clock.monotonic >= end) throw reject('no-server', 'no server has what the session needs');
      if ((tried + 1) % servers.length === 0) yield* ctx.sleep(ms(20));
    }
  }
}
