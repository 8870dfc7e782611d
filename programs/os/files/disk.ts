/** A machine's files. They outlive its processes, and are mounted on first use. */
import { bytesOf } from './names.ts';
import { deviceOf } from './storage.ts';
import { Volume, type Mount } from './volume.ts';

/** Linux looks every 5 s for data that has been dirty for 30 s, and writes it to the disk. */
const WRITEBACK = 35_000_000;

export class Files {
  private readonly mount: Mount;
  private mounted: Volume | undefined;

  constructor(mount: Mount) {
    this.mount = mount;
    deviceOf(mount.storage).writesBackAfter = WRITEBACK;
    // The files of earlier boots are part of the visible state.
    if (deviceOf(mount.storage).scan().length > 0) this.mounted = new Volume(mount);
  }

  get volume(): Volume {
    return (this.mounted ??= new Volume(this.mount));
  }

  /**
   * Whether the file at this real path may differ from the host's: the scenario provides it, or a program has written,
   * replaced or removed it or a directory above it. It does not read the host.
   */
  isOwn(path: string): boolean {
    if (Object.hasOwn(this.mount.project.files, path)) return true;
    if (this.mount.project.volumes !== undefined && this.volume.table?.isOwn(bytesOf(path)) === true) return true;
    const touched = this.mounted?.touched;
    if (touched === undefined || touched.size === 0) return false;
    for (let at = bytesOf(path); at !== ''; at = at.slice(0, Math.max(0, at.lastIndexOf('/'))))
      if (touched.has(at)) return true;
    return false;
  }

  /** Empties each tmpfs. */
  remount(): void {
    this.mounted?.table?.mountAll();
  }

  /** The size of each file that the program has written, by path. */
  get sizes(): Readonly<Record<string, number>> {
    return this.mounted?.sizes.current() ?? {};
  }

  /** Whether any file has changed since this flag was last cleared. */
  get hasChanged(): boolean {
    return this.mounted?.sizes.hasChanged ?? false;
  }

  set hasChanged(value: boolean) {
    if (this.mounted !== undefined) this.mounted.sizes.hasChanged = value;
  }
}
