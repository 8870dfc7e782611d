/** Moves the writes of a native zlib stream from the host's thread pool to a simulated one. Programs use it too. */

/** A handle of Node's `zlib` binding. */
export interface ZlibStream {
  onerror: (...args: unknown[]) => void;
  init(...args: unknown[]): unknown;
  write(...args: unknown[]): void;
  writeSync(...args: unknown[]): void;
  close(): void;
}

export const ZLIB_STREAMS = ['Zlib', 'BrotliEncoder', 'BrotliDecoder', 'ZstdCompress', 'ZstdDecompress'];

/** A typical speed, by the size of the input. */
const BYTES_PER_MICROSECOND = 100;

/** Makes an asynchronous write run synchronously, when its job completes. `submit` gets the job's time in µs. */
export function deferWrites(stream: ZlibStream, submit: (cost: number, done: () => void) => void): void {
  const { init, close } = stream;
  let written: (() => void) | undefined;
  let isWriting = false;
  let isClosing = false;
  /** Calls either the error handler or the write callback. */
  const work = (args: readonly unknown[]): void => {
    const { onerror } = stream;
    let failure: unknown[] | undefined;
    stream.onerror = (...details) => void (failure = details);
    stream.writeSync(...args);
    stream.onerror = onerror;
    isWriting = false;
    const wasClosing = isClosing;
    if (failure === undefined) written?.call(stream);
    else onerror.apply(stream, failure);
    if (wasClosing) stream.close();
  };
  stream.init = (...args) => {
    written = args.findLast((arg) => typeof arg === 'function') as (() => void) | undefined;
    return init.apply(stream, args);
  };
  stream.write = (...args) => {
    isWriting = true;
    const [_flush, _input, _offset, length] = args;
    submit(Number(length) / BYTES_PER_MICROSECOND, () => work(args));
  };
  // Closing waits for a pending write, as in Node.
  stream.close = () => {
    isClosing = true;
    if (!isWriting) close.call(stream);
  };
}
