/** The parts of `fs.cpSync` and `fs.cp` that are native code in newer releases of Node. They use the thread's own `fs`. */
import type * as fs from 'node:fs';
import type * as path from 'node:path';
import type { Thread } from '../runtime/thread.ts';
import type { Path } from '../../os/files/errno.ts';
import { isWithin } from '../../os/files/names.ts';

interface Modules {
  readonly fs: typeof fs;
  readonly path: typeof path;
}

type TreeOptions = readonly [
  force: boolean,
  dereference: boolean,
  errorOnExist: boolean,
  verbatimSymlinks: boolean,
  preserveTimestamps: boolean,
];

function reject(code: string, message: string): never {
  throw Object.assign(new Error(message), { code: `ERR_FS_${code}` });
}

export function copyBinding(thread: Thread): object {
  const modules = (): Modules => ({ fs: thread.library('fs'), path: thread.library('path') }) as unknown as Modules;
  return {
    cpSyncCheckPaths: (from: Path, to: Path, dereference: boolean, recursive: boolean) =>
      checkPaths(modules(), String(from), String(to), dereference, recursive),
    cpSyncOverrideFile(from: Path, to: Path, mode: number, preserveTimestamps: boolean) {
      modules().fs.unlinkSync(String(to));
      copyFile(modules(), String(from), String(to), mode, preserveTimestamps);
    },
    cpSyncCopyDir: (from: Path, to: Path, ...options: TreeOptions) =>
      copyTree(modules(), String(from), String(to), options),
    /** With a filter, Node's library copies the tree itself, entry by entry. */
    CpDirJob: class {
      declare ondone: (error: unknown) => void;
      readonly run: () => void;

      constructor(from: string, to: string, ...given: [...TreeOptions, mode: number]) {
        const [force, dereference, errorOnExist, verbatimSymlinks, preserveTimestamps, mode] = given;
        const options = { force, dereference, errorOnExist, verbatimSymlinks, preserveTimestamps, mode };
        const copy = thread.library('internal/fs/cp/cp')['cpFn'] as typeof fs.promises.cp;
        this.run = () =>
          void copy(from, to, { ...options, recursive: true, filter: () => true }).then(
            () => this.ondone(null),
            this.ondone,
          );
      }
    },
  };
}

function checkPaths({ fs, path }: Modules, from: string, to: string, dereference: boolean, recursive: boolean): void {
  const stat = dereference ? fs.statSync : fs.lstatSync;
  const source = stat(from) as fs.Stats;
  const target = stat(to, { throwIfNoEntry: false });
  if (target?.ino === source.ino) reject('CP_EINVAL', `src and dest cannot be the same ${to}`);
  if (target?.isDirectory() === false && source.isDirectory())
    reject('CP_DIR_TO_NON_DIR', `Cannot overwrite non-directory ${to} with directory ${from}`);
  if (target?.isDirectory() === true && !source.isDirectory())
    reject('CP_NON_DIR_TO_DIR', `Cannot overwrite directory ${to} with non-directory ${from}`);
  if (source.isDirectory()) {
    for (let above = path.resolve(to); above !== '/'; above = path.dirname(above))
      if (fs.existsSync(above) && fs.statSync(above).ino === source.ino)
        reject('CP_EINVAL', `Cannot copy ${from}/ to a subdirectory of self ${to}`);
    if (!recursive) reject('EISDIR', `Recursive option not enabled, cannot copy a directory: ${from}/`);
  }
  if (source.isSocket()) reject('CP_SOCKET', `Cannot copy a socket file: ${to}`);
  fs.mkdirSync(path.dirname(to), { recursive: true });
}

function copyFile({ fs }: Modules, from: string, to: string, mode: number, preserveTimestamps: boolean): void {
  fs.copyFileSync(from, to, mode);
  if (!preserveTimestamps) return;
  const { atime, mtime } = fs.statSync(from);
  fs.utimesSync(to, atime, mtime);
}

function copyTree(modules: Modules, from: string, to: string, options: TreeOptions): void {
  const { fs, path } = modules;
  const [force, dereference, errorOnExist, verbatimSymlinks, preserveTimestamps] = options;
  fs.mkdirSync(to, { recursive: true });
  for (const name of fs.readdirSync(from)) {
    const source = path.join(from, name);
    const target = path.join(to, name);
    const stats = dereference ? fs.statSync(source) : fs.lstatSync(source);
    if (stats.isSymbolicLink()) copyLink(modules, source, target, verbatimSymlinks);
    else if (stats.isDirectory()) copyTree(modules, source, target, options);
    else if (!stats.isFile()) continue;
    else if (force || !fs.existsSync(target)) copyFile(modules, source, target, 0, preserveTimestamps);
    else if (errorOnExist) reject('CP_EEXIST', `Target already exists: cp returned EEXIST (${target} already exists)`);
  }
}

function copyLink({ fs, path }: Modules, from: string, to: string, isVerbatim: boolean): void {
  const resolved = (link: string): string => path.resolve(path.dirname(link), fs.readlinkSync(link));
  const isDirectory = (one: string): boolean => fs.statSync(one, { throwIfNoEntry: false })?.isDirectory() === true;
  if (fs.lstatSync(to, { throwIfNoEntry: false })?.isSymbolicLink()) {
    const wanted = resolved(from);
    const present = resolved(to);
    if (!isVerbatim && isDirectory(wanted) && isWithin(present, wanted))
      reject('CP_EINVAL', `Cannot copy ${wanted} to a subdirectory of self ${present}`);
    if (!isVerbatim && isDirectory(to) && isWithin(wanted, present))
      reject('CP_SYMLINK_TO_SUBDIRECTORY', `cannot overwrite ${present} with ${wanted}`);
    fs.unlinkSync(to);
  }
  fs.symlinkSync(isVerbatim ? fs.readlinkSync(from) : resolved(from), to);
}
