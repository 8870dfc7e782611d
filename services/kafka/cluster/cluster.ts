/** The state of a cluster that outlives its processes. */
import { UndoneRecords } from '../log/undone.ts';
import type { ClusterSettings, Metadata } from './metadata.ts';
import { changeTopic, type NewTopic } from './topic-changes.ts';

export interface Cluster {
  readonly settings: ClusterSettings;
  /** The controller's replicated store. Brokers get their copies over the network. */
  readonly metadata: Metadata;
  /** The number of broker starts. It stands for the unique incarnation ids of real brokers. */
  starts: number;
  /** It stands for the blocks of ids that real brokers reserve at the controller. */
  nextProducerId: number;
  /**
   * For each partition and leader epoch, the offset up to which its batches have been committed. Only the handle reads
   * it, because a replica's own high watermark can lag.
   */
  readonly committed: Map<string, Map<number, number>>;
  readonly undone: UndoneRecords;
  /** For each partition, the offset up to which any consumer has fetched it. */
  readonly fetched: Map<string, number>;
  /** Set once a state has been saved. It is called when a consumer gets a batch that none has had. */
  onFirstFetch?: (partition: string, offset: number) => void;
}

export function newCluster(settings: ClusterSettings, topics: readonly NewTopic[]): Cluster {
  const brokers = settings.brokers.map((_, i) => ({ id: i + 1, incarnation: 0, isAlive: true }));
  const metadata: Metadata = { version: 1, topicsCreated: 0, brokers, topics: [] };
  for (const topic of topics) changeTopic(metadata, settings, { kind: 'create', ...topic });
  return {
    settings,
    metadata,
    starts: 0,
    nextProducerId: 0,
    committed: new Map(),
    undone: new UndoneRecords(),
    fetched: new Map(),
  };
}

/** The copy of a broker that has not registered yet. */
export const NO_METADATA: Metadata = { version: 0, topicsCreated: 0, brokers: [], topics: [] };
