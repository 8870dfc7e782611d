/** The witnesses for the fields of logs and their consumers. */
import { fault, LONG, SWITCH, type Witnesses } from './witness.ts';

const LEADER_DOWN = [LONG, fault('crash: it.brokers.1', '3s')];
const MEMBER_DOWN = [LONG, 'it: { instances: 2 }', fault('crash: it.1', '3s')];
const SLOW = 'it: { service time: 100ms }';
const POISONED = 'it: { poison messages: 30% }';

export const LOG_WITNESSES: Witnesses = {
  acks: ['leader, all'],
  'min in sync replicas': ['1, 3', LONG, fault('crash: it.brokers.3', '3s')],
  brokers: ['3, 5'],
  'partitioned log: flush interval': ['0s, 30s'],
  'broker session timeout': ['500ms, 9s', ...LEADER_DOWN],
  'replica lag time': ['300ms, 30s', ...LEADER_DOWN],
  'delivery timeout': ['100ms, 9s', ...LEADER_DOWN],
  'partitioned log: request timeout': ['100ms, 2s', ...LEADER_DOWN],
  'transaction timeout': [
    '50ms, 9s',
    LONG,
    'network: { latency: 40ms }',
    'reader: { type: log processor, source: it }',
  ],
  'fetch timeout': ['100ms, 9s', LONG, fault('crash: it-source.brokers.1', '3s')],
  'producer retries': ['0, 100', ...LEADER_DOWN],
  'unclean leader election': [
    SWITCH,
    LONG,
    'it: { replication factor: 2, min in sync replicas: 1 }',
    'faults: [{ crash: it.brokers.2, at: 500ms, for: 2s }, { crash: it.brokers.1, at: 2400ms }]',
  ],
  'log processor: concurrency': ['1, 2', SLOW],
  'log processor: cores': ['1, 2', SLOW],
  'log processor: instances': ['1, 2', SLOW],
  'auto commit interval': ['50ms, 5s', ...MEMBER_DOWN],
  'log processor: session timeout': ['1s, 45s', ...MEMBER_DOWN],
  'log processor: heartbeat interval': ['50ms, 900ms', ...MEMBER_DOWN],
  'max poll interval': ['100ms, 5m', LONG, SLOW],
  'max poll records': ['1, 100', LONG, SLOW],
  'log processor: max attempts': ['1, 4', POISONED],
  'log processor: dead letter queue': ['null, other', POISONED, 'it: { max attempts: 1 }, other: { type: queue }'],
};
