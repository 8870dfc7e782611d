/** The schemas of disk faults. */
import * as v from 'valibot';
import { factor, named, node, probability, timed } from './fields.ts';

const diskSlow = v.strictObject({ kind: v.literal('disk-slow'), ...timed, node, factor });

const diskFull = v.strictObject({ kind: v.literal('disk-full'), ...timed, node });

const fsyncFail = v.strictObject({ kind: v.literal('fsync-fail'), ...timed, node });

const lostWrites = v.strictObject({ kind: v.literal('lost-writes'), ...timed, node });

const tornWrite = v.strictObject({ kind: v.literal('torn-write'), ...timed, node });

const bitRot = v.strictObject({ kind: v.literal('bit-rot'), ...named, node, probability });

export const diskFaults = [diskSlow, diskFull, fsyncFail, lostWrites, tornWrite, bitRot] as const;
