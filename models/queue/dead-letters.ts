/**
 * Dead-lettering. A broker keeps the messages that have used up their attempts. With a dead-letter queue it also
 * publishes each of them there under the same id, and retries until that queue has accepted it, even across crashes.
 */
import { CallError, copyOf, ms, s, type Flow, type NodeRef } from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import type { QueueProtocol } from './queue-protocol.ts';
import { journal, type QueueContext, type QueuedMessage, type QueueState } from './queue-state.ts';

const DEAD = 'dead';
const TIMEOUT = s(1);
const RETRY_PAUSE = ms(100);
/** The maximum number of messages that are published at the same time. */
const BATCH = 64;

/** Dead-letters a message. Returns false if the disk is full, and the message is then delivered once more. */
export function deadLetter(state: QueueState, message: QueuedMessage, ctx: QueueContext): boolean {
  if (!unlessDiskFull(() => journal(state, { event: 'dead', id: message.id }, ctx))) return false;
  ctx.note(`${message.id} is dead-lettered after ${message.attempts} deliveries`);
  state.dead.push(message);
  ctx.count('queue.dead-lettered');
  ctx.announceMessage('dropped', message.id);
  ctx.signal(DEAD);
  return true;
}

/** Publishes dead letters to `target` for as long as the broker runs. `durable` waits until the journal is on disk. */
export function* forwardDeadLetters(target: NodeRef<QueueProtocol>, durable: () => Flow, ctx: QueueContext): Flow {
  for (;;) {
    const { dead, forwarded = 0 } = ctx.state;
    const batch = copyOf(dead.slice(forwarded, forwarded + BATCH));
    if (batch.length === 0) {
      yield* signalWithin(DEAD, s(60), ctx);
      continue;
    }
    try {
      yield* durable();
      yield* ctx.all(
        batch.map(({ id, body, priority }) =>
          ctx.call(target, 'publish', { id, body, priority }, { timeout: TIMEOUT }),
        ),
      );
      ctx.update((state) => {
        journal(state, { event: 'forwarded', count: forwarded + batch.length }, ctx);
        state.forwarded = forwarded + batch.length;
      });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      yield* ctx.sleep(RETRY_PAUSE);
    }
  }
}
