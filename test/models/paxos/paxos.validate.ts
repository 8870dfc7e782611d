/**
 * Runs each Multi-Paxos configuration under random fault schedules of every profile, and with disk corruption. Set
 * `ORRERY_SCHEDULES=300` for a longer run.
 */
import { PAXOS_SHAPES, paxosUnderTest, type PaxosShape } from './paxos-under-test.ts';
import { survivesRandomSchedules, survivesRottenDisk } from '../replication/random-schedules.ts';

const SCHEDULES = Number(process.env.ORRERY_SCHEDULES ?? 15);

survivesRandomSchedules(PAXOS_SHAPES, paxosUnderTest, SCHEDULES);

// Corruption of the votes in the last flush can go undetected (storage.ts). Chosen values survive, because other
// servers have them.
survivesRottenDisk(paxosUnderTest(PAXOS_SHAPES[1] as PaxosShape), 4 * SCHEDULES, /^promises never go back/);
