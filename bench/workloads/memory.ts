/** Measures the memory of a million deliveries. A run without a trace must not retain past events. */
import { peakMemory } from '../base/memory.ts';
import type { Row } from '../base/row.ts';
import { spreadOf } from '../base/statistics.ts';
import { advance } from './drive.ts';
import { ringTime, ringWorld } from './ring.ts';

const NODES = 1_000;
const DELIVERIES = 1_000_000;

export const memory: Row = {
  name: 'memory',
  measure() {
    const world = ringWorld(NODES);
    while (world.network.delivered < DELIVERIES) advance(world, ringTime(NODES, DELIVERIES / 10));
    return [
      {
        work: '1,000,000 deliveries without a trace, memory of the process',
        figure: spreadOf([peakMemory()]),
        unit: 'MiB',
        budget: { sense: 'at most', limit: 500 },
      },
    ];
  },
};
