/** The engines for the contract and crash tests, sized so that a few writes cause flushes, compactions and splits. */
import { btree, lsm, type EngineState, type StorageEngine } from '../../../models/index.ts';

import { timeSeriesOfRows } from './time-series-rows.ts';

const general = <S extends EngineState>(engine: StorageEngine<S>): StorageEngine<EngineState> =>
  engine as unknown as StorageEngine<EngineState>;

export const ENGINES: readonly (readonly [name: string, engine: StorageEngine<EngineState>])[] = [
  ['levelled', general(lsm({ memoryRows: 2, ratio: 2, compactionTrigger: 2 }))],
  ['levelled without level 0', general(lsm({ memoryRows: 2, ratio: 2, compactionTrigger: 0 }))],
  ['tiered', general(lsm({ compaction: 'tiered', memoryRows: 2, ratio: 2 }))],
  ['lazy-levelled', general(lsm({ compaction: 'lazy-levelled', memoryRows: 2, ratio: 2, filters: 'shared' }))],
  ['universal', general(lsm({ compaction: 'universal', memoryRows: 2, compactionTrigger: 3 }))],
  ['time windows', general(lsm({ compaction: 'time-window', window: 12, memoryRows: 2, ratio: 2 }))],
  ['B+ tree with page images', general(btree({ leafRows: 2, fanOut: 3, poolPages: 12, checkpointAfter: 4 }))],
  [
    'B+ tree with double writes',
    general(btree({ leafRows: 3, fanOut: 3, poolPages: 12, checkpointAfter: 4, protection: 'double-write' })),
  ],
];

/** Also includes the engines that need an adapter to store arbitrary rows. */
export const ALL_ENGINES: typeof ENGINES = [...ENGINES, ['time series', timeSeriesOfRows]];
