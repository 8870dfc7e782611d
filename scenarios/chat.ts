/** Users chat while servers restart, phones disconnect and reconnect, and one clock is wrong. */
import { count, holds, s, violates } from '../sim/index.ts';
import { chatChecks, IN_ORDER, NOTHING_LOST, NOTHING_TWICE, STAYS_READ, TICKS_ARE_TRUE } from './worlds/chat-checks.ts';
import { chatGroup, chatGroupNemesis, chatFaults, type ChatGroupOptions } from './worlds/chat-group.ts';
import { defineVariants } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['real-time messaging', 'chat', 'ordering', 'deduplication', 'read receipts', 'clock skew'],
  seed: 'garbled-chat',
  params: { rate: count(20, { min: 1, max: 500, doc: 'messages per second' }) },
  duration: s(18),
  recovery: false,
  build: ({ world, params, duration }, own: Omit<ChatGroupOptions, 'world' | 'duration' | 'rate'>) =>
    chatGroup({ world, duration, ...params, ...own }),
  faults: chatFaults,
  checks: chatChecks,
  nemesis: chatGroupNemesis,
});

export default [
  // The server stores a message and crashes before it responds, so the sender retries.
  design({
    name: 'chat-duplicates',
    title: 'Chat without deduplication',
    question: 'Is a message shown twice when the server treats a retry as a new message?',
    with: { repeats: 'new' },
    expect: violates(NOTHING_TWICE),
  }),
  // When a clock steps back, replies are sorted before the messages that they reply to.
  design({
    name: 'chat-timestamp-order',
    title: 'Chat ordered by timestamp',
    question: 'Do replies always follow the original message when a chat is sorted by timestamp?',
    with: { sorts: 'time' },
    expect: violates(IN_ORDER),
  }),
  // A laptop wakes from sleep and reports a read position that is an hour old.
  design({
    name: 'chat-read-receipts',
    title: 'Chat read position with last write wins',
    question: 'Do read messages stay read when the last device to report its read position wins?',
    with: { lateMarks: 'go-back' },
    expect: violates(STAYS_READ, { also: [TICKS_ARE_TRUE] }),
  }),
  // One member leaves and another joins between the sending of a message and its delivery.
  design({
    name: 'chat-membership-race',
    title: 'Chat membership resolved at delivery',
    question:
      'Do the right members receive a message when recipients are determined at delivery instead of when it is sent?',
    with: { members: 'when-delivered' },
    expect: violates(NOTHING_LOST),
  }),
  // Senders assign message IDs, one store assigns sequence numbers, and all other components rely on those two.
  design({
    name: 'chat-sequence-numbers',
    title: 'Chat with message IDs and sequence numbers',
    question:
      'Does every member see each message once and in the same order when messages have IDs and sequence numbers?',
    expect: holds(),
  }),
];
