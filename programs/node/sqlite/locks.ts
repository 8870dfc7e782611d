/**
 * The locks and the WAL index of a database file, which all connections to it share. They are kept in memory, so
 * they end with the process, as POSIX locks do.
 */
import type { Wasm } from './webassembly.ts';

const NONE = 0;
const SHARED = 1;
const RESERVED = 2;
const PENDING = 3;
const EXCLUSIVE = 4;
const WAL_LOCK = { unlock: 1, shared: 4 };
const REGION_BYTES = 32_768;

/** The locks of one connection. Those of the WAL index are bit masks. */
export interface Holder {
  level: number;
  reading: number;
  writing: number;
  usesIndex: boolean;
  /** Whether its machine has crashed, which releases its locks on a shared volume. */
  readonly isGone: () => boolean;
}

export class FileLocks {
  /** The copy of the WAL index that was used last. */
  latestIndex: WalIndex | undefined;
  private readonly holders = new Set<Holder>();

  open(isGone: Holder['isGone']): Holder {
    for (const other of this.holders) if (other.isGone()) this.close(other);
    const holder = { level: NONE, reading: 0, writing: 0, usesIndex: false, isGone };
    this.holders.add(holder);
    return holder;
  }

  close(holder: Holder): void {
    this.leaveIndex(holder);
    this.holders.delete(holder);
  }

  get isReserved(): boolean {
    return [...this.holders].some(({ level, isGone }) => level >= RESERVED && !isGone());
  }

  /** Raises the lock on the file, and returns false if another connection is in the way. */
  lock(holder: Holder, level: number): boolean {
    if (holder.level >= level) return true;
    const highest = Math.max(NONE, ...this.others(holder).map((other) => other.level));
    if (highest >= (level === SHARED ? PENDING : RESERVED)) return false;
    // A writer that waits for readers keeps new readers out.
    holder.level = level === EXCLUSIVE && highest === SHARED ? PENDING : level;
    return holder.level === level;
  }

  /** Takes or releases a range of the locks in the WAL index. */
  lockIndex(holder: Holder, offset: number, count: number, flags: number): boolean {
    const mask = ((1 << count) - 1) << offset;
    if ((flags & WAL_LOCK.unlock) !== 0) {
      holder.reading &= ~mask;
      holder.writing &= ~mask;
      return true;
    }
    const isShared = (flags & WAL_LOCK.shared) !== 0;
    if (this.others(holder).some(({ reading, writing }) => ((isShared ? writing : reading | writing) & mask) !== 0))
      return false;
    holder[isShared ? 'reading' : 'writing'] |= mask;
    return true;
  }

  /** The index is discarded when its last connection leaves. */
  leaveIndex(holder: Holder): void {
    Object.assign(holder, { reading: 0, writing: 0, usesIndex: false });
    if (!this.others(holder).some(({ usesIndex }) => usesIndex)) this.latestIndex = undefined;
  }

  private others(holder: Holder): Holder[] {
    return [...this.holders].filter((other) => other !== holder && !other.isGone());
  }
}

/**
 * One thread's copy of a WAL index. Threads have separate WebAssembly memories but never run at the same time, so each
 * takes over the latest copy before it calls SQLite.
 */
export class WalIndex {
  private readonly wasm: Wasm;
  private readonly locks: FileLocks;
  private readonly regions: number[] = [];

  constructor(wasm: Wasm, locks: FileLocks) {
    this.wasm = wasm;
    this.locks = locks;
  }

  /** Returns the address of a region. A new one contains zeros. */
  region(position: number): number {
    while (this.regions.length <= position) {
      const address = this.wasm.allocate(REGION_BYTES);
      this.wasm.bytes.fill(0, address, address + REGION_BYTES);
      this.regions.push(address);
    }
    return this.regions[position] as number;
  }

  takeOver(): void {
    const latest = this.locks.latestIndex;
    if (latest === this) return;
    this.locks.latestIndex = this;
    for (const address of this.regions) this.wasm.bytes.fill(0, address, address + REGION_BYTES);
    for (const [position, from] of latest?.regions.entries() ?? []) {
      const to = this.region(position);
      latest?.wasm.bytes.copy(this.wasm.bytes, to, from, from + REGION_BYTES);
    }
  }
}
