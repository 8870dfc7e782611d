/** Keeps the sizes of the files that a program has changed, for its visible state. */
import { pathOf, Type, type Inode } from './inode.ts';
import { textOf } from './names.ts';

export class Sizes {
  hasChanged = false;
  private readonly nameOf: (path: string) => string;
  private readonly byPath = new Map<string, number>();
  private readonly paths = new Map<Inode, readonly string[]>();
  private readonly stale = new Set<Inode>();

  /** `nameOf` converts an absolute path to the one that is shown. */
  constructor(nameOf: (path: string) => string) {
    this.nameOf = nameOf;
  }

  touch(node: Inode): void {
    if (node.type !== Type.file || node.store !== undefined) return;
    this.stale.add(node);
    this.hasChanged = true;
  }

  touchAll(): void {
    for (const node of this.paths.keys()) this.touch(node);
  }

  current(): Readonly<Record<string, number>> {
    const { byPath, paths, stale, nameOf } = this;
    for (const node of stale) for (const path of paths.get(node) ?? []) byPath.delete(path);
    for (const node of stale) {
      const now = node.links.map((entry) => textOf(nameOf(pathOf(entry))));
      for (const path of now) byPath.set(path, node.content.size);
      if (now.length === 0) paths.delete(node);
      else paths.set(node, now);
    }
    stale.clear();
    return Object.fromEntries(byPath);
  }
}
