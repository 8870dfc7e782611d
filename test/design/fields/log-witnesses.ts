/** The witnesses for the fields of logs and their consumers. */
import { fault, LONG, type Witnesses } from './witness.ts';

export const LOG_WITNESSES: Witnesses = {
  acks: ['leader, all'],
  'min in sync replicas': ['1, 3', LONG, fault('crash: it.brokers.3', '3s')],
};
