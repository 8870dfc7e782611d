/** The calls that every kind of descriptor supports. */
import { ERRNO, Flag } from './abi.ts';
import type { Call, Descriptor, WasiContext } from './descriptor.ts';
import type { Memory } from './memory.ts';

/** Reads or writes a range, and returns the number of bytes or a negated error. */
type Transfer = (bytes: Buffer, at: number, length: number) => number;

const VECTOR_SIZE = 8;
const MAX_VECTORS = 1_024;

const rangesOf = (memory: Memory, vectors: number, count: number): Buffer[] =>
  Array.from({ length: count }, (_, i) =>
    memory.range(memory.u32(vectors + i * VECTOR_SIZE), memory.u32(vectors + i * VECTOR_SIZE + 4)),
  );

function transferOne(memory: Memory, vector: number, transfer: Transfer): number {
  const length = memory.u32(vector + 4);
  return transfer(memory.bytes, memory.check(memory.u32(vector), length), length);
}

/** Fills an array of `iovec` with one read, and returns its result. */
export function scatter(memory: Memory, vectors: number, count: number, read: Transfer): number {
  if (count === 1) return transferOne(memory, vectors, read);
  if (count >>> 0 > MAX_VECTORS) return -ERRNO.EINVAL;
  const ranges = rangesOf(memory, vectors, count);
  const capacity = ranges.reduce((sum, { length }) => sum + length, 0);
  const bytes = Buffer.allocUnsafeSlow(Math.min(capacity, memory.bytes.length));
  const total = read(bytes, 0, bytes.length);
  let done = 0;
  for (const range of ranges) if (done < total) done += bytes.copy(range, 0, done, total);
  return total;
}

/** Writes an array of `iovec` with one write, and returns its result. */
export function gather(memory: Memory, vectors: number, count: number, write: Transfer): number {
  if (count === 1) return transferOne(memory, vectors, write);
  if (count >>> 0 > MAX_VECTORS) return -ERRNO.EINVAL;
  const ranges = rangesOf(memory, vectors, count);
  const capacity = ranges.reduce((sum, { length }) => sum + length, 0);
  const bytes = Buffer.concat(ranges, Math.min(capacity, memory.bytes.length));
  return write(bytes, 0, bytes.length);
}

export interface StreamHooks {
  /** Called after data has been read or written. */
  transferred(): void;
  /** Completes a write that has succeeded, and returns the result of the call. */
  written(descriptor: Descriptor): number;
}

export function streamCalls(context: WasiContext, hooks: StreamHooks): Readonly<Record<string, Call>> {
  const { memory, descriptors } = context;
  const mustWait = (descriptor: Descriptor, done: number): boolean =>
    done === -ERRNO.EAGAIN && (descriptor.flags & Flag.nonBlocking) === 0;

  const read = (fd: number, vectors: number, count: number, result: number): number => {
    const descriptor = descriptors.get(fd);
    if (descriptor === undefined) return ERRNO.EBADF;
    const done = scatter(memory, vectors, count, (bytes, at, length) => descriptor.read(bytes, at, length));
    if (done > 0) hooks.transferred();
    if (!mustWait(descriptor, done)) return done < 0 ? -done : memory.setU32(result, done);
    return context.wait(
      () => descriptor.isReadable(),
      () => read(fd, vectors, count, result),
    );
  };

  const write = (fd: number, vectors: number, count: number, result: number): number => {
    const descriptor = descriptors.get(fd);
    if (descriptor === undefined) return ERRNO.EBADF;
    const done = gather(memory, vectors, count, (bytes, at, length) => descriptor.write(bytes, at, length));
    if (done > 0) hooks.transferred();
    if (!mustWait(descriptor, done)) return done < 0 ? -done : memory.setU32(result, done) || hooks.written(descriptor);
    return context.wait(
      () => descriptor.isWritable(),
      () => write(fd, vectors, count, result),
    );
  };

  return {
    fd_read: read,
    fd_write: write,
    fd_close: (fd: number) => (descriptors.close(fd) ? 0 : ERRNO.EBADF),
    fd_renumber: (from: number, to: number) => (descriptors.renumber(from, to) ? 0 : ERRNO.EBADF),
  };
}
