/** The witnesses for the fields of quorum stores. */
import { fault, SWITCH, type Witnesses } from './witness.ts';

const RING = 'it: { instances: 5 }';
const OUTAGE = fault('crash: it.1');
const HINTED = 'it: { hinted handoff: yes, anti entropy: never }';
const PERIODIC = 'it: { commit log sync: periodic }';
const SLOW = 'it: { service time: 5ms }';
const GROWING = 'actions: [{ scale: it, to: 5, at: 1500ms }]';

export const QUORUM_WITNESSES: Witnesses = {
  'replication factor': ['1, 3'],
  'read quorum': ['1, 3'],
  'write quorum': ['1, 3'],
  'sloppy quorum': [SWITCH, RING, OUTAGE],
  'read repair': [SWITCH, OUTAGE],
  'anti entropy': ['50ms, never', OUTAGE],
  conflicts: ['last write wins, version vectors'],
  'virtual nodes': ['1, 64', RING],
  'hinted handoff': [SWITCH, OUTAGE],
  'hint window': ['10ms, 1h', HINTED, fault('kill: it.1')],
  'handoff interval': ['50ms, 1h', HINTED, OUTAGE],
  'speculative retry': ['always, never', SLOW],
  'commit log sync': ['batch, periodic'],
  'commit log sync period': [
    '50ms, 1h',
    PERIODIC,
    fault('crash: it'),
    'users: { rate: 400/s, keys: 1000, until: 1100ms }, checks: { writes: never lost }',
  ],
  'repair after crash': ['yes, no', PERIODIC, OUTAGE],
  bootstrap: [SWITCH, GROWING],
  'streaming rate': ['1/s, 5000/s', GROWING],
  'read timeout': ['1ms, 1s', SLOW],
  'write timeout': ['1ms, 1s', SLOW],
};
