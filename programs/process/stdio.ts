/** A thread's `process.stdin`, `process.stdout` and `process.stderr`. None of them is a terminal. */
import type * as Stream from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import type { Thread } from '../runtime/thread.ts';
import { errno } from './node-errors.ts';

const streamsOf = (thread: Thread): typeof Stream => thread.library('stream') as unknown as typeof Stream;

/** The methods of the sockets that Node uses for pipes. These streams never keep the event loop alive. */
const SOCKET_METHODS = {
  ref(): unknown {
    return this;
  },
  unref(): unknown {
    return this;
  },
};

/** The input is empty, as it is for a service that reads /dev/null. */
export function makeInput(thread: Thread): Stream.Readable {
  const input: Stream.Readable = new (streamsOf(thread).Readable)({
    read: () => void thread.loop.after(1, () => input.push(null)),
  });
  return Object.assign(input, SOCKET_METHODS, { fd: 0 });
}

export function makeOutput(thread: Thread, fd: 1 | 2): Stream.Writable {
  const decoder = new StringDecoder();
  const output: Stream.Writable = new (streamsOf(thread).Writable)({
    decodeStrings: false,
    write(chunk: string | Buffer, encoding, done) {
      const isText = typeof chunk === 'string' && encoding === 'utf8';
      // Promise jobs still run after `process.exit`.
      if (!thread.hasEnded)
        thread.owner.write(fd, isText ? chunk : decoder.write(Buffer.from(chunk as string, encoding)));
      done();
    },
    // The descriptor stays open, as in Node.
    destroy(error, done) {
      done(error);
      (output as unknown as { _undestroy(): void })._undestroy();
    },
  });
  return Object.assign(output, SOCKET_METHODS, { fd, _type: 'pipe', _isStdio: true, destroySoon: output.destroy });
}

/** Replaces `internalBinding('tty_wrap')`. */
export const ttyBinding = (): object => ({
  isTTY: () => false,
  TTY: function TTY(_fd: number, context: object) {
    Object.assign(context, { errno: errno('EINVAL'), code: 'EINVAL', message: 'invalid argument' });
    Object.assign(context, { syscall: 'uv_tty_init' });
  },
});
