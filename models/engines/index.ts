/**
 * Storage engines that survive power failures: an LSM tree (`lsm`), a B+ tree (`btree`) and a time-series database
 * (`timeSeries`), each with a write-ahead log (WAL).
 *
 * `engineStore` and `timeSeriesStore` serve an engine over the network, with four fsync policies including group
 * commit, and report write, read and space amplification and write stalls. The module also has the on-disk formats of
 * logs (`logBlocks`, `crc32c`) and of samples (`encodeSamples`). The models follow O'Neil et al. 1996, Comer 1979,
 * "Dostoevsky" 2018, "Monkey" 2017 and "Gorilla" 2015, and the products LevelDB, RocksDB, PostgreSQL, InnoDB and
 * Prometheus.
 *
 * After a crash at any write, an engine contains a prefix of the writes, including all durable ones. The WAL is stored
 * in segments, which are deleted at checkpoints. Recovery stops at the first damaged or missing record and truncates
 * the rest; see `LogRecovery` for other modes.
 *
 * Not modelled: row compression, latches, bulk loads, writing a dirty page before its checkpoint, and a label index.
 * `lsm` measures sizes in rows rather than bytes, and merges whole levels.
 *
 * @module orrery/models/engines
 */
export { btree, type BtreeOptions } from './btree.ts';
export type { BtreeState, PageProtection } from './btree-state.ts';
export { dynamicTargets, levelSpace, staticTargets, type Compaction, type LevelTargetOptions } from './compaction.ts';
export { crc32c } from './crc32c.ts';
export type {
  EngineChange,
  EngineDisk,
  EngineMetrics,
  EngineHost,
  EngineRow,
  EngineSnapshot,
  EngineState,
  EngineValue,
  EngineWait,
  EngineWork,
  RowRange,
  ScanRange,
  StorageEngine,
} from './engine.ts';
export { engineStore, type EngineStoreOptions, type EngineStoreState } from './engine-store.ts';
export { falsePositivesUniform, falsePositivesOptimal, optimalBitsPerKey } from './filter-bits.ts';
export { LOG_BLOCK_BYTES, logBlocks, logContents, type LogContents, type LogDamage } from './log-blocks.ts';
export { lsm, type LsmOptions } from './lsm.ts';
export type { LsmState } from './lsm-state.ts';
export { sampleRows, timeSeries, type TimeSeriesEngine, type TimeSeriesOptions } from './time-series.ts';
export { blockRanges, type BlockRangeOptions } from './time-series-blocks.ts';
export { decodeSamples, encodeSamples, type Sample, type SampleChunk } from './time-series-chunk.ts';
export { sampleKey } from './time-series-key.ts';
export { counterIncrease, counterRate, downsample, type RateWindow, type SampleSummary } from './time-series-query.ts';
export {
  timeSeriesStore,
  type RejectedSample,
  type SourceSample,
  type TimeSeriesProtocol,
  type TimeSeriesStoreOptions,
} from './time-series-store.ts';
export type { TimeSeriesState } from './time-series-state.ts';
export type { ScanProtocol } from './scan-protocol.ts';
export type { LogRecovery } from './write-ahead-log.ts';
export type { UniversalOptions } from './universal-compaction.ts';
