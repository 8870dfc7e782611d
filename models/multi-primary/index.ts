/**
 * Multi-primary (multi-leader) replication, in which every node accepts writes and conflicts are resolved afterwards.
 * Nodes replicate in a mesh, or in a ring like MySQL's circular replication, and run anti-entropy (Demers et al.,
 * 1987). The conflict policy is last write wins, siblings as in Dynamo (2007), or a CRDT.
 *
 * Every acknowledged write eventually reaches all nodes after the network heals, unless the policy discards it. At
 * first it is on only one disk, and is lost if that disk is. Since no node can replace another, give each its own role:
 * a search then permanently breaks only a minority of any role. `npm run validate` compares the lost updates with
 * Jepsen's first reports.
 *
 * @module orrery/models/multi-primary
 */
export type { MultiPrimaryState } from './cells.ts';
export type { ConflictPolicy, Edit } from './conflict-policy.ts';
export { lwwValues } from './lww-values.ts';
export { mergedCounter, mergedSet } from './crdt-policies.ts';
export { multiPrimaryStore, type MultiPrimaryStoreOptions } from './multi-primary-store.ts';
export { multiPrimary } from './multi-primary.ts';
export type { Cell, MultiPrimaryOptions, MultiPrimaryProtocol } from './settings.ts';
export { siblings, type SiblingsOptions } from './siblings.ts';
