/** The operations that libuv and Node's native code compose of several system calls. */
import { constants } from 'node:fs';
import { attempt, Errno, fail, type Path } from './errno.ts';
import { Directory, Type } from './inode.ts';
import { bytesOf, childPath } from './names.ts';
import type { SystemCalls } from './system-calls.ts';
import { OPEN_FLAGS } from '../base/linux.ts';

const { COPYFILE_EXCL, COPYFILE_FICLONE_FORCE } = constants;
const { O_CREAT, O_EXCL, O_RDONLY, O_WRONLY } = OPEN_FLAGS;

const asPath = (bytes: string): Path => Buffer.from(bytes, 'latin1');

/** Creates a directory and those above it. Returns the first one that it created, if any. */
export function makeDirectories(calls: SystemCalls, path: Path, mode: number): string | undefined {
  const bytes = bytesOf(path);
  const failure = attempt(() => calls.mkdir(path, mode));
  if (!(failure instanceof Errno)) return bytes;
  if (failure.code === 'EEXIST') return calls.find(path) instanceof Directory ? undefined : fail('EEXIST');
  const parent = bytes.replace(/\/*[^/]+\/*$/, '');
  if (failure.code !== 'ENOENT' || parent === '') throw failure;
  const first = makeDirectories(calls, asPath(parent), mode);
  const second = attempt(() => calls.mkdir(path, mode));
  // A path that ends in `..` exists as soon as its parent does.
  if (second instanceof Errno && second.code !== 'EEXIST') throw second;
  return first ?? bytes;
}

const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';

/** Tries random names until `create` finds one that is free. Returns that name and the result. */
export function makeTemporary<T>(prefix: Path, random: () => number, create: (path: Path) => T): [string, T] {
  for (;;) {
    const suffix = Array.from({ length: 6 }, () => LETTERS[Math.floor(random() * LETTERS.length)]).join('');
    const path = bytesOf(prefix) + suffix;
    const result = attempt(() => create(asPath(path)));
    if (!(result instanceof Errno)) return [path, result];
    if (result.code !== 'EEXIST') throw result;
  }
}

/** A copy that fails is removed. */
export function copyFile(calls: SystemCalls, from: Path, to: Path, flags: number): void {
  const { descriptors } = calls;
  calls.withFile(from, O_RDONLY, 0, (source) => {
    const { node } = descriptors.get(source);
    calls.withFile(to, O_WRONLY | O_CREAT | ((flags & COPYFILE_EXCL) === 0 ? 0 : O_EXCL), node.mode, (target) => {
      const copy = descriptors.get(target).node;
      if (copy === node) return;
      const failure = attempt(() => {
        if (copy.content.size > 0) descriptors.truncate(target, 0);
        if (copy.type === Type.file) calls.chmod(copy, node.mode);
        if ((flags & COPYFILE_FICLONE_FORCE) !== 0) fail('ENOTSUP');
        if (node.type !== Type.device) descriptors.writeAll(target, descriptors.readAll(source));
      });
      if (!(failure instanceof Errno)) return;
      attempt(() => calls.unlink(to));
      throw failure;
    });
  });
}

/** Removes a file or a whole tree. A missing one is no error. */
export function removeTree(calls: SystemCalls, path: Path, isRecursive: boolean): void {
  const node = attempt(() => calls.find(path, false));
  if (node instanceof Errno) return node.code === 'ENOENT' || node.code === 'ENOTDIR' ? undefined : fail(node.code);
  if (!(node instanceof Directory)) return calls.unlink(path);
  if (!isRecursive) fail('EISDIR');
  for (const [name] of calls.opendir(path).sorted()) removeTree(calls, asPath(childPath(bytesOf(path), name)), true);
  calls.rmdir(path);
}
