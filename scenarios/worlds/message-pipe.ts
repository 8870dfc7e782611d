/** Two applications send numbered messages to a third. Variants differ in the transport. */
import {
  crash,
  duplicate,
  eventually,
  always,
  loss,
  messageOrder,
  ms,
  reorder,
  s,
  sometimes,
  type Check,
  type Fault,
  type Micros,
  type Operation,
  type RunView,
} from '../../sim/index.ts';
import {
  messageReceiver,
  messageSender,
  type MessageProtocol,
  type MessageReceiverState,
  type MessageRef,
} from '../../models/index.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './tolerated-faults.ts';
import type { BuildContext } from './variants.ts';

export interface MessagePipe {
  readonly receiver: MessageRef;
  readonly senders: readonly MessageRef[];
}

export interface MessagePipeOptions extends BuildContext {
  readonly transport: 'stream' | 'datagram';
}

/** Adds the receiver `r` and the senders s1 and s2. */
export function messagePipe({ world, transport, duration }: MessagePipeOptions): MessagePipe {
  const stream = { initialTimeout: ms(300), minTimeout: ms(50), maxTimeout: s(1), retries: 6, window: 64 };
  const receiver: MessageRef = world.node('r', { actor: messageReceiver({ stream }) });
  const senders = world.refs<MessageProtocol>('s', 2);
  const actor = messageSender({ to: receiver, transport, every: ms(20), backlog: 200, until: duration, stream });
  for (const sender of senders) world.node(sender, { actor });
  return { receiver, senders };
}

/** Drops, duplicates and reorders messages for a while, and later restarts the receiver. */
export function messagePipeFaults({ receiver, senders }: MessagePipe, faultFor: Micros): Fault[] {
  const at = { at: s(2), for: faultFor, from: '*', to: '*' } as const;
  return [
    loss({ ...at, probability: 0.1 }),
    duplicate({ ...at, probability: 0.1 }),
    reorder({ ...at, from: [...senders], to: [receiver], probability: 0.2, window: ms(60) }),
    crash({ node: receiver, at: s(7), for: ms(500) }),
  ];
}

/** Returns the session of a message, such as `s1/1234` for `s1/1234/7`. Order is guaranteed within a session. */
const sessionOf = ({ input }: Operation): string => String(input).replace(/\/\d+$/, '');

export function messagePipeChecks({ receiver }: MessagePipe): readonly Check[] {
  const roles = ['receiver'];
  const state = (view: RunView): MessageReceiverState | undefined => view.state<MessageReceiverState>(receiver);
  return [
    always(
      'messages arrive in order, without gaps or duplicates',
      (view) => {
        const { gaps = 0, stale = 0 } = state(view) ?? {};
        return gaps + stale === 0 || `${gaps} gaps, ${stale} duplicate or late messages`;
      },
      { roles },
    ),
    messageOrder({ orderingKey: sessionOf, name: 'messages of one session are processed in order' }),
    eventually('messages arrive again', isFresh, { roles, within: s(4) }),
    sometimes('a hundred messages are received', (view) => (state(view)?.received ?? 0) >= 100, { roles }),
  ];
}

/** Returns whether a message was processed after the faults healed. */
const isFresh = (view: RunView): boolean => {
  const last = view.operations.findLast(({ f }) => f === 'process');
  return last !== undefined && last.invokedAt > (view.healedAt ?? 0);
};

/** Bandwidth limits are excluded, because their backlog would arrive long after the end of the run. */
export const messagePipeNemesis = healingNemesis({
  families: EXCEPT_BANDWIDTH,
  roles: { receiver: RECOVERABLE_FAULTS, sender: RECOVERABLE_FAULTS },
  quietAfter: s(5),
});
