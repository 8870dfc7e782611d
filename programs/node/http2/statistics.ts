/** The `http2` entries that a `PerformanceObserver` receives when a stream or a session ends. Times are in milliseconds. */
import type { StreamHandle } from '../network/stream-handle.ts';
import type { Thread } from '../runtime/thread.ts';
import type { Transport } from './transport.ts';

interface PerformanceBinding {
  readonly observerCounts: Uint32Array;
  readonly constants: { readonly NODE_PERFORMANCE_ENTRY_TYPE_HTTP2: number };
  now(): number;
}

type Internal = (...args: unknown[]) => object;

const nowOf = (thread: Thread): number => thread.machine.monotonic() / 1000;

function report(thread: Thread, name: string, duration: number, detail: object): void {
  const { observerCounts, constants, now } = thread.binding('performance') as PerformanceBinding;
  if (observerCounts[constants.NODE_PERFORMANCE_ENTRY_TYPE_HTTP2] === 0) return;
  const create = thread.library('internal/perf/performance_entry')['createPerformanceNodeEntry'] as Internal;
  const enqueue = thread.library('internal/perf/observe')['enqueue'] as Internal;
  // The details are also deprecated properties of the entry itself.
  const entry = Object.assign(create(name, 'http2', now() - duration, duration, detail), detail);
  thread.loop.soon(() => enqueue(entry));
}

type Mark = 'timeToFirstByte' | 'timeToFirstByteSent' | 'timeToFirstHeader';

export class StreamStatistics {
  private readonly thread: Thread;
  private readonly start: number;
  private readonly marks: Partial<Record<Mark, number>> = {};

  constructor(thread: Thread) {
    this.thread = thread;
    this.start = nowOf(thread);
  }

  mark(name: Mark): void {
    this.marks[name] ??= nowOf(this.thread) - this.start;
  }

  /** Returns the duration of the stream. */
  finish(id: number, { bytesRead, bytesWritten }: StreamHandle): number {
    const duration = nowOf(this.thread) - this.start;
    const times = { timeToFirstByte: 0, timeToFirstByteSent: 0, timeToFirstHeader: 0, ...this.marks };
    report(this.thread, 'Http2Stream', duration, { bytesRead, bytesWritten, id, ...times });
    return duration;
  }
}

export class SessionStatistics {
  pingRtt = 0;
  private readonly thread: Thread;
  private readonly start: number;
  private streamCount = 0;
  private maxConcurrentStreams = 0;
  private streamDurations = 0;

  constructor(thread: Thread) {
    this.thread = thread;
    this.start = nowOf(thread);
  }

  streamBegan(concurrent: number): void {
    this.streamCount++;
    this.maxConcurrentStreams = Math.max(this.maxConcurrentStreams, concurrent);
  }

  streamEnded(duration: number): void {
    this.streamDurations += duration;
  }

  finish({ bytesWritten, bytesRead, receiver, sender }: Transport, isServer: boolean): void {
    report(this.thread, 'Http2Session', nowOf(this.thread) - this.start, {
      bytesWritten,
      bytesRead,
      framesReceived: receiver.frames,
      framesSent: sender.frames,
      maxConcurrentStreams: this.maxConcurrentStreams,
      pingRTT: this.pingRtt,
      streamAverageDuration: this.streamDurations / Math.max(1, this.streamCount),
      streamCount: this.streamCount,
      type: isServer ? 'server' : 'client',
    });
  }
}
