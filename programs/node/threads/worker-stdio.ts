/** The streams that connect the standard input and output of a worker to its parent. */
import { Readable, Writable } from 'node:stream';
import type { Thread } from '../runtime/thread.ts';
import { LATENCY } from './family.ts';

/** Returns a stream of the thread `from` whose data appears in `readable`, which belongs to the thread `to`. */
export function writerTo(readable: Readable, from: Thread, to: Thread): Writable {
  const send = (chunk: Buffer | null, done: () => void): void => {
    // Code that catches what `process.exit` throws can still write.
    if (!from.hasEnded) to.loop.after(LATENCY, () => void (readable.readableEnded || readable.push(chunk)));
    done();
  };
  return new Writable({
    write: (chunk: Buffer, _encoding, done) => send(Buffer.from(chunk), done),
    final: (done) => send(null, done),
  });
}

/** Returns the input of a worker. It keeps the worker alive from the first read until its end. */
export function inputOf(worker: Thread): Readable {
  const input: Readable = new Readable({ read: () => worker.loop.hold(input, true) });
  return input.once('end', () => worker.loop.hold(input, false));
}

/** Returns an output of a worker. Unless the parent has asked for it, it is copied to the parent's own. */
export function outputOf(parent: Thread, name: 'stdout' | 'stderr', isRequested: boolean | undefined): Readable {
  const output = new Readable({ read() {} });
  if (!isRequested) output.on('data', (chunk) => (parent.process as unknown as NodeJS.Process)[name].write(chunk));
  return output;
}
