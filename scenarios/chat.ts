/** Users chat while servers restart, phones disconnect and reconnect, and one clock is wrong. */
import { count, holds, s, violates } from '../sim/index.ts';
import { chatChecks, IN_ORDER, NOTHING_LOST, NOTHING_TWICE, STAYS_READ, TICKS_ARE_TRUE } from './worlds/chat-checks.ts';
import { chatGroup, chatGroupNemesis, chatFaults, type ChatGroupOptions } from './worlds/chat-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'real-time messaging',
    'chat',
    'ordering',
    'deduplication',
    'read receipts',
    'clock skew',
    'group chat',
    'offline delivery',
    'message ordering',
  ],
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

export default linkFixes([
  design({
    name: 'chat-duplicates',
    title: 'Chat without deduplication',
    question: 'Is a message shown twice when the server treats a retry as a new message?',
    explanation:
      'The server stores a message and crashes before it responds, so the sender retries. The server stores the retry as a new message, and the recipients see it twice.',
    fixedBy: ['chat-sequence-numbers'],
    with: { repeats: 'new' },
    expect: violates(NOTHING_TWICE),
  }),
  design({
    name: 'chat-timestamp-order',
    title: 'Chat ordered by timestamp',
    question: 'Do replies always follow the original message when a chat is sorted by timestamp?',
    explanation:
      'Messages are sorted by wall-clock timestamps. When a clock steps back, a reply gets an earlier timestamp than the message that it replies to, and is shown before it.',
    fixedBy: ['chat-sequence-numbers'],
    with: { sorts: 'time' },
    expect: violates(IN_ORDER),
  }),
  design({
    name: 'chat-read-receipts',
    title: 'Chat read position with last write wins',
    question: 'Do read messages stay read when the last device to report its read position wins?',
    explanation:
      'The server stores whichever read position was reported last. A laptop wakes from sleep and reports an old position, so messages that were read on another device become unread again.',
    fixedBy: ['chat-sequence-numbers'],
    with: { lateMarks: 'go-back' },
    expect: violates(STAYS_READ, { also: [TICKS_ARE_TRUE] }),
  }),
  design({
    name: 'chat-membership-race',
    title: 'Chat membership resolved at delivery',
    question:
      'Do the right members receive a message when recipients are determined at delivery instead of when it is sent?',
    explanation:
      'The recipients of a group message are determined when it is delivered. A member who leaves between sending and delivery misses the message, and one who joins receives it instead.',
    fixedBy: ['chat-sequence-numbers'],
    with: { members: 'when-delivered' },
    expect: violates(NOTHING_LOST),
  }),
  design({
    name: 'chat-sequence-numbers',
    title: 'Chat with message IDs and sequence numbers',
    question:
      'Does every member see each message once and in the same order when messages have IDs and sequence numbers?',
    explanation:
      'Senders assign message IDs, so the server recognises a retry. One store assigns sequence numbers, which define the order, the recipients and the read positions without any clock.',
    expect: holds(),
  }),
]);
