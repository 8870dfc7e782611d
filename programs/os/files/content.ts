/** The bytes of a regular file, in pages. A write costs only its own length, and a hole costs nothing. */

export const PAGE = 4096;

const NOTHING = new Uint8Array(0);

export class Content {
  size: number;
  private readonly pages = new Map<number, Uint8Array>();
  /** The bytes of the image, which are read on first use. They show through where no page has been written. */
  private original: Uint8Array | (() => Uint8Array);
  /** The ranges of pages for which `fallocate` has reserved space. */
  private reserved: [first: number, end: number][] = [];

  constructor(size = 0, load?: () => Uint8Array) {
    this.size = size;
    this.original = load ?? NOTHING;
  }

  /** The number of pages that take up space. */
  get allocated(): number {
    return Math.max(this.pages.size, this.original === NOTHING ? 0 : Math.ceil(this.size / PAGE));
  }

  /** Returns how many of the `length` bytes from position `at` can be written before a new page is needed. */
  spaceAt(at: number, length: number): number {
    let index = Math.floor(at / PAGE);
    while (index * PAGE < at + length && this.isAllocated(index)) index++;
    return Math.max(0, Math.min(length, index * PAGE - at));
  }

  reserve(at: number, length: number): void {
    const first = Math.floor(at / PAGE);
    const end = Math.ceil((at + length) / PAGE);
    const last = this.reserved.at(-1);
    if (last !== undefined && last[0] <= first && first <= last[1]) last[1] = Math.max(last[1], end);
    else this.reserved.push([first, end]);
  }

  /** Fills `target` from position `at`, and returns the number of bytes read. */
  read(target: Uint8Array, at: number): number {
    const length = Math.max(0, Math.min(target.length, this.size - at));
    forEachPage(at, length, (index, offset, done, count) => {
      const part = (this.pages.get(index) ?? this.originalPage(index)).subarray(offset, offset + count);
      target.set(part, done);
      target.fill(0, done + part.length, done + count);
    });
    return length;
  }

  write(bytes: Uint8Array, at: number): void {
    forEachPage(at, bytes.length, (index, offset, done, count) => {
      let page = this.pages.get(index);
      if (page === undefined) {
        this.pages.set(index, (page = new Uint8Array(PAGE)));
        page.set(this.originalPage(index));
      }
      page.set(bytes.subarray(done, done + count), offset);
    });
    if (bytes.length > 0) this.size = Math.max(this.size, at + bytes.length);
  }

  truncate(size: number): void {
    if (size < this.size) {
      this.original = size === 0 || this.original === NOTHING ? NOTHING : this.loaded().subarray(0, size);
      for (const index of this.pages.keys()) if (index * PAGE >= size) this.pages.delete(index);
      this.pages.get(Math.floor(size / PAGE))?.fill(0, size % PAGE);
      this.reserved = this.reserved.map(([first, end]) => [first, Math.min(end, Math.ceil(size / PAGE))]);
    }
    this.size = size;
  }

  private isAllocated(index: number): boolean {
    if (this.pages.has(index) || index * PAGE < this.loaded().length) return true;
    return this.reserved.some(([first, end]) => first <= index && index < end);
  }

  private loaded(): Uint8Array {
    if (typeof this.original === 'function') this.original = this.original();
    return this.original;
  }

  private originalPage(index: number): Uint8Array {
    return this.loaded().subarray(index * PAGE, (index + 1) * PAGE);
  }
}

/** Splits a range at page boundaries. `done` is the number of bytes before each part, and `count` is its length. */
export function forEachPage(
  at: number,
  length: number,
  visit: (index: number, offset: number, done: number, count: number) => void,
): void {
  for (let done = 0; done < length;) {
    const offset = (at + done) % PAGE;
    const count = Math.min(PAGE - offset, length - done);
    visit(Math.floor((at + done) / PAGE), offset, done, count);
    done += count;
  }
}
