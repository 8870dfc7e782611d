/**
 * Node's own `http2`, on a session that is written in JavaScript and speaks the real protocol.
 *
 * The native session cannot be used: it writes from the real event loop, keeps its streams until that loop runs, and
 * limits the rate of frames by the host's clock.
 */
import type { Feature, Thread } from '../runtime/thread.ts';
import { Buffers, native } from './buffers.ts';
import { CALLBACKS, type Callback, type Callbacks } from './callbacks.ts';
import { FilePipe } from './file-pipe.ts';
import { Http2SessionHandle } from './session-handle.ts';
import { Http2StreamHandle } from './stream-handle.ts';

function http2Binding(thread: Thread): object {
  const buffers = new Buffers();
  const callbacks = {} as Callbacks;
  return {
    ...native(),
    ...buffers,
    packSettings: () => buffers.packSettings(),
    refreshDefaultSettings: () => buffers.writeDefaultSettings(),
    setCallbackFunctions(...given: Callback[]) {
      for (const [i, name] of CALLBACKS.entries()) callbacks[name] = given[i] as Callback;
    },
    Http2Stream: Http2StreamHandle,
    Http2Session: class Http2Session extends Http2SessionHandle {
      constructor(type: number) {
        super({ thread, buffers, callbacks }, type);
      }
    },
  };
}

export const http2Feature = (thread: Thread): Feature => ({
  bindings: {
    http2: () => http2Binding(thread),
    stream_pipe: () => ({ StreamPipe: FilePipe.bind(undefined, thread) }),
  },
});
