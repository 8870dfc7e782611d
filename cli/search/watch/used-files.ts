/** Follows the files that the searches of `search --watch` report as used, and finds those that have changed. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { digestAt, digestOf } from '../../project/file-digests.ts';
import { FolderWatch } from '../../project/folder-watch.ts';

export class UsedFiles {
  readonly #list: string;
  readonly #folders = new FolderWatch();
  /** The digest of each file when the current search began. A file stays, because a search that fails to load reports only some. */
  readonly #digests = new Map<string, string>();
  #began = Date.now();

  /** `list` is the file to which the searches append the paths. */
  constructor(list: string, known: readonly string[]) {
    this.#list = list;
    for (const path of known) this.#digests.set(path, digestOf(path));
    this.beginSearch();
    this.#follow();
  }

  beginSearch(): void {
    this.#began = Date.now();
    writeFileSync(this.#list, '');
  }

  /** Resolves to the paths whose contents have changed since the previous call, once there are any. */
  async changes(): Promise<readonly string[]> {
    for (;;) {
      await this.#folders.next();
      this.#follow();
      const changed: string[] = [];
      for (const [path, before] of this.#digests) {
        const now = digestOf(path);
        if (now !== before) changed.push(path);
        this.#digests.set(path, now);
      }
      if (changed.length > 0) return changed;
    }
  }

  close(): void {
    this.#folders.close();
  }

  #follow(): void {
    const listed = readFileSync(this.#list, 'utf8').split('\n').slice(0, -1);
    for (const path of listed) if (!this.#digests.has(path)) this.#digests.set(path, digestAt(path, this.#began));
    this.#folders.follow(new Set([this.#list, ...this.#digests.keys()].map(dirname)));
  }
}
