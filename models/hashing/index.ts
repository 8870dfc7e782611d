/**
 * Consistent hashing and other ways to assign keys to members, with the hash functions that they use.
 *
 * The placements are a hash ring (Karger et al., 1997), rendezvous hashing (Thaler and Ravishankar, 1998), jump hash
 * (Lamping and Veach, 2014), Maglev (2016) and plain modulo hashing. Each is an immutable value with `owner`, `owners`,
 * `with` and `without`. The module also has bounded loads (Mirrokni et al., 2018) and Redis Cluster key slots.
 *
 * The same members always give the same placement, so clients agree without coordination. The algorithms differ in how
 * many keys move when a member joins or leaves.
 *
 * @module orrery/models/hashing
 */
export { balanceFactor, boundedAssignment, boundedCapacity, firstWithCapacity } from './bounded-loads.ts';
export { crc16 } from './crc16.ts';
export { fnv1a } from './fnv1a.ts';
export type { HashFunction } from './hash-function.ts';
export { hashRing, type HashRing, type HashRingOptions } from './hash-ring.ts';
export { jump, jumpHash, type JumpOptions } from './jump.ts';
export { KEY_SLOTS, keySlot } from './key-slot.ts';
export { maglev, maglevTable, type MaglevOptions, type MaglevPermutation } from './maglev.ts';
export { modulo, type ModuloOptions } from './modulo.ts';
export { murmur3 } from './murmur3.ts';
export type { Members, Placement, WeightedMember } from './placement.ts';
export { rendezvous, type RendezvousOptions } from './rendezvous.ts';
export { xxhash32 } from './xxhash32.ts';
