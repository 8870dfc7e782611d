/** A thread's `process.stdin`, `process.stdout` and `process.stderr`. None of them is a terminal. */
import type * as Stream from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import type { Thread } from '../runtime/thread.ts';
import { uv } from '../../os/base/linux.ts';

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

/** A pipe that never ends. It keeps the event loop alive while the program reads from it. */
function makeOpenInput(thread: Thread): Stream.Readable {
  const { loop } = thread;
  const { stdin } = thread.owner;
  const state = { wantsData: false, isPaused: false, isReferenced: true, isScheduled: false };
  const deliver = (): void => {
    const text = stdin.unread;
    stdin.unread = '';
    set({ isScheduled: false, wantsData: false });
    input.push(text, 'utf8');
  };
  const set = (change: Partial<typeof state>): Stream.Readable => {
    const { wantsData, isPaused, isReferenced, isScheduled } = Object.assign(state, change);
    const isReading = wantsData && !input.destroyed;
    loop.hold(stdin, isReading && isReferenced && !isPaused);
    if (isReading && !isScheduled && stdin.unread !== '') {
      state.isScheduled = true;
      loop.after(0, deliver);
    }
    return input;
  };
  const input: Stream.Readable = new (streamsOf(thread).Readable)({ read: () => void set({ wantsData: true }) });
  input.on('pause', () => set({ isPaused: true })).on('resume', () => set({ isPaused: input.isPaused() }));
  input.on('close', () => set({})).on('newListener', (name) => name === 'readable' && set({ isPaused: false }));
  stdin.notify = () => void set({});
  return Object.assign(input, {
    fd: 0,
    ref: () => set({ isReferenced: true }),
    unref: () => set({ isReferenced: false }),
  });
}

/** Unless the program `hasInput`, the input is empty, as it is for a service that reads /dev/null. */
export function makeInput(thread: Thread): Stream.Readable {
  if (thread.isMain && thread.program.hasInput === true) return makeOpenInput(thread);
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
      try {
        // Promise jobs still run after `process.exit`.
        if (!thread.hasEnded)
          thread.owner.write(fd, isText ? chunk : decoder.write(Buffer.from(chunk as string, encoding)));
      } finally {
        done();
      }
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
    Object.assign(context, { errno: uv('EINVAL'), code: 'EINVAL', message: 'invalid argument' });
    Object.assign(context, { syscall: 'uv_tty_init' });
  },
});
