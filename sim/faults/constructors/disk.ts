/**
 * Disk faults. A write is readable immediately, but only `fsync` makes it durable, and only a crash reveals the
 * difference.
 */
import type { FaultOf } from '../core/fault.ts';
import type { InstantOnNode, TimedOnNode } from './options.ts';
import { plan } from './plan.ts';

export interface DiskSlowOptions extends TimedOnNode {
  /** The factor by which each `fsync` takes longer, including the rest of one in progress: 0.001 to 1,000,000. */
  readonly factor: number;
}

/**
 * Slows down a node's disk, so that each `fsync` takes longer. Reads and writes take no time, with or without this
 * fault.
 */
export const diskSlow = (fault: DiskSlowOptions): FaultOf<'disk-slow'> => plan('disk-slow', fault);

/**
 * Fills a node's disk, so that `write` and `append` throw a CallError with code `disk-full`. Existing data can still be
 * read, synced, truncated and removed, but that frees no space.
 */
export const diskFull = (fault: TimedOnNode): FaultOf<'disk-full'> => plan('disk-full', fault);

/**
 * Makes every `fsync` on a node fail with a CallError with code `fsync-failed`. As on Linux, the affected writes stay
 * readable but no later `fsync` makes them durable: the next crash loses them unless they are written again.
 */
export const fsyncFail = (fault: TimedOnNode): FaultOf<'fsync-fail'> => plan('fsync-fail', fault);

/**
 * Makes a node's disk silently lose writes: `fsync` succeeds, but the data is not durable and no later `fsync` makes it
 * so. The loss shows only after a crash, so schedule one too.
 */
export const lostWrites = (fault: TimedOnNode): FaultOf<'lost-writes'> => plan('lost-writes', fault);

/**
 * Tears a write when the node next crashes with unsynced writes. The disk keeps the first one or more of them, and the
 * last one kept is torn. A torn record reads as absent, and a log ends before it. The fault applies to one crash while
 * it is active, so schedule a crash too.
 */
export const tornWrite = (fault: TimedOnNode): FaultOf<'torn-write'> => plan('torn-write', fault);

export interface BitRotOptions extends InstantOnNode {
  /** The probability that each durable record is corrupted, from 0 to 1. */
  readonly probability: number;
}

/**
 * Corrupts records on a node's disk at one instant (silent data corruption). A corrupted record reads as absent from
 * then on, and a log ends before it.
 */
export const bitRot = (fault: BitRotOptions): FaultOf<'bit-rot'> => plan('bit-rot', fault);
