/**
 * Client-driven quorum reads and writes, with N replicas, read quorum R and write quorum W.
 *
 * A write fetches the stamps of R replicas, chooses a higher stamp, and stores the value on W replicas. A read fetches
 * from R replicas and returns the value with the highest stamp.
 *
 * With R + W > N, every read quorum overlaps every write quorum, so a read sees the last write that completed before it
 * began (a *regular* register). This is weaker than linearizability: during a write, one read may see the new value and
 * a later read the old one (new-old inversion).
 *
 * With `write-back`, a read first stores its result on W replicas. The register is then linearizable for any number of
 * writers, whatever messages and clocks do, provided that quorums are reachable and replicas keep what they
 * acknowledged (Attiya, Bar-Noy and Dolev, "Sharing memory robustly in message-passing systems", J. ACM 42(1), 1995;
 * multi-writer stamps from Lynch and Shvartsman, 1997).
 *
 * With R + W ≤ N, as in the weak settings of Dynamo and Cassandra, a read can miss the last write entirely. Bailis et
 * al., "Probabilistically Bounded Staleness", VLDB 2012, give the probability.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  fixedBackoff,
  ms,
  oneOf,
  parsePeriod,
  reject,
  wholeNumber,
  type CallOptions,
  type Duration,
  type Flow,
  type NodeRef,
  type OptionFields,
  type Waitable,
} from '../../sim/internal.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import type { Change } from './command.ts';
import type { KvResult, KvClientContext, KvStore } from './kv-client.ts';
import { isLater, UNWRITTEN, type RegisterReplicaProtocol, type Stamped } from './quorum-register.ts';

export interface QuorumStoreOptions {
  /** All N replicas, without duplicates. */
  readonly replicas: readonly NodeRef<RegisterReplicaProtocol>[];
  /**
   * The read quorum R: the number of responses that a read needs, from 1 to N.
   * @defaultValue A majority.
   */
  readonly readQuorum?: number;
  /**
   * The write quorum W: the number of acknowledgements that a write needs, from 1 to N.
   * @defaultValue A majority.
   */
  readonly writeQuorum?: number;
  /**
   * The read repair mode. With `write-back`, a read stores its result on a write quorum before returning it.
   * @defaultValue `'write-back'`
   */
  readonly readRepair?: 'write-back' | 'none';
  /**
   * Which replicas receive a request. `all` sends it to every replica and uses the first R (or W) responses. `random`
   * sends it only to a new random set of R (or W) replicas, as in models of partial quorums.
   * @defaultValue `'all'`
   */
  readonly reach?: 'all' | 'random';
  /**
   * The timeout for each request to a replica. It must be positive.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
  /**
   * The maximum number of attempts per replica in each phase of an operation, including the first. Retries are safe.
   * @defaultValue `3`
   */
  readonly attempts?: number;
}

const QUORUM_STORE_OPTIONS: OptionFields<QuorumStoreOptions> = {
  replicas: 'a list of replicas',
  readQuorum: true,
  writeQuorum: true,
  readRepair: true,
  reach: true,
  timeout: true,
  attempts: true,
};

type Replica = NodeRef<RegisterReplicaProtocol>;

interface Settings {
  readonly replicas: readonly Replica[];
  readonly readQuorum: number;
  readonly writeQuorum: number;
  readonly writeBack: boolean;
  readonly random: boolean;
  readonly call: CallOptions;
}

/** A response and the replica that sent it. */
interface Answer<T> {
  readonly from: string;
  readonly reply: T;
}

/**
 * Creates a `KvStore` adapter that performs quorum reads and writes on register replicas, with optional read repair.
 * The only supported update is `write`.
 * @throws ConfigError if an option is invalid.
 */
export function quorumStore(options: QuorumStoreOptions): KvStore {
  checkOptions(options, QUORUM_STORE_OPTIONS, 'quorumStore');
  const settings = settingsOf(options);
  return {
    read: (key, operation, ctx) => read(key, operation, settings, ctx),
    update: (change, operation, ctx) => update(change, operation, settings, ctx),
  };
}

function* read(key: string, operation: number, settings: Settings, ctx: KvClientContext): Flow<KvResult> {
  const answers = yield* fetchAll(key, settings, ctx);
  const latest = latestOf(answers);
  remember('read', key, answers, operation, ctx);
  if (settings.writeBack) yield* storeAll(key, latest, settings, ctx);
  return { value: latest.value };
}

function* update(change: Change, operation: number, settings: Settings, ctx: KvClientContext): Flow<KvResult> {
  if (change.f !== 'write')
    throw new ConfigError('quorumStore.update', change.f, "'write', the only update that a quorum register supports");
  const { key, value } = change;
  const latest = latestOf(yield* fetchAll(key, settings, ctx));
  const stamp = ctx.update((state) => {
    // Also exceed this client's own last stamp, which the read quorum may miss if R + W ≤ N.
    state.counter = Math.max(state.counter, latest.stamp.counter) + 1;
    return { counter: state.counter, writer: state.session };
  });
  const answers = yield* storeAll(key, { stamp, value }, settings, ctx);
  remember('write', key, answers, operation, ctx);
  return {} satisfies KvResult;
}

function settingsOf(options: QuorumStoreOptions): Settings {
  const { replicas, readRepair = 'write-back', reach = 'all', attempts = 3 } = options;
  checkDistinctNodes(replicas, 'quorumStore.replicas');
  oneOf(readRepair, ['write-back', 'none'], 'quorumStore.readRepair');
  oneOf(reach, ['all', 'random'], 'quorumStore.reach');
  const majority = Math.floor(replicas.length / 2) + 1;
  const { readQuorum = majority, writeQuorum = majority } = options;
  for (const [field, size] of [
    ['readQuorum', readQuorum],
    ['writeQuorum', writeQuorum],
  ] as const) {
    wholeNumber(size, `quorumStore.${field}`, { max: replicas.length }, 'an integer number of replicas');
  }
  const deadline = parsePeriod(options.timeout ?? ms(200), 'quorumStore.timeout');
  // Do not retry rejections, whose cause persists. Retry timeouts, because the request may have been lost.
  const retry = fixedBackoff({ attempts, base: ms(10), retryable: (error) => error.kind !== 'rejected' });
  return {
    replicas,
    readQuorum,
    writeQuorum,
    writeBack: readRepair === 'write-back',
    random: reach === 'random',
    call: { timeout: deadline, retry },
  };
}

const latestOf = (answers: readonly Answer<Stamped>[]): Stamped =>
  answers.reduce<Stamped>((latest, { reply }) => (isLater(reply.stamp, latest.stamp) ? reply : latest), UNWRITTEN);

function* fetchAll(key: string, settings: Settings, ctx: KvClientContext): Flow<Answer<Stamped>[]> {
  try {
    return yield* atQuorum(settings.readQuorum, settings, ctx, (replica) =>
      answerOf(replica, ctx.call(replica, 'fetch', { key }, settings.call)),
    );
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    throw reject(error.code, error.message, error.detail);
  }
}

const storeAll = (
  key: string,
  { stamp, value }: Stamped,
  settings: Settings,
  ctx: KvClientContext,
): Flow<Answer<void>[]> =>
  atQuorum(settings.writeQuorum, settings, ctx, (replica) =>
    answerOf(replica, ctx.call(replica, 'store', { key, stamp, value }, settings.call)),
  );

/** Calls the replicas in parallel and returns the first `size` responses. */
function* atQuorum<T>(
  size: number,
  { replicas, random }: Settings,
  ctx: KvClientContext,
  ask: (replica: Replica) => Waitable<T>,
): Flow<T[]> {
  const asked = random ? ctx.random.shuffle(replicas).slice(0, size) : replicas;
  return yield* ctx.quorum(size, asked.map(ask));
}

function* answerOf<T>(replica: Replica, call: Waitable<T>): Flow<Answer<T>> {
  const reply: T = yield* call;
  return { from: replica.id, reply };
}

function remember(
  kind: 'read' | 'write',
  key: string,
  answers: readonly Answer<unknown>[],
  operation: number,
  ctx: KvClientContext,
): void {
  const members = answers.map(({ from }) => from);
  ctx.update((state) => void state.quorums.push({ kind, key, members, operation }));
}
