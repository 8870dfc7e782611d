/**
 * Watches folders for changes. It does not report what changed, because platforms differ in the events that they send.
 */
import { watch, type FSWatcher } from 'node:fs';

/** The debounce interval. An editor saves a file in several steps, and a checkout writes many files. */
const SETTLING_MS = 100;

export class FolderWatch {
  readonly #watchers = new Map<string, FSWatcher>();
  /** Keeps the process alive even if no folder is watched. */
  readonly #awake = setInterval(() => undefined, 2 ** 30);
  #changed = false;
  #timer: NodeJS.Timeout | undefined;
  #notify: () => void = () => undefined;

  /**
   * Watches exactly these folders, not recursively. Watching files would fail, because editors save by replacing the
   * file.
   */
  follow(folders: ReadonlySet<string>): void {
    for (const folder of this.#watchers.keys()) if (!folders.has(folder)) this.#leave(folder);
    for (const folder of folders) {
      if (this.#watchers.has(folder)) continue;
      try {
        const watcher = watch(folder, () => this.#notice());
        watcher.on('error', () => {
          // The folder was deleted, which is also a change.
          this.#leave(folder);
          this.#notice();
        });
        this.#watchers.set(folder, watcher);
        // Something may have changed before the watcher started.
        this.#notice();
      } catch {
        // The folder is already gone. Its parent is watched.
      }
    }
  }

  /** Resolves once something has changed since the previous call and the changes have settled. */
  async next(): Promise<void> {
    if (!this.#changed) await new Promise<void>((notify) => (this.#notify = notify));
    this.#changed = false;
  }

  close(): void {
    clearTimeout(this.#timer);
    clearInterval(this.#awake);
    for (const folder of this.#watchers.keys()) this.#leave(folder);
  }

  #notice(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#changed = true;
      this.#notify();
    }, SETTLING_MS);
  }

  #leave(folder: string): void {
    this.#watchers.get(folder)?.close();
    this.#watchers.delete(folder);
  }
}
