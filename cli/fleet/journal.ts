/**
 * The coordinator's on-disk journal of results, which lets a restarted search resume. Each line holds one signed result
 * as it was received. Only the results of earlier runs are indexed in memory, because the current run never requests a
 * result twice.
 */
import { closeSync, ftruncateSync, openSync, readSync, rmSync, writeSync } from 'node:fs';

/** A signed result as it was received, and the context that its signature covers. */
export interface Entry {
  readonly place: string;
  readonly sealed: string;
}

interface Line {
  readonly begin: number;
  /** The offset after the newline. */
  readonly end: number;
  readonly bytes: Buffer;
}

const CHUNK = 2 ** 20;
const END_OF_LINE = 10;
const TAB = '\t';

export class Journal {
  /** The title of the journal that was discarded, if there was one. */
  readonly discarded: string | undefined;
  private readonly path: string;
  private readonly file: number;
  /** The byte range of each result's line, by key. */
  private readonly places = new Map<string, readonly [begin: number, end: number]>();
  private end = 0;

  /** `title` identifies the inputs that the results depend on. A journal with a different title is discarded. */
  constructor(path: string, title: string) {
    this.path = path;
    this.file = openSync(path, 'a+');
    for (const { begin, end, bytes } of this.lines()) {
      if (begin === 0 && bytes.toString() !== title) {
        this.discarded = bytes.toString();
        break;
      }
      const keys = bytes.subarray(0, Math.max(0, bytes.indexOf(TAB))).toString();
      if (begin > 0) for (const key of JSON.parse(keys) as string[]) this.places.set(key, [begin, end]);
      this.end = end;
    }
    // The last line may be incomplete after a crash.
    ftruncateSync(this.file, this.end);
    if (this.end === 0) this.write(title);
  }

  /** The number of schedules and other tasks with a result from an earlier run. */
  get size(): number {
    return this.places.size;
  }

  /** Returns the result that an earlier run stored for `key`, if any. */
  find(key: string): Entry | undefined {
    const [begin, end] = this.places.get(key) ?? [0, 0];
    if (end === 0) return undefined;
    const bytes = Buffer.alloc(end - begin - 1);
    readSync(this.file, bytes, 0, bytes.length, begin);
    const [, place = '', sealed = ''] = bytes.toString().split(TAB);
    return { place, sealed };
  }

  keep(keys: readonly string[], { place, sealed }: Entry): void {
    this.write([JSON.stringify(keys), place, sealed].join(TAB));
  }

  close(): void {
    closeSync(this.file);
  }

  /** Deletes the journal once the search no longer needs to resume. */
  remove(): void {
    rmSync(this.path, { force: true });
  }

  private write(line: string): void {
    this.end += writeSync(this.file, `${line}\n`);
  }

  private *lines(): Generator<Line> {
    const chunk = Buffer.alloc(CHUNK);
    let begin = 0;
    let rest = Buffer.alloc(0);
    for (let at = 0, read = 0; (read = readSync(this.file, chunk, 0, CHUNK, at)) > 0; at += read) {
      rest = Buffer.concat([rest, chunk.subarray(0, read)]);
      for (let length = rest.indexOf(END_OF_LINE); length >= 0; length = rest.indexOf(END_OF_LINE)) {
        const end = begin + length + 1;
        yield { begin, end, bytes: rest.subarray(0, length) };
        rest = rest.subarray(length + 1);
        begin = end;
      }
    }
  }
}
