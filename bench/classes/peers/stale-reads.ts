/** The peers' check of the cache. It is weaker than linearizability, and suffices for this bug. */

interface Span {
  readonly start: number;
  end: number;
}

/** Runs a write of `input`, or a read if that is undefined. */
export type Operation = (input: string | undefined, work: () => Promise<unknown>) => Promise<void>;

/** A read is stale if a write began after the write of its value had ended, and ended before the read began. */
export function watchStaleReads(fail: (text: string) => void): Operation {
  let tick = 0;
  const writes = new Map<unknown, Span>([[null, { start: 0, end: 0 }]]);
  return async (input, work) => {
    const span = { start: ++tick, end: Infinity };
    if (input !== undefined) writes.set(input, span);
    const value = await work();
    span.end = ++tick;
    const written = writes.get(value)?.end ?? Infinity;
    const isStale = (): boolean => [...writes.values()].some(({ start, end }) => start > written && end < span.start);
    if (input === undefined && isStale()) fail(`a stale read of ${String(value)}`);
  };
}
