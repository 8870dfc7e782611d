/**
 * Invariants of the replicas of a quorum register (Gifford, 1979; Attiya, Bar-Noy and Dolev, 1995).
 *
 * A replica's timestamp for a key never decreases, even across restarts, and a write is on at least W replicas when it
 * is acknowledged. Quorum intersection (quorum-intersection.ts) and the values that readers see (linearizable.ts) are
 * checked separately.
 *
 * Each event reads the clients' open operations and the keys that `stamps` returns, which may be only those that
 * changed.
 */
import { clientText } from '../../history/client-groups.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { copyBuiltIn } from '../../base/values/built-in.ts';
import { isPlainRecord } from '../../base/values/kinds.ts';
import { ConfigError } from '../../base/errors.ts';
import type { Operation } from '../../history/operation.ts';
import type { Check, NodeView, RunView } from '../core/check.ts';
import {
  INVARIANT_OPTIONS,
  InvariantObserver,
  isRunning,
  selectedNodes,
  sharedChecks,
  type InvariantOptions,
  type Violations,
} from './shared-observer.ts';
import { plural } from '../../base/text.ts';

export interface QuorumReplicasOptions<S, T> extends InvariantOptions {
  /** Returns a replica's durable timestamp for each key, or for each key that may have changed. */
  readonly stamps: (state: S) => Iterable<readonly [key: string, stamp: T]>;
  /**
   * Compares two timestamps, and returns a negative number if `a` is older.
   * @defaultValue Numeric order.
   */
  readonly compare?: (a: T, b: T) => number;
  /**
   * The write quorum: the number of replicas that must store a write before it is acknowledged. It requires `roles`,
   * `written` and `clients`.
   * @defaultValue The write quorum is not checked.
   */
  readonly w?: number;
  /**
   * Returns the key and timestamp that a successful write stored, or undefined for an operation that stores nothing.
   * Required with `w`.
   */
  readonly written?: (operation: Operation, view: RunView) => { readonly key: string; readonly stamp: T } | undefined;
  /** The roles of the client nodes. Required with `w`. */
  readonly clients?: readonly string[];
}

const QUORUM_REPLICAS_OPTIONS: OptionFields<QuorumReplicasOptions<never, never>> = {
  ...INVARIANT_OPTIONS,
  stamps: "a function from a replica's state to its timestamps",
  compare: true,
  w: true,
  written: true,
  clients: true,
};

const STAMPS = 'timestamps never go back';
const ENOUGH = 'acknowledged writes are on W replicas';

/**
 * Checks the replicas of a quorum store: timestamps never decrease, and each acknowledged write is on W replicas.
 * Returns one check per invariant.
 * @throws ConfigError if `w` is set without `roles`, `written` and `clients`.
 */
export function quorumReplicaInvariants<S, T>(options: QuorumReplicasOptions<S, T>): readonly Check[] {
  checkOptions(options, QUORUM_REPLICAS_OPTIONS, 'quorumReplicaInvariants');
  const { roles, clients, w, written } = options;
  if (w !== undefined && (written === undefined || clients === undefined || roles === undefined))
    throw new ConfigError('quorumReplicaInvariants.w', w, 'to be given together with roles, clients and written');
  const all = roles === undefined ? options : { ...options, roles: [...roles, ...(clients ?? [])] };
  return sharedChecks<QuorumReading<S, T>>({
    ...all,
    begin: (view, breaches) => new QuorumReading(options, view, breaches),
    properties: [
      {
        name: STAMPS,
        promise: 'no replica returns to an older timestamp of a key, even across restarts',
        held: (r) => r.seen,
      },
      ...(w === undefined
        ? []
        : [
            {
              name: ENOUGH,
              promise: `every acknowledged write is on ${plural(w, 'replica')}`,
              held: (r: QuorumReading<S, T>) => r.judged,
            },
          ]),
    ],
  });
}

class QuorumReading<S, T> extends InvariantObserver<QuorumReplicasOptions<S, T>> {
  private readonly replicas: ReadonlySet<string>;
  private readonly compare: (a: T, b: T) => number;
  /** The latest timestamp, by replica and key. */
  private readonly held = new Map<string, Map<string, T>>();
  private open: Operation[] = [];
  private next = 0;
  private updates = 0;
  private acknowledged = 0;

  constructor(options: QuorumReplicasOptions<S, T>, view: RunView, breaches: Violations) {
    super(options, view, breaches);
    this.replicas = new Set(selectedNodes(options, view));
    // The difference of two bigints is a bigint.
    this.compare = options.compare ?? ((a, b) => Number((a as number) - (b as number)));
  }

  get seen(): string {
    return `${this.updates} updates`;
  }

  get judged(): string {
    return `${this.acknowledged} acknowledged writes`;
  }

  handled(node: NodeView): void {
    if (this.replicas.has(node.id) && isRunning(node)) this.read(node);
    if (this.options.w !== undefined) this.lookAtOperations(this.options.w);
  }

  private read(node: NodeView): void {
    let held = this.held.get(node.id);
    if (held === undefined) this.held.set(node.id, (held = new Map<string, T>()));
    for (const [key, stamp] of this.options.stamps(node.state as S)) {
      const before = held.get(key);
      const order = before === undefined ? 1 : this.compare(stamp, before);
      if (order === 0) continue;
      this.updates++;
      held.set(key, copyStamp(stamp) as T);
      if (order > 0) continue;
      this.breaches.report(STAMPS, 'timestamp-decreased', {
        sentence: `${node.id} goes back from timestamp ${textOf(before)} of ${key} to ${textOf(stamp)}`,
        values: { key, from: textOf(before), to: textOf(stamp) },
        nodes: [node.id],
        facts: { key, from: before, to: held.get(key), life: node.life },
      });
    }
  }

  /** Checks each operation that has ended since the last event, on whichever node that happened. */
  private lookAtOperations(w: number): void {
    const { operations } = this.view;
    while (this.next < operations.length) this.open.push(operations[this.next++] as Operation);
    if (!this.open.some(({ outcome }) => outcome !== 'pending')) return;
    const ended = this.open.filter(({ outcome }) => outcome === 'ok');
    this.open = this.open.filter(({ outcome }) => outcome === 'pending');
    for (const operation of ended) this.evaluate(operation, w);
  }

  private evaluate(operation: Operation, w: number): void {
    const stored = this.options.written?.(operation, this.view);
    if (stored === undefined) return;
    this.acknowledged++;
    const { key, stamp } = stored;
    const holders = [...this.replicas].filter((id) => {
      const held = this.held.get(id)?.get(key);
      return held !== undefined && this.compare(held, stamp) >= 0;
    });
    if (holders.length >= w) return;
    this.breaches.report(ENOUGH, 'too-few-replicas', {
      sentence: `the ${operation.f} #${operation.id} of ${key} was acknowledged to ${clientText(operation)}, but only {${holders.join(', ')}} have it, and ${w} are needed`,
      values: { operation: operation.f, key, client: clientText(operation), holders: holders.join(', ') },
      nodes: holders,
      operations: [operation.id],
      facts: { key, stamp, holders, w },
    });
  }
}

/** A replica may update a timestamp in place. Unlike `copyOf`, this keeps class instances, whose methods `compare` may call. */
function copyStamp(stamp: unknown): unknown {
  if (typeof stamp !== 'object' || stamp === null) return stamp;
  if (Array.isArray(stamp)) return stamp.map(copyStamp);
  if (stamp.constructor === Map)
    return new Map(copyStamp([...(stamp as Map<unknown, unknown>)]) as [unknown, unknown][]);
  if (stamp.constructor === Set) return new Set(stamp as Set<unknown>);
  if (!isPlainRecord(stamp)) return copyBuiltIn(stamp) ?? stamp;
  return Object.fromEntries(Object.entries(stamp).map(([key, field]) => [key, copyStamp(field)]));
}

const textOf = (stamp: unknown): string =>
  JSON.stringify(stamp, (_, value: unknown) => (typeof value === 'bigint' ? `${value}n` : value));
