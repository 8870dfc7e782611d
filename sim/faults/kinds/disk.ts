/** The data types of disk faults. The constructor with the same name as each kind documents its behaviour. */
import type { Lasting, Momentary, OnNode } from './timing.ts';

/** The data of a `diskSlow` fault. */
export type DiskSlowFault = Lasting &
  OnNode & {
    readonly kind: 'disk-slow';
    /** The factor by which each `fsync` takes longer. */
    readonly factor: number;
  };

/** The data of a `diskFull` fault. */
export type DiskFullFault = Lasting & OnNode & { readonly kind: 'disk-full' };

/** The data of an `fsyncFail` fault. */
export type FsyncFailFault = Lasting & OnNode & { readonly kind: 'fsync-fail' };

/** The data of a `lostWrites` fault. */
export type LostWritesFault = Lasting & OnNode & { readonly kind: 'lost-writes' };

/** The data of a `tornWrite` fault. */
export type TornWriteFault = Lasting & OnNode & { readonly kind: 'torn-write' };

/** The data of a `bitRot` fault. */
export type BitRotFault = Momentary &
  OnNode & {
    readonly kind: 'bit-rot';
    /** The probability that each durable record is corrupted. */
    readonly probability: number;
  };

export type DiskFault = DiskSlowFault | DiskFullFault | FsyncFailFault | LostWritesFault | TornWriteFault | BitRotFault;
