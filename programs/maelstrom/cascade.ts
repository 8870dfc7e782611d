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
  /** The number of times that each request was sent, by link and content. */
  private repeats: Map<string, number> | undefined;

  /** Adds a message between servers. Returns the number of messages that are now known to belong to a loop. */
  add({ src, dest, body }: Message, isToService: boolean): number {
    if (this.isLoop) return 1;
    if (++this.size <= SMALL) return 0;
    // Acknowledgements are all alike.
    if (body['in_reply_to'] !== undefined && body['type'] !== 'error') return 0;
    const key = `${src} ${dest} ${formatJson({ ...body, msg_id: undefined, in_reply_to: undefined })}`;
    const count = ((this.repeats ??= new Map()).get(key) ?? 0) + 1;
    this.repeats.set(key, count);
    this.isLoop = count > (isToService || body['type'] === 'error' ? MAX_SERVICE_REPEATS : MAX_REPEATS);
    return this.isLoop ? this.size : 0;
  }

  /** Records that it has made progress. */
  answeredClient(): void {
    this.isLoop = false;
    this.size = 0;
    this.repeats = undefined;
  }
}
