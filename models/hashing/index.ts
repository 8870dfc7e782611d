/**
 * Consistent hashing and other ways to assign keys to members, with the hash functions that they use.
 *
 * @module orrery/models/hashing
 */
export { balanceFactor, boundedAssignment, boundedCapacity, firstWithRoom } from './bounded-loads.ts';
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
