/** The calls that take a path, which is relative to an open directory. They can throw an `Errno`. */
import { statFieldsOf } from '../../os/files/stats.ts';
import type { Call } from '../descriptor.ts';
import { Right } from './descriptor-calls.ts';
import type { FileSystem } from './file-system.ts';
import { storeStat } from './open-file.ts';
import { OPEN_FLAGS } from '../../os/base/linux.ts';

const { O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_RDONLY, O_RDWR, O_TRUNC, O_WRONLY } = OPEN_FLAGS;
/** The flags of `open` for each bit of `oflags`. */
const FLAGS_BY_BIT = [O_CREAT, O_DIRECTORY, O_EXCL, O_TRUNC];
const FOLLOWS_LINK = 1;

const follows = (lookup: number): boolean => (lookup & FOLLOWS_LINK) !== 0;

/** The rights that a program asks for stand for the access mode. */
function openFlagsOf(lookup: number, how: number, rights: bigint): number {
  const wanted = Number(BigInt.asUintN(30, rights));
  const flags = FLAGS_BY_BIT.reduce((all, flag, bit) => ((how >> bit) & 1 ? all | flag : all), 0);
  const writes = (wanted & Right.write) !== 0 && (flags & O_DIRECTORY) === 0;
  const access = !writes ? O_RDONLY : (wanted & Right.read) === 0 ? O_WRONLY : O_RDWR;
  return flags | access | (follows(lookup) ? 0 : O_NOFOLLOW);
}

/** An open directory, and the address and length of a name. */
type Name = [fd: number, at: number, length: number];
/** The same, with flags that say whether to follow a symbolic link. */
type Lookup = [fd: number, lookup: number, at: number, length: number];

export function pathCalls(fs: FileSystem): Readonly<Record<string, Call>> {
  const { memory, descriptors } = fs.context;
  return {
    path_open(...args: [...Lookup, how: number, rights: bigint, inherited: bigint, flags: number, result: number]) {
      const [fd, lookup, at, length, how, rights, , flags, result] = args;
      memory.check(result, 4);
      const file = fs.open(fs.path(fd, at, length), openFlagsOf(lookup, how, rights), flags & 0xffff);
      return memory.setU32(result, descriptors.add(file));
    },
    path_filestat_get(...[fd, lookup, at, length, result]: [...Lookup, result: number]) {
      const node = fs.calls.find(fs.path(fd, at, length), follows(lookup));
      return storeStat(memory, result, node, statFieldsOf(node));
    },
    path_filestat_set_times: (...[fd, lookup, at, length, ...times]: [...Lookup, bigint, bigint, number]) =>
      fs.setTimes(fs.calls.find(fs.path(fd, at, length), follows(lookup)), ...times),
    path_create_directory: (...name: Name) => (fs.calls.mkdir(fs.path(...name), 0o777), 0),
    path_remove_directory: (...name: Name) => (fs.calls.rmdir(fs.path(...name)), 0),
    path_unlink_file: (...name: Name) => (fs.calls.unlink(fs.path(...name)), 0),
    path_rename(...[fd, at, length, ...to]: [...Name, ...Name]) {
      fs.calls.rename(fs.path(fd, at, length), fs.path(...to));
      return 0;
    },
    path_link(...[fd, lookup, at, length, ...to]: [...Lookup, ...Name]) {
      const from = fs.path(fd, at, length);
      fs.calls.link(follows(lookup) ? Buffer.from(fs.calls.realpath(from), 'latin1') : from, fs.path(...to));
      return 0;
    },
    path_symlink(at: number, length: number, ...name: Name) {
      fs.calls.symlink(memory.range(at, length), fs.path(...name));
      return 0;
    },
    path_readlink(...[fd, at, length, target, capacity, result]: [...Name, number, number, number]) {
      const link = fs.calls.readlink(fs.path(fd, at, length));
      return memory.setU32(result, memory.range(target, capacity).write(link, 'latin1'));
    },
  };
}
