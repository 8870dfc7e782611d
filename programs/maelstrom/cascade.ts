/**
 * A cascade: the messages that follow from one message without a timer in between, because each is an immediate response to
 * an earlier one. It is a loop if it repeats a request many times without answering a client. Its size alone does not
 * tell: a node may well send a long backlog one acknowledged message at a time.
 */
import { formatJson } from './protocol/json.ts';
import type { Message } from './protocol/message.ts';

/** Smaller cascades are not examined, which keeps ordinary messages cheap. */
const SMALL = 100;
const MAX_REPEATS = 50;
/** Contention makes correct nodes repeat their requests to a service. */
const MAX_SERVICE_REPEATS = 500;

export class Cascade {
  isLoop = false;
  private size = 0;
  /** The number of errors since the last request that was new. Errors are all alike, also those of different requests. */
  private errors = 0;
  /** The number of times that each request was sent, by link and content. */
  private repeats: Map<string, number> | undefined;

  /** Adds a message between servers. Returns the number of messages that are now known to belong to a loop. */
  add({ src, dest, body }: Message, isToService: boolean): number {
    if (this.isLoop) return 1;
    if (++this.size <= SMALL) return 0;
    if (body['type'] === 'error') return this.evaluate(++this.errors, MAX_SERVICE_REPEATS);
    // Acknowledgements are all alike.
    if (body['in_reply_to'] !== undefined) return 0;
    const key = `${src} ${dest} ${formatJson({ ...body, msg_id: undefined, in_reply_to: undefined })}`;
    const count = ((this.repeats ??= new Map()).get(key) ?? 0) + 1;
    this.repeats.set(key, count);
    if (count === 1) this.errors = 0;
    return this.evaluate(count, isToService ? MAX_SERVICE_REPEATS : MAX_REPEATS);
  }

  /** Records that it has made progress. */
  answeredClient(): void {
    this.isLoop = false;
    this.size = 0;
    this.errors = 0;
    this.repeats = undefined;
  }

  private evaluate(count: number, limit: number): number {
    this.isLoop = count > limit;
    return this.isLoop ? this.size : 0;
  }
}
