/** A view of files by their paths on a machine. */
import { resolve } from 'node:path/posix';
import { hostPaths } from '../../os/base/host-paths.ts';
import type { Mounts } from '../../os/base/mounts.ts';
import { cached, FileView, hostFiles, packageFoldersFrom, type Reader } from './file-view.ts';

const hostReader = (mounts: Mounts): Reader => ({
  kind(path) {
    const kind = hostFiles.kind(mounts.toHost(path));
    return kind !== undefined && mounts.hasExactCase(path) ? kind : undefined;
  },
  real(path) {
    const real = hostFiles.real(mounts.toHost(path));
    return real === path ? mounts.redirect(path) : mounts.realPathOf(path, real);
  },
  read: (file) => hostFiles.read(mounts.toHost(file)),
});

export class MachineView extends FileView {
  readonly mounts: Mounts;
  private readonly packageFolders = new Map<string, readonly string[]>();

  /** By default, it shows the host's files. */
  constructor(mounts: Mounts, reader: Reader = hostReader(mounts)) {
    super(reader);
    this.mounts = mounts;
  }

  /** Returns the `node_modules` folders that are searched from a folder, including those that only the host has above it. */
  packageFoldersFrom(folder: string): readonly string[] {
    return cached(this.packageFolders, folder, () => {
      const { mounts } = this;
      const own = packageFoldersFrom(folder);
      const origin = this.origin(folder);
      if (origin === undefined) return own;
      const ofHost = packageFoldersFrom(origin)
        .filter((one) => hostFiles.kind(one) === 'folder' || own.some((at) => mounts.toHost(at) === one))
        .map((one) => mounts.toMachine(one));
      return ofHost.every((one) => own.includes(one)) ? own : [...new Set([...ofHost, ...own])];
    });
  }

  /** Resolves a path. One that leaves a mount by `..` leads where it does on the host. */
  resolve(folder: string, path: string): string {
    const origin = /^(?:\.\/)?\.\./.test(path) ? this.origin(folder) : undefined;
    const target = origin && hostPaths.path.resolve(origin, path);
    return target && hostFiles.kind(hostPaths.path.dirname(target))
      ? this.mounts.toMachine(target)
      : resolve(folder, path);
  }

  /** Returns the host's folder that a folder comes from. */
  private origin(folder: string): string | undefined {
    const path = this.mounts.toHost(folder);
    return hostFiles.kind(path) !== undefined && this.mounts.toMachine(path) === folder ? path : undefined;
  }
}
