/** Encodes attributes as the arrays that Node's library reads. */
import { PAGE } from '../../os/files/content.ts';
import { Type } from '../../os/files/inode.ts';
import { bindingOf } from '../realm/internals.ts';

export const STAT_FIELDS = 18;

const EXT4 = 0xef53;

/** The disk reports 64 GiB, of which half is free unless it is full. */
const BLOCKS = 2 ** 24;

const INODES = 2 ** 22;

export function fileSystemFieldsOf(isFull: boolean): readonly number[] {
  const free = isFull ? 0 : BLOCKS / 2;
  // Newer versions of Node also report the fragment size.
  const { length } = bindingOf<{ readonly statFsValues: Float64Array }>('fs').statFsValues;
  return [EXT4, PAGE, ...(length > 7 ? [PAGE] : []), BLOCKS, free, free, INODES, INODES / 2];
}

export const arrayOf = (fields: readonly number[], isBigInt: unknown): Float64Array | BigInt64Array =>
  isBigInt === true ? BigInt64Array.from(fields, BigInt) : Float64Array.from(fields);

/** Returns the type of a directory entry as libuv numbers it. */
export const direntTypeOf = (type: number): number =>
  [Type.file, Type.directory, Type.link, Type.pipe, Type.socket, Type.device].findIndex((one) => one === type) + 1;
