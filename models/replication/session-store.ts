/**
 * The client side of a replicated group with sessions (session-machine.ts). It opens a session, sends updates in it,
 * and reads from the leader or from any node.
 *
 * Retries are safe, because each session and sequence number is applied once. If the call fails after any attempt had
 * an indefinite outcome, the overall outcome is indefinite too.
 */
import { CallError, checkOptions, oneOf, type Flow, type OptionFields } from '../../sim/index.ts';
import type { Change, ReplicatedKvProtocol } from './command.ts';
import { updateId, type KvClientContext, type KvResult, type KvStore } from './kv-client.ts';
import {
  LEADER_CALL_OPTIONS,
  callLeader,
  leaderCallSettings,
  type LeaderCallOptions,
  type LeaderCallSettings,
} from './leader-call.ts';
import type { Forwardable } from './forwarding.ts';

/**
 * The requests that a group with sessions accepts. A follower rejects them with `not-leader` and the detail
 * `{ primary: string }`, which is '' if the leader is unknown.
 */
export interface SessionKvProtocol extends ReplicatedKvProtocol {
  /** Opens a client session and returns the name that its updates must carry (Raft dissertation §6.3). */
  open(request: Forwardable): SessionOpened;
}

export interface SessionOpened {
  readonly session: string;
}

export interface SessionStoreOptions extends LeaderCallOptions<SessionKvProtocol> {
  /**
   * Where a read is sent first: to the `leader`, or to a random node (`any`), for groups with `followerReads`.
   * @defaultValue `'leader'`
   */
  readonly readAt?: 'leader' | 'any';
}

const SESSION_STORE_OPTIONS: OptionFields<SessionStoreOptions> = { ...LEADER_CALL_OPTIONS, readAt: true };

/**
 * Creates a `KvStore` adapter for a replicated group with client sessions. `where` is the prefix of field names in
 * errors.
 * @throws ConfigError if an option is invalid.
 */
export function sessionStore(options: SessionStoreOptions, where: string): KvStore {
  checkOptions(options, SESSION_STORE_OPTIONS, where);
  const settings = leaderCallSettings(options, where);
  const readAt = oneOf(options.readAt ?? 'leader', ['leader', 'any'], `${where}.readAt`);
  return {
    read: (key, _operation, ctx) => read(key, readAt, settings, ctx),
    update: (change, _operation, ctx, seq) => update(change, seq, settings, ctx),
  };
}

type Settings = LeaderCallSettings<SessionKvProtocol>;

function* read(
  key: string,
  readAt: SessionStoreOptions['readAt'],
  settings: Settings,
  ctx: KvClientContext,
): Flow<KvResult> {
  if (readAt === 'any') {
    const target = ctx.random.int(settings.nodes.length);
    ctx.update((state) => {
      state.target = target;
    });
  }
  const { reply, by } = yield* callLeader(settings, ctx, (node, deadline, passing) =>
    ctx.call(node, 'read', { key, ...passing }, { timeout: deadline }),
  );
  return { value: reply.value, by };
}

function* update(change: Change, seq: number | undefined, settings: Settings, ctx: KvClientContext): Flow<KvResult> {
  if (!isOpened(ctx.state.session)) yield* openSession(settings, ctx);
  const command = { ...change, ...updateId(ctx, seq) };
  try {
    const { reply, by } = yield* callLeader(
      settings,
      ctx,
      (node, deadline, passing) => ctx.call(node, 'update', { ...command, ...passing }, { timeout: deadline }),
      isFinal,
    );
    return { applied: reply.applied, by };
  } catch (error) {
    if (error instanceof CallError && error.code === 'session-expired') forgetSession(ctx);
    throw error;
  }
}

/** Returns whether the group has opened this session. Such sessions are named `#` plus a log index. */
const isOpened = (session: string): boolean => session.startsWith('#');

function* openSession(settings: Settings, ctx: KvClientContext): Flow {
  try {
    const { reply } = yield* callLeader(settings, ctx, (node, deadline, passing) =>
      ctx.call(node, 'open', passing, { timeout: deadline }),
    );
    ctx.update((state) => {
      state.session = reply.session;
    });
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    // The failure is definite, because the update itself was never sent. An orphaned session is harmless.
    throw new CallError(error.kind, error.code, error.message, true, error.detail);
  }
}

const forgetSession = (ctx: KvClientContext): void =>
  ctx.update((state) => {
    state.session = ctx.self.id;
  });

const isFinal = ({ code }: CallError): boolean => code === 'session-expired' || code === 'superseded';
