/**
 * Conflict-free replicated data types (CRDTs): counters, an OR-set, registers, an LWW-map and an RGA sequence. Each is
 * a state-based type over plain values, with `apply` and `merge`. They follow Shapiro et al. (2011), Bieniusa et al.
 * (2012) for the OR-set, and Roh et al. (2011) for RGA.
 *
 * Replicas that have merged the same updates are in the same state. The tombstones of RGA and the LWW-map are never
 * garbage-collected.
 *
 * @module orrery/models/crdt
 */
export type { Crdt, Origin } from './crdt.ts';
export { gCounter, type CounterChange, type GCounterState } from './g-counter.ts';
export { lwwMap, type LwwMapChange, type LwwMapState } from './lww-map.ts';
export { lwwRegister, type LwwState } from './lww-register.ts';
export { mvRegister, type MvChange, type Siblings } from './mv-register.ts';
export { orSet, type OrSetEntry, type OrSetState, type SetChange } from './or-set.ts';
export { pnCounter, type PnCounterState } from './pn-counter.ts';
export { rga, type RgaElement, type RgaState, type SequenceChange } from './rga.ts';
