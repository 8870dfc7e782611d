/** Faults of disks. A write is read back at once; only `fsync` makes it durable, and only a crash tells the difference. */
import type { FaultOf } from '../core/fault.ts';
import type { InstantOnNode, TimedOnNode } from './options.ts';
import { plan } from './plan.ts';

export interface DiskSlowOptions extends TimedOnNode {
  /** Each `fsync` takes this many times as long, also what is left of the one in progress: 0.001 to 1,000,000. */
  readonly factor: number;
}

/** Makes a node's disk slow: flushes take longer. Reads and writes take no time, with the fault or without it. */
export const diskSlow = (fault: DiskSlowOptions): FaultOf<'disk-slow'> => plan('disk-slow', fault);

/**
 * Fills a node's disk: `write` and `append` throw a CallError `disk-full`. What is there can be read, synced, truncated and removed; that
 * frees no space.
 */
export const diskFull = (fault: TimedOnNode): FaultOf<'disk-full'> => plan('disk-full', fault);

/**
 * Makes each `fsync` of a node fail with a CallError `fsync-failed`. The writes that it was for are still read back, but no later `fsync`
 * makes them durable, as on Linux: the next crash loses them unless they are written again.
 */
export const fsyncFail = (fault: TimedOnNode): FaultOf<'fsync-fail'> => plan('fsync-fail', fault);

/**
 * Makes a node's disk lie: `fsync` succeeds, but what it was for is not durable, and no later `fsync` makes it so. Nobody notices before
 * the next crash: plan one too.
 */
export const lostWrites = (fault: TimedOnNode): FaultOf<'lost-writes'> => plan('lost-writes', fault);

/**
 * Tears a write at the node's next crash that finds writes which were not synced: the disk keeps the first of them, one or more, and the
 * last that it keeps is torn. A torn record reads as absent, and a log ends before it. Only a crash while the fault lasts counts, and only
 * one: plan it too.
 */
export const tornWrite = (fault: TimedOnNode): FaultOf<'torn-write'> => plan('torn-write', fault);

export interface BitRotOptions extends InstantOnNode {
  /** How likely each durable record is damaged, 0 to 1. */
  readonly probability: number;
}

/** Damages records on a node's disk at one instant. A damaged record reads as absent from then on, and a log ends before it. */
export const bitRot = (fault: BitRotOptions): FaultOf<'bit-rot'> => plan('bit-rot', fault);
