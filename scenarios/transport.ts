/** The network loses, duplicates and reorders the messages of a feed that must be complete and ordered. */
import { holds, s, span, violates } from '../sim/index.ts';
import { messagePipe, messagePipeChecks, messagePipeFaults, messagePipeNemesis } from './worlds/message-pipe.ts';
import { defineVariants } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['real-time messaging', 'UDP', 'TCP', 'packet loss', 'reordering', 'duplication'],
  seed: 'garbled-feed',
  params: { faultFor: span('4s', 'how long the network is faulty') },
  duration: s(12),
  recovery: false,
  build: ({ world, duration }, own: { transport: 'datagram' | 'stream' }) => messagePipe({ world, duration, ...own }),
  faults: (pipe) => messagePipeFaults(pipe, pipe.params.faultFor),
  checks: messagePipeChecks,
  nemesis: messagePipeNemesis,
});

export default [
  // This works while the network is healthy. During the fault, the receiver treats each datagram as the next message,
  // so its feed has gaps and duplicates.
  design({
    name: 'transport-udp',
    title: 'Datagrams treated as a stream',
    question:
      'Is a feed complete and in order when it is sent as datagrams over a network that loses and reorders them?',
    with: { transport: 'datagram' },
    expect: violates('messages arrive in order, without gaps or duplicates', {
      also: ['messages of one session are processed in order'],
    }),
  }),
  // A stream retransmits lost messages, drops duplicates and buffers early arrivals. If the receiver crashes, its
  // senders get a reset and start a new session.
  design({
    name: 'transport-tcp',
    title: 'Reliable ordered stream',
    question:
      'Does a stream deliver messages in order and without gaps on a faulty network, and report a crashed peer?',
    with: { transport: 'stream' },
    expect: holds(),
  }),
];
