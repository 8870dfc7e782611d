/** The writes in a disk's page cache that are not durable yet, in the order in which they were issued. */

interface Numbered {
  readonly file: string;
  /** Increases with each write. */
  readonly serial: number;
}

export class PendingWrites<W extends Numbered> {
  private writes: W[] = [];
  /** Exists once single files have been flushed, so that such a flush does not read the writes of other files. */
  private index: { readonly byFile: Map<string, W[]>; readonly taken: Set<W> } | undefined = undefined;

  get size(): number {
    return this.writes.length - (this.index?.taken.size ?? 0);
  }

  add(write: W): void {
    this.writes.push(write);
    if (this.index === undefined) return;
    const ofFile = this.index.byFile.get(write.file);
    if (ofFile === undefined) this.index.byFile.set(write.file, [write]);
    else ofFile.push(write);
  }

  list(): readonly W[] {
    const taken = this.index?.taken;
    if (taken === undefined || taken.size === 0) return this.writes;
    this.writes = this.writes.filter((write) => !taken.has(write));
    taken.clear();
    return this.writes;
  }

  /** Removes and returns the writes whose serial number is less than `before`. */
  takeAll(before: number): W[] {
    const count = countBefore(this.list(), before);
    this.index = undefined;
    return this.writes.splice(0, count);
  }

  /** Like `takeAll`, but only for `files`, and without the writes for which `stays` is true. */
  take(files: readonly string[], before: number, stays: (write: W) => boolean): W[] {
    if (this.index === undefined) {
      this.index = { byFile: new Map(), taken: new Set() };
      for (const write of this.writes.splice(0)) this.add(write);
    }
    const { byFile, taken } = this.index;
    const found = files.flatMap((file) => {
      const ofFile = byFile.get(file) ?? [];
      const covered = ofFile.splice(0, countBefore(ofFile, before));
      const staying = covered.filter(stays);
      if (staying.length > 0) byFile.set(file, staying.concat(ofFile));
      else if (ofFile.length === 0) byFile.delete(file);
      return covered.filter((write) => !stays(write));
    });
    for (const write of found) taken.add(write);
    if (taken.size > this.size) this.list();
    return found.sort((a, b) => a.serial - b.serial);
  }

  clear(): void {
    this.writes = [];
    this.index = undefined;
  }
}

function countBefore(writes: readonly Numbered[], before: number): number {
  let count = 0;
  while (count < writes.length && (writes[count] as Numbered).serial < before) count++;
  return count;
}
