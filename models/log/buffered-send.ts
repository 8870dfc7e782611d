/**
 * A producer's buffer for a partition that takes no messages. Only the oldest message is retried, and the others are sent
 * in order once it has succeeded.
 */
import { byName, CallError, hours, reject, type Context, type Flow } from '../../sim/index.ts';
import { RETRY_BACKOFF, type LeaderCache } from './partition-leaders.ts';

interface BufferState extends LeaderCache {
  /** The number of messages so far. */
  sends?: number;
  /** The numbers of the messages that wait for each partition, oldest first. */
  buffers?: Record<string, number[]>;
}

const turnOf = (send: number): string => `send/${send}`;

/** The attempts to write one message. */
export class BufferedSend {
  readonly #partition: string;
  readonly #retries: number;
  readonly #ctx: Context<BufferState>;
  readonly #number: number;

  constructor(partition: string, retries: number, ctx: Context<BufferState>) {
    this.#partition = partition;
    this.#retries = retries;
    this.#ctx = ctx;
    this.#number = ctx.update((state) => (state.sends = (state.sends ?? 0) + 1));
  }

  /** @throws CallError `out-of-retries` after the last attempt. */
  *retry(produce: () => Flow): Flow {
    const ctx = this.#ctx;
    let definite = true;
    if (this.#buffer.length > 0) this.#enter();
    for (let retries = 0; ; retries++) {
      if (this.#buffer.indexOf(this.#number) > 0) yield* ctx.wait(turnOf(this.#number), hours(100_000));
      try {
        yield* produce();
        for (const send of this.#buffer) ctx.signal(turnOf(send));
        if (this.#buffer.length > 0) this.#change((buffer) => buffer.splice(0));
        return;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        definite &&= error.definite;
        if (retries >= this.#retries) throw reject('out-of-retries', error.message, undefined, definite);
      }
      this.#enter();
      yield* ctx.sleep(RETRY_BACKOFF);
    }
  }

  /** Removes a message that has been given up, so that the next one is tried. */
  leave(): void {
    const index = this.#buffer.indexOf(this.#number);
    if (index < 0) return;
    this.#change((buffer) => buffer.splice(index, 1));
    const [next] = this.#buffer;
    if (next !== undefined) this.#ctx.signal(turnOf(next));
  }

  get #buffer(): readonly number[] {
    return this.#ctx.state.buffers?.[this.#partition] ?? [];
  }

  #enter(): void {
    if (this.#buffer.includes(this.#number)) return;
    const index = this.#buffer.findLastIndex((send) => send < this.#number) + 1;
    this.#change((buffer) => buffer.splice(index, 0, this.#number));
  }

  #change(recipe: (buffer: number[]) => void): void {
    this.#ctx.update((state) => {
      state.buffers ??= byName();
      recipe((state.buffers[this.#partition] ??= []));
    });
  }
}
