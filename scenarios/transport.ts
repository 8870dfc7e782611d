/** The network loses, duplicates and reorders the messages of a feed that must be complete and ordered. */
import { holds, s, span, violates } from '../sim/index.ts';
import { messagePipe, messagePipeChecks, messagePipeFaults, messagePipeNemesis } from './worlds/message-pipe.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'real-time messaging',
    'UDP',
    'TCP',
    'packet loss',
    'reordering',
    'duplication',
    'transport protocol',
    'retransmission',
  ],
  seed: 'garbled-feed',
  params: { faultFor: span('4s', 'how long the network is faulty') },
  duration: s(12),
  recovery: false,
  build: ({ world, duration }, own: { transport: 'datagram' | 'stream' }) => messagePipe({ world, duration, ...own }),
  faults: (pipe) => messagePipeFaults(pipe, pipe.params.faultFor),
  checks: messagePipeChecks,
  nemesis: messagePipeNemesis,
});

export default linkFixes([
  design({
    name: 'transport-udp',
    title: 'Datagrams treated as a stream',
    question:
      'Is a feed complete and in order when it is sent as datagrams over a network that loses and reorders them?',
    explanation:
      'Datagrams can be lost, duplicated and reordered, as with UDP. The receiver treats each one as the next message, which works on a healthy network but leaves gaps and duplicates in its feed during the fault.',
    fixedBy: ['transport-tcp'],
    with: { transport: 'datagram' },
    expect: violates('messages arrive in order, without gaps or duplicates', {
      also: ['messages of one session are processed in order'],
    }),
  }),
  design({
    name: 'transport-tcp',
    title: 'Reliable ordered stream',
    question:
      'Does a stream deliver messages in order and without gaps on a faulty network, and report a crashed peer?',
    explanation:
      'Like TCP, the stream numbers its messages, retransmits lost ones, drops duplicates and buffers early arrivals. If the receiver crashes, its senders get a reset and start a new session.',
    with: { transport: 'stream' },
    expect: holds(),
  }),
]);
