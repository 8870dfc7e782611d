/** The witnesses for the fields of quorum stores. */
import { fault, SWITCH, type Witnesses } from './witness.ts';

const RING = 'it: { instances: 5 }';
const OUTAGE = fault('crash: it.1');

export const QUORUM_WITNESSES: Witnesses = {
  'replication factor': ['1, 3'],
  'read quorum': ['1, 3'],
  'write quorum': ['1, 3'],
  'sloppy quorum': [SWITCH, RING, OUTAGE],
  'read repair': [SWITCH, OUTAGE],
  'anti entropy': ['50ms, never', OUTAGE],
  conflicts: ['last write wins, version vectors'],
  'virtual nodes': ['1, 64', RING],
};
