/**
 * The messages that the clients and nodes of a Dynamo-style store exchange. The versioning policy defines the format of
 * cells and contexts.
 */
import type { Micros } from '../../sim/index.ts';
import type { Reading, Writer } from '../versioning/versioning.ts';
import type { Members, MemberStatus } from './membership.ts';

export interface PutRequest {
  readonly key: string;
  readonly value: unknown;
  /** The context that `get` returned. */
  readonly context: unknown;
  /** The identity and the time of the write, unless its coordinator chooses them. */
  readonly writer?: Writer;
}

/** A put that is being forwarded to a node in the key's preference list. */
export interface CoordinateRequest extends PutRequest {
  /** The owner that the coordinator replaces, according to the sender. */
  readonly hintFor?: string;
}

export interface PutReply {
  /** The coordinator's cell immediately after the write. */
  readonly version: unknown;
}

/** The changes to the ring that have been ordered, and their progress (ring-plan.ts). */
export interface RingPlan {
  /** The successive rings, starting with the initial one. */
  readonly rings: readonly string[];
  /** The number of completed phases. */
  readonly step: number;
  /** The nodes that have loaded their keys in the current phase. */
  readonly loaded: readonly string[];
}

export interface WithStep {
  /** The step of the sender's ring plan, if it has one. */
  readonly step?: number;
}

export interface StoreRequest extends WithStep {
  readonly key: string;
  readonly cell: unknown;
  /** If set, the receiver stores the cell as a hint for this unreachable owner and hands it off later. */
  readonly hintFor?: string;
}

/** The message with which a node sends a write to a replica. */
export const REPLICATION = 'store';

export interface KeyedCell {
  readonly key: string;
  readonly cell: unknown;
}

export interface MaintenanceProtocol {
  /** From an operator to any node: lists the members after each change so far. It needs the option `resizing`. */
  resize(request: { readonly memberships: readonly (readonly string[])[] }): void;
  /** Between nodes: exchanges ring plans. */
  plan(request: RingPlan): RingPlan;
  /** Between nodes: returns the cells that `node` gains in the plan's current change. */
  stream(request: { readonly plan: RingPlan; readonly node: string }): readonly KeyedCell[];
  /** Between nodes: stores a batch of cells. */
  load(request: { readonly cells: readonly KeyedCell[] }): void;
  /** Between nodes: returns the cells of `node` that were written between a wall-clock time and its crash. */
  recent(request: { readonly node: string; readonly since: Micros }): readonly KeyedCell[];
}

export interface DynamoProtocol extends MaintenanceProtocol {
  /** Reads a key through any node. Fails with `no-quorum`. */
  get(request: { readonly key: string }): Reading;
  /**
   * Writes a key through any node. Fails with `no-quorum`, `disk-failed`, `starting`, or `version-conflict` if the
   * versioning policy rejects the context.
   */
  put(request: PutRequest): PutReply;
  /** Between nodes: makes the receiver the coordinator of a put. */
  coordinate(request: CoordinateRequest): PutReply;
  /** Between nodes: stores a cell, and responds once it is as durable as `fsync` requires. */
  store(request: StoreRequest): unknown;
  /** Between nodes: returns the receiver's cell for the key, merged with any hints. */
  fetch(request: { readonly key: string } & WithStep): unknown;
  /** Between nodes: exchanges membership histories, so that both sides end up with the merged history. */
  gossip(request: { readonly members: Members }): Members;
  /**
   * From an operator to any node: permanently adds a node to the ring or removes it. The receiver responds once the
   * change is durable.
   */
  change(request: { readonly node: string; readonly status: MemberStatus }): void;
  /** Anti-entropy: returns the ranges whose root hashes differ. */
  roots(request: { readonly roots: readonly RangeHash[] }): readonly number[];
  /** Anti-entropy: returns the hashes of the given nodes of a range's Merkle tree. */
  hashes(request: { readonly range: number; readonly nodes: readonly number[] }): readonly number[];
  /** Anti-entropy: returns the cells in the given leaves. */
  leaves(request: { readonly range: number; readonly leaves: readonly number[] }): readonly KeyedCell[];
}

export interface RangeHash {
  readonly range: number;
  readonly hash: number;
}
