/**
 * The definition of read your writes and monotonic reads (Terry et al., PDIS 1994), for histories, scenarios and YAML
 * designs. A read violates the guarantee if it returns a value that is older than one that its session had written, or
 * read, before the read began. Monotonic reads also forbid a return to a value after another has been read.
 *
 * The initial value is older than all others. A value is also older than a write if the writer's session had written
 * it before, or is the checked session and had read it, and that is transitive within a key. The reads of other sessions
 * belong to writes follow reads, which PRAM does not imply. If the store orders writes in real time, the operations of
 * all sessions count instead. An operation that timed out precedes nothing, because it may take effect late.
 *
 * The operations of a session may overlap. The check takes O(n log n), plus O(n) for each session with a suspect read.
 */

export type ReadGuarantee = 'read your writes' | 'monotonic reads';

/** How a store orders the writes of a key. With `numbered`, the values are version numbers. */
export type WriteOrder = 'causal' | 'real time' | 'numbered';

type Value = string | number;

/** A read, a write or a compare-and-set. A value that no access writes is the initial one. */
export interface SessionAccess {
  readonly session: Value;
  readonly key: Value;
  readonly invoked: number;
  /** `Infinity` if the outcome is unknown. */
  readonly completed: number;
  readonly read: Value | undefined;
  readonly written: Value | undefined;
}

export interface OlderRead<A> {
  readonly read: A;
  /** The earlier access of its session that has a newer value. */
  readonly newer: A;
  /** The accesses that show the order of the two values. */
  readonly proof: readonly A[];
}

export interface SessionReads<A> {
  /** The number of reads whose session had written or read a value of their key. */
  readonly checked: number;
  /** The first violation. */
  readonly older: OlderRead<A> | undefined;
}

const valuesOf = ({ read, written }: SessionAccess): readonly Value[] => [read ?? [], written ?? []].flat();

/** The accesses of one key. */
class KeyAccesses<A extends SessionAccess> {
  /** The completed accesses of each session, in the order of their completion. */
  readonly sessions: ReadonlyMap<Value, readonly A[]>;
  /** Whether each causal dependency also holds in real time. A compare-and-set can overlap the write that it replaces. */
  readonly followsRealTime: boolean;
  private readonly writes: ReadonlyMap<Value | undefined, readonly A[]>;
  private readonly firstCompleted = new Map<Value, A>();

  /** `accesses` must be in the order of their invocation. */
  constructor(accesses: readonly A[]) {
    const ended = accesses.filter(({ completed }) => completed < Infinity).sort((a, b) => a.completed - b.completed);
    this.sessions = Map.groupBy(ended, ({ session }) => session);
    this.writes = Map.groupBy(accesses, ({ written }) => written);
    for (const access of ended.toReversed())
      for (const value of valuesOf(access)) this.firstCompleted.set(value, access);
    this.followsRealTime = accesses.every(
      ({ read, written, completed }) => read === undefined || (written === undefined && this.sentAt(read) <= completed),
    );
  }

  writesOf(value: Value): readonly A[] {
    return this.writes.get(value) ?? [];
  }

  sentAt(value: Value): number {
    return this.writesOf(value)[0]?.invoked ?? -Infinity;
  }

  /** Returns the accesses by whose completion a value has been written for the last time. */
  settledBy(value: Value): readonly A[] {
    const writes = this.writesOf(value);
    return writes.length === 1 ? [this.firstCompleted.get(value) as A] : writes;
  }
}

/** An access, and the chain of dependencies that leads from it to an access of the checked session. */
interface Dependency<A> {
  readonly access: A;
  readonly next?: Dependency<A>;
}

/** The values that are causally older than those that one session knows. */
class CausalPast<A extends SessionAccess> {
  private readonly key: KeyAccesses<A>;
  private readonly order: WriteOrder;
  private readonly unexplored: (readonly [Value, Dependency<A>])[] = [];
  private readonly older = new Map<Value, Dependency<A>>();
  /** The number of explored accesses of each session. */
  private readonly explored = new Map<Value, number>();

  constructor(key: KeyAccesses<A>, order: WriteOrder) {
    this.order = order;
    this.key = key;
  }

  add(value: Value, access: A): void {
    this.unexplored.push([value, { access }]);
  }

  find(read: A, value: Value): OlderRead<A> | undefined {
    for (const [known, dependency] of this.unexplored) this.explore(known, dependency, read.session);
    this.unexplored.length = 0;
    const proof: A[] = [];
    for (let link = this.older.get(value); link !== undefined; link = link.next) proof.push(link.access);
    const newer = proof.pop();
    return newer && { read, newer, proof };
  }

  private explore(value: Value, next: Dependency<A>, reader: Value): void {
    const [write] = this.key.writesOf(value);
    if (write === undefined) return;
    const followsReads = write.session === reader || this.order === 'real time';
    if (followsReads && write.read !== undefined) this.mark(write.read, { access: write, next });
    const session = this.key.sessions.get(write.session) ?? [];
    let count = this.explored.get(write.session) ?? 0;
    for (let access = session[count]; access && access.completed < write.invoked; access = session[++count])
      for (const older of valuesOf(access))
        if (followsReads || older === access.written) this.mark(older, { access, next });
    this.explored.set(write.session, count);
  }

  private mark(value: Value, dependency: Dependency<A>): void {
    if (this.older.has(value) || this.key.writesOf(value).length > 1) return;
    this.older.set(value, dependency);
    this.unexplored.push([value, dependency]);
  }
}

/** The values of one key that one session has written, or has read. */
class KnownValues<A extends SessionAccess> {
  /** The access whose value has the highest version number, or was sent last. */
  newest: { readonly access: A; readonly rank: number } | undefined;
  private readonly key: KeyAccesses<A>;
  private readonly order: WriteOrder;
  private readonly past: CausalPast<A>;
  private readonly first = new Map<Value, A>();
  /** The two accesses with different values that began last. */
  private latest: readonly A[] = [];

  constructor(key: KeyAccesses<A>, order: WriteOrder) {
    this.key = key;
    this.order = order;
    this.past = new CausalPast(key, order);
  }

  add(value: Value, access: A): void {
    const rank = this.order === 'numbered' ? Number(value) : this.key.sentAt(value);
    if (rank > (this.newest?.rank ?? -Infinity)) this.newest = { access, rank };
    this.past.add(value, access);
    if (!this.first.has(value)) this.first.set(value, access);
    const [last = access, ...others] = [access, ...this.latest].sort((a, b) => b.invoked - a.invoked);
    this.latest = [last, ...others.filter(({ read }) => read !== last.read)].slice(0, 2);
  }

  findNewer(read: A, value: Value): OlderRead<A> | undefined {
    if (this.newest === undefined) return undefined;
    const { access: newer, rank } = this.newest;
    if (this.order === 'numbered') return Number(value) < rank ? { read, newer, proof: [] } : undefined;
    const proof = this.key.settledBy(value);
    const isEarlier = proof.every(({ completed }) => completed < rank);
    if (isEarlier && (this.order === 'real time' || proof.length === 0)) return { read, newer, proof };
    return isEarlier || !this.key.followsRealTime ? this.past.find(read, value) : undefined;
  }

  /** Finds a read of another value between two reads of `value`. */
  findReplacement(read: A, value: Value): OlderRead<A> | undefined {
    const first = this.first.get(value);
    if (first === undefined || this.key.writesOf(value).length > 1) return undefined;
    const newer = this.latest.find((other) => other.read !== value && other.invoked > first.completed);
    return newer && { read, newer, proof: [first] };
  }
}

function checkSession<A extends SessionAccess>(
  ended: readonly A[],
  known: KnownValues<A>,
  guarantee: ReadGuarantee,
  onOlder: ((read: A) => void) | undefined,
): SessionReads<A> {
  let first: OlderRead<A> | undefined;
  const isMonotonic = guarantee === 'monotonic reads';
  let checked = 0;
  let count = 0;
  for (const access of ended.toSorted((a, b) => a.invoked - b.invoked)) {
    if (access.read === undefined) continue;
    for (let earlier = ended[count]; earlier && earlier.completed < access.invoked; earlier = ended[++count]) {
      const value = isMonotonic ? earlier.read : earlier.written;
      if (value !== undefined) known.add(value, earlier);
    }
    if (known.newest !== undefined) checked++;
    const older =
      known.findNewer(access, access.read) ?? (isMonotonic ? known.findReplacement(access, access.read) : undefined);
    if (older === undefined) continue;
    first ??= older;
    if (onOlder === undefined) break;
    onOlder(access);
  }
  return { checked, older: first };
}

/** With `onOlder`, the check continues after a session's first violation, and passes each violating read to it. */
export function checkSessionReads<A extends SessionAccess>(
  accesses: readonly A[],
  guarantee: ReadGuarantee,
  order: WriteOrder,
  onOlder?: (read: A) => void,
): SessionReads<A> {
  const sorted = accesses.toSorted((a, b) => a.invoked - b.invoked);
  let checked = 0;
  let older: OlderRead<A> | undefined;
  for (const sameKey of Map.groupBy(sorted, ({ key }) => key).values()) {
    const key = new KeyAccesses(sameKey);
    for (const ended of key.sessions.values()) {
      const found = checkSession(ended, new KnownValues(key, order), guarantee, onOlder);
      checked += found.checked;
      if (found.older && found.older.read.invoked < (older?.read.invoked ?? Infinity)) older = found.older;
    }
  }
  return { checked, older };
}
