/**
 * A node's disk. Each file is either a single record (`write`) or a log of records (`append`).
 *
 * Writes go to the page cache: reads see them immediately, but a crash may lose them. `fsync` makes all earlier writes
 * durable after a latency. Calls that arrive during a flush share the next one (group commit). Of the unsynced writes,
 * a crash keeps none, a prefix, a subset, or a prefix with a torn last record, chosen at random. Records have
 * checksums: a torn or corrupt record reads as absent, ends its log, and is listed by `damage`. After a failed fsync,
 * the pages are marked clean although they never reached the disk, as on Linux ("fsyncgate", 2018).
 *
 * The file system of programs also uses `journal`, `fsyncFiles` and `scan`, which actors do not have.
 */
import { assert } from '../../base/assert.ts';
import { copyOf } from '../../base/values/copy-of.ts';
import { NEVER, us, type Micros } from '../../base/time.ts';
import { NO_EVENT, type EventHandle } from '../../kernel/event-queue.ts';
import { exponential } from '../../random/distribution.ts';
import type { Distribution } from '../../random/distribution-spec.ts';
import { KeyedRandom } from '../../random/keyed-random.ts';
import { compile, type Sampler } from '../../random/sampler.ts';
import { RandomStream } from '../../random/stream.ts';
import { CallError } from '../calls/call-error.ts';
import { applyWrite, copyFiles, differingFiles, type File, type Stored, type Write } from './disk-files.ts';
import { credit, type Effect } from '../effect.ts';
import { EventKind } from '../event-kind.ts';
import type { Node } from '../nodes/node.ts';
import { Op } from '../flows/op.ts';
import { partialCrashText, type WriteFate } from './partial-crash.ts';
import { PendingWrites } from './pending-writes.ts';
import { awaited } from '../guards/actor-guard.ts';

/** The unsynced writes that survive a crash: none, a prefix, a random subset, or a prefix with a torn last write. */
export type CrashKeeps = 'nothing' | 'prefix' | 'subset' | 'torn';

/** The settings of a node's disk. */
export interface DiskOptions {
  /**
   * The latency of one flush.
   * @defaultValue Exponential with a mean of 500 µs.
   */
  fsync?: Distribution;
  /**
   * The unsynced writes that survive a crash.
   * @defaultValue Chosen at random for each crash.
   */
  crashKeeps?: CrashKeeps;
}

/** The writes that an fsync of selected files covers. */
interface Selection {
  readonly files: readonly string[];
  /** The serial number of the first write after the call. */
  readonly before: number;
  /** Only a blocking call has this: the faults that made it fail, which are decided at the call. */
  readonly failedBy: readonly Effect[] | undefined;
}

const isBlocking = (op: FsyncOp): boolean => op.selection?.failedBy !== undefined;

/** The data that a crash lost. */
export interface DiskLoss {
  /** All writes before this time survived. It is NEVER if nothing was lost. */
  readonly lostSince: Micros;
  /** The ids of the disk faults that caused additional loss. */
  readonly diskFaults: readonly string[];
}

/** Read-only access to a disk, for recovery. */
export interface DiskView {
  /** Returns the record in `file`, or undefined if it is missing or damaged. */
  read<T>(file: string): T | undefined;
  /**
   * Returns the log in `file` up to its first damaged record. Records appended after that one are unreadable, so
   * recovery should truncate the log: `ctx.disk.truncate(file, log.length)`.
   */
  log<T>(file: string): T[];
  /** Lists the damaged records, as `file` or `file[index]`. */
  damage(): string[];
}

/** The faults that are active on a disk. */
export interface DiskFaults {
  readonly slow: Effect[];
  readonly full: Effect[];
  readonly failing: Effect[];
  readonly lying: Effect[];
  /** Faults that tear the last unsynced write at the next crash. */
  readonly tearing: Effect[];
}

/**
 * Reads see `cached`, and a crash falls back to `durable`. Every crash first asserts three invariants:
 *
 * 1. `pending` is in the order of its serial numbers, so a flush covers a prefix of it, or of each selected file's writes.
 * 2. An fsync waits in `nextGroup` only while a flush is running. The end of that flush starts the next one.
 * 3. `cached` equals `durable` with `pending` applied, unless `hiddenSince` is set. Code that discards a pending write must
 *    therefore call `hide`, or checks would blame the node for data that its disk lost.
 */
export class Disk implements DiskView {
  private readonly node: Node;
  private readonly random: RandomStream;
  /**
   * Decides which writes survive a crash. It is a separate stream, so that adding or removing a crash changes no flush
   * latency.
   */
  private readonly crashRandom: RandomStream;
  private readonly latency: Sampler;
  readonly crashKeeps: CrashKeeps | undefined;
  private durable = new Map<string, File>();
  private cached = new Map<string, File>();
  private readonly pending = new PendingWrites<Write>();
  private serial = 0;
  /** The age at which an unsynced write has reached the disk anyway. The file system of programs sets it. */
  writesBackAfter: Micros = NEVER;
  private flushing: FsyncOp[] = [];
  /** The flush in progress covers the writes whose serial number is less than this. */
  private covered = 0;
  private nextGroup: FsyncOp[] = [];
  private pace = 1;
  /**
   * The time of the earliest write that appears durable but is not, and the faults responsible. The next crash reveals
   * the loss.
   */
  private hiddenSince: Micros = NEVER;
  private readonly hiders = new Set<string>();
  /** The end time and the event of the flush in progress. */
  private due: Micros = 0;
  private end: EventHandle = NO_EVENT;
  /** In a recorded run, describes the writes that the last crash left half done, until the node restarts. */
  partialCrash: string | undefined = undefined;
  readonly faults: DiskFaults = { slow: [], full: [], failing: [], lying: [], tearing: [] };

  constructor(node: Node, random: RandomStream, options: DiskOptions = {}) {
    this.node = node;
    this.random = random;
    this.crashRandom = new RandomStream(random.seed, `${random.name}/crash`);
    this.latency = compile(options.fsync ?? exponential({ mean: us(500) }));
    this.crashKeeps = options.crashKeeps;
  }

  redraw(salt: number): void {
    this.random.redraw(salt);
    this.crashRandom.redraw(salt);
  }

  /** Returns a value as the disk would store it. */
  copy<T>(value: T): T {
    return this.node.guard === undefined ? copyOf(value) : this.node.guard.stored(this.node, value);
  }

  read<T>(file: string): T | undefined {
    const record = this.cached.get(file)?.record;
    return record === undefined || record.condition !== 'intact' ? undefined : this.copy(record.value as T);
  }

  log<T>(file: string): T[] {
    const entries = this.cached.get(file)?.entries ?? [];
    const end = entries.findIndex((entry) => entry.condition !== 'intact');
    return (end < 0 ? entries : entries.slice(0, end)).map((entry) => this.copy(entry.value as T));
  }

  damage(): string[] {
    const found: string[] = [];
    for (const [name, file] of this.cached) {
      if (file.record !== undefined && file.record.condition !== 'intact') found.push(name);
      file.entries.forEach((entry, i) => entry.condition !== 'intact' && found.push(`${name}[${i}]`));
    }
    return found;
  }

  /**
   * Replaces the record in `file` with a copy of `value`. Copying takes linear time, so use `append` for data that
   * grows during the run, such as request ids. A crash can tear the new record, which also destroys the old one.
   * @throws CallError `disk-full` if the disk is full.
   */
  write(file: string, value: unknown): void {
    this.put({ op: 'write', file, at: this.now, serial: this.serial++, value: this.copy(value) });
  }

  /**
   * Appends a copy of `value` to the log in `file`. Read the log with `log`.
   * @throws CallError `disk-full` if the disk is full.
   */
  append(file: string, value: unknown): void {
    this.put({ op: 'append', file, at: this.now, serial: this.serial++, value: this.copy(value) });
  }

  /** Keeps the first `length` records of the log in `file`. */
  truncate(file: string, length: number): void {
    this.put({ op: 'truncate', file, at: this.now, serial: this.serial++, length });
  }

  remove(file: string): void {
    this.put({ op: 'remove', file, at: this.now, serial: this.serial++ });
  }

  /** Waits until all earlier writes are durable. It can fail with CallError `fsync-failed`. */
  fsync(): Op<void> {
    return awaited(this.node, 'ctx.disk.fsync', new FsyncOp<void>(this, undefined));
  }

  /** Like `fsync`, but returns `result`: `return ctx.disk.synced({ granted })` replies once the vote is durable. */
  synced<T>(result: T): Op<T> {
    const { node } = this;
    const own = node.guard === undefined ? result : node.guard.payload(node, 'ctx.disk.synced', result);
    return awaited(node, 'ctx.disk.synced', new FsyncOp<T>(this, own));
  }

  /** Appends file system metadata. It has reserved space on a full disk, and stays pending if `fsyncFiles` fails. */
  journal(file: string, value: unknown): void {
    this.put({ op: 'journal', file, at: this.now, serial: this.serial++, value: this.copy(value) });
  }

  /** Appends file data for which the file system has found space, even on a full disk. */
  appendAllocated(file: string, value: unknown): void {
    this.put({ op: 'append', file, at: this.now, serial: this.serial++, value: this.copy(value) }, false);
  }

  /** @internal Appends a record that is durable at once, and is not copied. `file` must get no other writes. */
  appendDurable(file: string, value: unknown): void {
    const write: Write = { op: 'append', file, at: this.now, serial: this.serial++, value };
    for (const files of [this.cached, this.durable]) applyWrite(files, write, 'intact');
  }

  /**
   * Like `fsync`, but only for the writes to `files`. A caller that `blocks` continues before the flush has ended, as if
   * it had waited. Therefore `fails` reports the outcome at once, and a crash during the flush loses all later writes.
   */
  fsyncFiles(files: readonly string[], blocks: boolean): { readonly op: Op<void>; readonly fails: boolean } {
    const failedBy = blocks ? [...this.faults.failing] : undefined;
    const op = new FsyncOp<void>(this, undefined, { files, before: this.serial, failedBy });
    return { op, fails: failedBy !== undefined && failedBy.length > 0 };
  }

  /** Drops the writes that a failed fsync has lost from the page cache, so that reads no longer see them. */
  evictLostWrites(): void {
    this.cached = this.durableWithPending();
  }

  /** Returns every log with all its records, including the damaged ones. The values must not be changed. */
  scan(): (readonly [file: string, records: readonly Stored[]])[] {
    return [...this.cached].map(([name, file]) => [name, file.entries]);
  }

  /** Returns whether there is no space for new data. The faults responsible count as having had an effect. */
  isFull(): boolean {
    if (this.faults.full.length === 0) return false;
    credit(this.faults.full);
    return true;
  }

  /** The number of writes that a crash could lose now. */
  get unsynced(): number {
    return this.pending.size;
  }

  private get now(): Micros {
    return this.node.world.now;
  }

  private put(write: Write, needsSpace = write.op === 'write' || write.op === 'append'): void {
    if (needsSpace && this.isFull()) {
      throw new CallError('disk', 'disk-full', `no space left on the disk of ${this.node.id}`, true);
    }
    applyWrite(this.cached, write, 'intact');
    this.pending.add(write);
    this.node.world.steps?.note(this.node, 'writes', write.file);
    this.node.world.trace?.written(this.node, write);
  }

  /** Adds an fsync to the next group commit, and starts a flush if none is running. */
  enqueue(op: FsyncOp): void {
    this.nextGroup.push(op);
    if (this.flushing.length === 0) this.flush();
  }

  private flush(): void {
    // The calls after a blocking one have not been made yet in real time, so they cannot share its flush.
    const blocking = this.nextGroup.findIndex(isBlocking);
    this.flushing = this.nextGroup;
    this.nextGroup = blocking < 0 ? [] : this.flushing.splice(blocking + 1);
    this.covered = this.serial;
    let latency = this.latency.sample(this.random);
    if (this.pace !== 1) {
      latency = Math.round(latency * this.pace);
      credit(this.faults.slow);
    }
    this.awaitEnd(latency);
  }

  private awaitEnd(left: Micros): void {
    const { node } = this;
    const { queue, now } = node.world;
    this.due = now + left;
    // Overlapping slowdowns multiply, and can move the end past the last possible time.
    const at = Math.min(NEVER - 1, this.due);
    this.end = queue.push(at, EventKind.wake, node.index, 0, 0, 0, this.flushing[0] as FsyncOp);
  }

  /** The factor by which flush times are multiplied, including the remainder of the current flush. */
  get slowdown(): number {
    return this.pace;
  }

  set slowdown(times: number) {
    const change = times / this.pace;
    this.pace = times;
    const { queue, now } = this.node.world;
    // A flush whose due time has passed is already complete, even if the paused node has not noticed.
    if (change === 1 || this.flushing.length === 0 || this.due <= now) return;
    if (times !== 1) credit(this.faults.slow);
    queue.cancel(this.end);
    this.awaitEnd(Math.round((this.due - now) * change));
  }

  /** Completes the flush in progress. */
  flushed(): void {
    const group = this.flushing;
    const { failing } = this.faults;
    let isWhole = false;
    for (const { selection } of group) {
      if (selection === undefined) isWhole = true;
      else this.commitSelection(selection);
    }
    if (isWhole) this.commit(this.pending.takeAll(this.covered), failing);
    this.flushing = [];
    if (this.nextGroup.length > 0) this.flush();
    for (const op of group) {
      if ((op.selection?.failedBy ?? failing).length === 0) op.conclude();
      else op.fail(new CallError('disk', 'fsync-failed', `fsync failed on ${this.node.id}`, false));
    }
  }

  private commitSelection({ files, before, failedBy = this.faults.failing }: Selection): void {
    const stays = (write: Write): boolean => failedBy.length > 0 && write.op === 'journal';
    this.commit(this.pending.take(files, before, stays), failedBy);
  }

  private commit(written: readonly Write[], failing: readonly Effect[]): void {
    const { lying } = this.faults;
    const { steps, trace } = this.node.world;
    if (trace !== undefined)
      for (const file of new Set(written.map((write) => write.file)))
        trace.disk('sync', this.node, file, failing.length > 0 ? 'failed' : lying.length > 0 ? 'ignored' : undefined);
    if (steps !== undefined && failing.length === 0)
      for (const file of new Set(written.map((write) => write.file))) steps.note(this.node, 'syncs', file);
    if (failing.length > 0 || lying.length > 0) this.hide(written[0]?.at, failing.length > 0 ? failing : lying);
    if (failing.length > 0) credit(failing);
    else if (lying.length > 0 && written.length > 0) credit(lying);
    else if (lying.length === 0) for (const write of written) applyWrite(this.durable, write, 'intact');
  }

  private hide(since: Micros | undefined, by: readonly Effect[]): void {
    if (since === undefined) return;
    this.hiddenSince = Math.min(this.hiddenSince, since);
    for (const { id } of by) if (id !== undefined) this.hiders.add(id);
  }

  /**
   * Handles a process exit. The machine keeps running, so the page cache survives, but pending fsync calls are dropped.
   */
  abandon(): DiskLoss {
    if (this.flushing.length > 0) this.node.world.queue.cancel(this.end);
    this.flushing = [];
    this.nextGroup = [];
    return { lostSince: NEVER, diskFaults: [] };
  }

  /** Handles a power loss. The page cache is lost, and only some of the unsynced writes survive. */
  crash(): DiskLoss {
    this.assertInvariants();
    const blockedAt = [...this.flushing, ...this.nextGroup].find(isBlocking)?.selection?.before;
    const unsynced = this.pending.takeAll(blockedAt ?? this.serial);
    const writtenBackUntil = this.now - this.writesBackAfter;
    for (const write of unsynced) if (write.at <= writtenBackUntil) applyWrite(this.durable, write, 'intact');
    const issued = unsynced.filter(({ at }) => at > writtenBackUntil);
    if (issued.length > 0) {
      let keeps = this.crashKeeps ?? this.crashRandom.pick(['nothing', 'prefix', 'subset', 'torn'] as const);
      const tearing = this.faults.tearing.splice(0);
      if (tearing.length > 0) {
        credit(tearing);
        keeps = 'torn';
      }
      const fates = this.keep(issued, keeps);
      if (this.node.world.trace !== undefined) this.partialCrash = partialCrashText(issued, fates);
      const lost = issued.find((_, i) => fates[i] !== 'intact');
      // A torn write also destroys the previous record, however old.
      this.hide(keeps === 'torn' && lost?.op === 'write' ? 0 : lost?.at, tearing);
    }
    this.hide(this.pending.list()[0]?.at, []);
    const loss = { lostSince: this.hiddenSince, diskFaults: [...this.hiders] };
    this.hiddenSince = NEVER;
    this.hiders.clear();
    this.pending.clear();
    this.flushing = [];
    this.nextGroup = [];
    this.cached = copyFiles(this.durable);
    return loss;
  }

  private assertInvariants(): void {
    const disk = `the disk of ${this.node.id}`;
    const isOrdered = this.pending.list().every(({ serial }, i, all) => serial < (all[i + 1]?.serial ?? this.serial));
    assert(isOrdered, `the pending writes on ${disk} are out of order`);
    assert(this.nextGroup.length === 0 || this.flushing.length > 0, `an fsync waits on ${disk}, but no flush runs`);
    if (this.hiddenSince < NEVER) return;
    const files = differingFiles(this.cached, this.durableWithPending());
    assert(files.length === 0, `the page cache of ${disk} does not match the writes to ${files.join(', ')}`);
  }

  /** Applies the surviving writes, and returns the fate of each write. */
  private keep(issued: readonly Write[], keeps: CrashKeeps): readonly WriteFate[] {
    const isPrefix = keeps === 'prefix' || keeps === 'torn';
    const length = isPrefix ? this.crashRandom.between(keeps === 'torn' ? 1 : 0, issued.length) : 0;
    return issued.map((write, i) => {
      if (keeps === 'subset' ? !this.crashRandom.chance(0.5) : i >= length) return 'lost';
      const condition = keeps === 'torn' && i === length - 1 ? 'torn' : 'intact';
      applyWrite(this.durable, write, condition);
      return condition;
    });
  }

  /**
   * Injects bit rot: corrupts each durable record with `probability`. The choice depends only on the fault and the
   * record's position, so a retry sees the same damage. Returns the number of corrupted records.
   */
  rot(seed: string, name: string, probability: number, by: Effect): number {
    let hit = 0;
    const draws = new KeyedRandom(seed, name);
    const corrupt = (file: string, index: number, stored: Stored): Stored => {
      let place = index;
      for (let i = 0; i < file.length; i++) place = (place * 31 + file.charCodeAt(i)) >>> 0;
      if (draws.at(place).next() >= probability) return stored;
      hit++;
      return { value: stored.value, condition: 'corrupt' };
    };
    for (const [name_, file] of this.durable) {
      if (file.record !== undefined) file.record = corrupt(name_, 0, file.record);
      file.entries = file.entries.map((entry, i) => corrupt(name_, i + 1, entry));
    }
    if (hit > 0) {
      this.cached = this.durableWithPending();
      // A damaged log record hides all later records, however old they are.
      this.hide(0, [by]);
    }
    return hit;
  }

  private durableWithPending(): Map<string, File> {
    const files = copyFiles(this.durable);
    for (const write of this.pending.list()) applyWrite(files, write, 'intact');
    return files;
  }

  get isEmpty(): boolean {
    return this.durable.size === 0;
  }

  /** Erases the disk permanently. */
  wipe(): void {
    this.durable = new Map();
    this.cached = new Map();
    this.pending.clear();
    this.flushing = [];
    this.nextGroup = [];
  }

  /** Returns the durable contents as plain data. */
  snapshot(): unknown {
    return [...this.durable].map(([name, file]) => [name, file.record ?? null, file.entries]);
  }
}

class FsyncOp<T = unknown> extends Op<T> {
  private readonly disk: Disk;
  private readonly result: T;
  /** Absent if the call covers the whole disk. */
  readonly selection: Selection | undefined;

  constructor(disk: Disk, result: T, selection?: Selection) {
    super();
    this.selection = selection;
    this.disk = disk;
    this.result = result;
  }

  protected override start(_node: Node): void {
    this.disk.enqueue(this as FsyncOp);
  }

  override wake(): void {
    this.disk.flushed();
  }

  conclude(): void {
    this.succeed(this.result);
  }
}
