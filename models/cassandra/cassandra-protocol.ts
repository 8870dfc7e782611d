/** The messages that the clients and nodes of a Cassandra-style store exchange. */
import type { Micros } from '../../sim/index.ts';
import type { DynamoProtocol, MaintenanceProtocol } from '../dynamo/dynamo-protocol.ts';
import type { ConsistencyLevel } from './consistency-level.ts';
import type { RowVersion } from './row-versions.ts';

export interface RowWrite {
  readonly key: string;
  /** The new value, or null to delete the row. */
  readonly value: unknown;
  readonly level: ConsistencyLevel | number;
  /**
   * The timestamp of the write.
   * @defaultValue The coordinator's wall clock, adjusted so that it never repeats.
   */
  readonly timestamp?: Micros;
}

export interface RowRead {
  readonly key: string;
  readonly level: ConsistencyLevel | number;
}

/** A query for the rows that have a given value in a secondary index. */
export interface RowFind {
  /** The name of an index in `cassandra.indexes`. */
  readonly index: string;
  readonly value: string | number | boolean;
  readonly level: ConsistencyLevel;
}

/** A row in the result of an index or view query. */
export interface FoundRow {
  readonly key: string;
  readonly value: unknown;
}

/** A query for one partition of a materialised view. */
export interface ViewRead {
  /** The name of a view in `cassandra.views`. */
  readonly view: string;
  readonly partition: string;
  readonly level: ConsistencyLevel;
}

/** A row's key and the string form of one of its versions (row-versions.ts). */
export interface KeyedVersion {
  readonly key: string;
  readonly version: string;
}

/** The messages shared with Dynamo: storing and fetching replicas, and comparing Merkle trees. */
type BetweenNodes = Pick<DynamoProtocol, 'store' | 'fetch' | 'roots' | 'hashes' | 'leaves'>;

export interface CassandraProtocol extends BetweenNodes, MaintenanceProtocol {
  /**
   * Writes a row through any node. Fails definitely with `unavailable` if too few replicas appear to be reachable.
   * Fails with `no-quorum` if too few respond; the write may then have taken effect, or may do so later.
   */
  write(request: RowWrite): { readonly timestamp: Micros };
  /**
   * Reads a row through any node. The value is null if the row does not exist. Fails with `unavailable`, `no-quorum`,
   * or `invalid-level` for ANY.
   */
  read(request: RowRead): { readonly value: unknown };
  /**
   * Queries a secondary index through any node, and returns the rows in key order. Fails like `read`, or with
   * `no-such-index`.
   */
  find(request: RowFind): { readonly rows: readonly FoundRow[] };
  /** Reads one partition of a view through any node, in the view's order. Fails like `read`, or with `no-such-view`. */
  view(request: ViewRead): { readonly rows: readonly FoundRow[] };
  /** Between nodes: returns the receiver's rows whose keys start with the prefix `begins`. */
  section(request: { readonly begins: string }): readonly { readonly key: string; readonly cell: RowVersion }[];
  /** Between nodes: returns the keys that match in the receiver's local index. */
  matches(request: Pick<RowFind, 'index' | 'value'>): readonly string[];
  /** Repair: returns the keys for which the receiver has exactly the given version on disk. */
  holds(request: { readonly versions: readonly KeyedVersion[] }): readonly string[];
  /** Repair: notifies the receiver that all replicas have these versions on disk. */
  repaired(request: { readonly versions: readonly KeyedVersion[] }): void;
}
