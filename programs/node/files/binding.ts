/** Replaces `internalBinding('fs')`. It includes the functions and argument checks of every supported Node. */
import type { Thread } from '../runtime/thread.ts';
import { OPEN_FLAGS } from '../../os/base/linux.ts';
import { copyBinding } from './copy-binding.ts';
import { attempt, Errno, fail, likeNative, type Path } from '../../os/files/errno.ts';
import { fileHandleClass } from './file-handle.ts';
import { Directory, type Inode } from '../../os/files/inode.ts';
import { bytesOf, encode, textOf } from '../../os/files/names.ts';
import { copyFile, makeDirectories, makeTemporary, removeTree } from '../../os/files/operations.ts';
import { checkAccess } from '../../os/files/paths.ts';
import { copyingPaths, FSReqCallback, Requests, USE_PROMISES, type Request } from './requests.ts';
import { statFieldsOf } from '../../os/files/stats.ts';
import type { SystemCalls } from '../../os/files/system-calls.ts';
import type { Syncable } from '../../os/files/volume.ts';
import { listTree } from './list-tree.ts';
import { statWatcherClass } from './watchers.ts';
import { wholeFileJobs } from './whole-files.ts';
import { arrayOf, direntTypeOf, fileSystemFieldsOf, STAT_FIELDS } from './stats.ts';

interface Parts {
  readonly thread: Thread;
  readonly calls: SystemCalls;
  readonly requests: Requests;
  /** Throws unless the value is a valid descriptor number. */
  readonly checkFd: (fd: unknown) => void;
}

export function fsBinding(thread: Thread, calls: SystemCalls): object {
  const requests = new Requests(thread, calls);
  const validate = thread.library('internal/validators')['validateInt32'] as (...given: unknown[]) => void;
  const parts: Parts = { thread, calls, requests, checkFd: (fd) => validate(fd, 'fd', 0) };
  return likeNative({
    ...copyingPaths({ ...opening(parts), ...status(parts), ...attributes(parts), ...entries(parts) }),
    ...transfers(parts),
    ...copyBinding(thread),
    ...wholeFileJobs(thread),
    FSReqCallback,
    StatWatcher: statWatcherClass(thread, calls),
    kFsStatsFieldsNumber: STAT_FIELDS,
    kUsePromises: USE_PROMISES,
  });
}

function opening({ thread, calls, requests, checkFd }: Parts): object {
  const { descriptors, volume } = calls;
  const FileHandle = fileHandleClass(thread, descriptors, requests);
  /** Runs `use` on a descriptor, or on a file that is open only meanwhile. */
  const using = <T>(file: Path | number, flags: number, mode: number, syscall: string, use: (fd: number) => T): T => {
    if (typeof file === 'number') return requests.now([syscall], () => use(file));
    return requests.now(['open', file], () =>
      calls.withFile(file, flags, mode, (fd) => requests.now([syscall], () => use(fd))),
    );
  };
  const sync = (syscall: string) => (fd: number, request: Request) => {
    checkFd(fd);
    const toSync = (): Syncable => descriptors.syncable(fd);
    return requests.run(request, [syscall], () => requests.reports.changed(syscall, fd), { toSync });
  };
  return {
    FileHandle,
    open: (path: Path, flags: number, mode: number, request: Request) =>
      requests.run(request, ['open', path], () => requests.reports.opened(calls.open(path, flags, mode), path, flags)),
    openFileHandle: (path: Path, flags: number, mode: number, request: Request) =>
      requests.run(
        request,
        ['open', path],
        () => new FileHandle(requests.reports.opened(calls.open(path, flags, mode), path, flags)),
      ),
    close(fd: number, request: Request) {
      checkFd(fd);
      return requests.run(request, ['close'], () => descriptors.close(fd));
    },
    fsync: sync('fsync'),
    fdatasync: sync('fdatasync'),
    readFileUtf8: (file: Path | number, flags: number) =>
      using(file, flags, 0o666, 'read', (fd) => {
        requests.reports.read(file);
        return descriptors.readAll(fd).toString();
      }),
    writeFileUtf8: (file: Path | number, text: string, flags: number, mode: number) =>
      using(file, flags, mode, 'write', (fd) => {
        if (text === '') return;
        descriptors.writeAll(fd, Buffer.from(text));
        requests.reports.changed('write', file);
        if (descriptors.get(fd).syncs) volume.syncNow(descriptors.syncable(fd));
      }),
  };
}

const viewOf = (view: ArrayBufferView): Uint8Array => new Uint8Array(view.buffer, view.byteOffset, view.byteLength);

/** Anything but an integer means the descriptor's own position. */
const positionOf = (given: unknown): number =>
  typeof given === 'bigint' || Number.isSafeInteger(given) ? Number(given) : -1;

function transfers({ calls: { descriptors }, requests, checkFd }: Parts): object {
  const write = (fd: number, parts: readonly Uint8Array[], position: unknown, request: Request): unknown => {
    checkFd(fd);
    const work = (): number => {
      const bytes = parts.length === 1 ? (parts[0] as Uint8Array) : Buffer.concat(parts);
      const size = descriptors.write(fd, bytes, typeof position === 'number' ? positionOf(position) : -1);
      requests.reports.changed('write', fd);
      return size;
    };
    return requests.run(request, ['write'], work, {
      toSync: () => (descriptors.get(fd).syncs ? descriptors.syncable(fd) : undefined),
      bytes: parts.reduce((sum, part) => sum + part.length, 0),
    });
  };
  return {
    read(fd: number, view: ArrayBufferView, offset: number, length: number, position: unknown, request: Request) {
      checkFd(fd);
      const target = viewOf(view).subarray(offset, offset + length);
      return requests.run(request, ['read'], () => descriptors.read(fd, target, positionOf(position)), {
        bytes: length,
      });
    },
    readBuffers(fd: number, views: readonly ArrayBufferView[], position: unknown, request: Request) {
      checkFd(fd);
      const at = positionOf(position);
      const targets = views.map(viewOf);
      return requests.run(request, ['read'], () => {
        if (targets.length === 0) fail('EINVAL');
        return targets.reduce((done, target) => done + descriptors.read(fd, target, at < 0 ? at : at + done), 0);
      });
    },
    writeBuffer(fd: number, view: ArrayBufferView, offset: number | null, length: unknown, at: unknown, to: Request) {
      const rest = viewOf(view).subarray(offset ?? 0);
      return write(fd, [typeof length === 'number' ? rest.subarray(0, length) : rest], at, to);
    },
    writeBuffers: (fd: number, views: readonly ArrayBufferView[], position: unknown, request: Request) =>
      write(fd, views.map(viewOf), position, request),
    writeString(fd: number, text: string, position: unknown, encoding: unknown, request: Request) {
      const isKnown = typeof encoding === 'string' && Buffer.isEncoding(encoding);
      return write(fd, [Buffer.from(text, isKnown ? encoding : 'utf8')], position, request);
    },
    ftruncate(fd: number, size: number, request: Request) {
      checkFd(fd);
      return requests.run(request, ['ftruncate'], () => descriptors.truncate(fd, size));
    },
  };
}

/** Checks the mode of `access` or `copyFile`. */
function modeOf(given: unknown): number {
  if (given === undefined || given === null) return 0;
  if (typeof given !== 'number')
    throw Object.assign(new TypeError('mode must be int32 or null/undefined'), { code: 'ERR_INVALID_ARG_TYPE' });
  if (Number.isFinite(given) && Math.trunc(given) >= 0 && given < 8) return Math.trunc(given);
  const message = Number.isFinite(given) ? 'mode is out of range: >= 0 && <= 7' : 'mode is out of range';
  throw Object.assign(new RangeError(message), { code: 'ERR_OUT_OF_RANGE' });
}

function status({ calls, requests, checkFd }: Parts): object {
  // `realpath` reads the result of the last call from here.
  const statValues = new Float64Array(2 * STAT_FIELDS);
  const statsOf = (node: Inode, isBigInt: unknown): unknown => {
    const fields = statFieldsOf(node);
    statValues.set(fields);
    return arrayOf(fields, isBigInt);
  };
  const stat = (syscall: string) => (path: Path, isBigInt: unknown, request: Request, mustExist?: boolean) =>
    requests.run(request, [syscall, path], () => {
      const node = attempt(() => calls.find(path, syscall === 'stat'));
      if (!(node instanceof Errno)) return statsOf(node, isBigInt);
      const isMissing = node.code === 'ENOENT' || (node.code === 'ENOTDIR' && syscall === 'stat');
      return isMissing && mustExist === false ? undefined : fail(node.code);
    });
  return {
    statValues,
    stat: stat('stat'),
    lstat: stat('lstat'),
    fstat(fd: number, isBigInt: unknown, request: Request) {
      checkFd(fd);
      return requests.run(request, ['fstat'], () => statsOf(calls.descriptors.get(fd).node, isBigInt));
    },
    statfs: (path: Path, isBigInt: unknown, request: Request) =>
      requests.run(request, ['statfs', path], () => {
        calls.find(path);
        return arrayOf(fileSystemFieldsOf(calls.volume.isFull()), isBigInt);
      }),
    access(path: Path, given: unknown, request: Request) {
      const mode = modeOf(given);
      return requests.run(request, ['access', path], () => checkAccess(calls.find(path), mode));
    },
    existsSync: (path: Path) => calls.exists(path),
    /** Returns 1 for a directory, 0 for anything else, or an error number. Some versions pass a receiver first. */
    internalModuleStat(...given: readonly Path[]) {
      const node = attempt(() => calls.find(given.at(-1) as Path));
      return node instanceof Errno ? node.errno : Number(node instanceof Directory);
    },
    readlink: (path: Path, encoding: unknown, request: Request) =>
      requests.run(request, ['readlink', path], () => encode(calls.readlink(path), encoding)),
    realpath: (path: Path, encoding: unknown, request: Request) =>
      requests.run(request, ['realpath', path], () => encode(calls.realpath(path), encoding)),
    readdirRecursive: (path: Path, encoding: unknown, withTypes: boolean, request: Request) =>
      requests.run(request, ['scandir', path], () => listTree(calls, path, encoding, withTypes)),
    readdir: (path: Path, encoding: unknown, withTypes: boolean, request: Request) =>
      requests.run(request, ['scandir', path], () => {
        const listed = calls.opendir(path).sorted();
        const names = listed.map(([name]) => encode(name, encoding));
        return withTypes ? [names, listed.map(([, type]) => direntTypeOf(type))] : names;
      }),
  };
}

/** Each of these calls has a variant for a descriptor (`f`) and for a symbolic link itself (`l`). */
function attributes({ calls, requests, checkFd }: Parts): object {
  const variants = (name: string, syscall: string, count: number, change: (node: Inode, ...values: number[]) => void) =>
    ['', 'f', 'l'].map((prefix) => {
      const call = (file: Path | number, ...rest: unknown[]): unknown => {
        if (prefix === 'f') checkFd(file);
        return requests.run(
          rest[count] as Request,
          [prefix + syscall, typeof file === 'number' ? undefined : file],
          () => {
            const node = typeof file === 'number' ? calls.descriptors.get(file).node : calls.find(file, prefix === '');
            change(node, ...(rest.slice(0, count) as number[]));
          },
        );
      };
      return [prefix + name, call] as const;
    });
  return Object.fromEntries([
    ...variants('chmod', 'chmod', 1, (node, mode) => calls.chmod(node, mode)),
    ...variants('chown', 'chown', 2, (node, uid, gid) => calls.chown(node, uid, gid)),
    ...variants('utimes', 'utime', 2, (node, atime, mtime) => calls.utimes(node, atime, mtime)),
  ]);
}

const NEW_FILE = OPEN_FLAGS.O_RDWR | OPEN_FLAGS.O_CREAT | OPEN_FLAGS.O_EXCL;

function entries({ thread, calls, requests }: Parts): object {
  const random = (): number => thread.random();
  const handleClass = (): new (fd: number) => object => Reflect.get(thread.binding('fs'), 'FileHandle');
  const change = (
    request: Request,
    call: readonly [string, Path] | readonly [string, Path, Path],
    work: () => void,
  ): unknown =>
    requests.run(request, call, () => {
      work();
      requests.reports.changed(...(call as readonly [string, Path]));
    });
  return {
    mkdir: (path: Path, mode: number, isRecursive: boolean, request: Request) =>
      requests.run(request, ['mkdir', path], () => {
        if (!isRecursive) {
          calls.mkdir(path, mode);
          return requests.reports.changed('mkdir', path);
        }
        const first = makeDirectories(calls, path, mode);
        return first === undefined ? undefined : textOf(first);
      }),
    mkdtemp: (prefix: Path, encoding: unknown, request: Request) =>
      requests.run(request, ['mkdtemp', `${textOf(bytesOf(prefix))}XXXXXX`], () => {
        const [name] = makeTemporary(prefix, random, (path) => calls.mkdir(path, 0o700));
        return encode(name, encoding);
      }),
    mkstemp: (prefix: Path, encoding: unknown, request: Request) =>
      requests.run(request, ['mkstemp', `${textOf(bytesOf(prefix))}XXXXXX`], () => {
        const open = (path: Path): number => requests.reports.opened(calls.open(path, NEW_FILE, 0o600), path, NEW_FILE);
        const [name, fd] = makeTemporary(prefix, random, open);
        return [encode(name, encoding), request === USE_PROMISES ? new (handleClass())(fd) : fd];
      }),
    rmdir: (path: Path, request: Request) => change(request, ['rmdir', path], () => calls.rmdir(path)),
    unlink: (path: Path, request: Request) => change(request, ['unlink', path], () => calls.unlink(path)),
    rmSync: (path: Path, _retries: number, isRecursive: boolean) =>
      requests.now(['rm', path], () => removeTree(calls, path, isRecursive)),
    rename: (from: Path, to: Path, request: Request) =>
      change(request, ['rename', from, to], () => calls.rename(from, to)),
    link: (from: Path, to: Path, request: Request) => change(request, ['link', from, to], () => calls.link(from, to)),
    symlink: (target: Path, path: Path, _type: unknown, request: Request) =>
      change(request, ['symlink', target, path], () => calls.symlink(target, path)),
    copyFile(from: Path, to: Path, given: unknown, request: Request) {
      const flags = modeOf(given);
      return change(request, ['copyfile', from, to], () => copyFile(calls, from, to, flags));
    },
  };
}
