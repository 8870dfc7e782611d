/**
 * The initial contents of a machine's disk: the program's folder and its packages. A file is copied from the host on
 * first access, and the program's changes never reach the host.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import type { Volume } from './volume.ts';

export class Image {
  private readonly volume: Volume;
  private readonly root: string;
  private readonly removed = new Set<string>();
  /** True while a file is being copied from the host. Such a write is not recorded as a change. */
  isLending = false;

  constructor(volume: Volume, root: string) {
    this.volume = volume;
    this.root = root;
    const { _core: core } = volume;
    // Every call that takes a path goes through this method.
    const stepsOf = core.filenameToSteps.bind(core);
    core.filenameToSteps = (name) => {
      const steps = stepsOf(name);
      if (!this.isLending) this.lend(`/${steps.join('/')}`);
      return steps;
    };
  }

  /** Records that the program removed a file, so that it is not copied from the host again. */
  remove(path: string): void {
    this.removed.add(path);
  }

  private has(path: string): boolean {
    if (!path.startsWith(this.root + sep) && path !== this.root && !path.includes('/node_modules/')) return false;
    for (let at = path; at !== dirname(at); at = dirname(at)) if (this.removed.has(at)) return false;
    return existsSync(path);
  }

  private lend(path: string): void {
    this.isLending = true;
    try {
      if (this.has(path)) this.copy(path);
      // The parent folder must exist before a file can be created in it.
      else if (this.has(dirname(path))) this.volume.mkdirSync(dirname(path), { recursive: true });
    } finally {
      this.isLending = false;
    }
  }

  private copy(path: string): void {
    const isFolder = statSync(path).isDirectory();
    if (!isFolder) return this.copyFile(path);
    this.volume.mkdirSync(path, { recursive: true });
    for (const entry of readdirSync(path, { withFileTypes: true })) {
      const child = join(path, entry.name);
      if (this.removed.has(child) || this.volume.existsSync(child)) continue;
      if (entry.isDirectory()) this.volume.mkdirSync(child);
      else if (entry.isFile()) this.copyFile(child);
    }
  }

  private copyFile(path: string): void {
    if (this.volume.existsSync(path)) return;
    this.volume.mkdirSync(dirname(path), { recursive: true });
    this.volume.writeFileSync(path, readFileSync(path));
  }
}
