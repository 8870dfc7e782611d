/**
 * LWW-register: the write with the later timestamp wins. The timestamp is the writing replica's wall clock, then its
 * name (Johnson and Thomas, RFC 677, 1975; INRIA RR-7506, 2011, specification 8).
 *
 * Convergence is the only guarantee. All but one of a set of concurrent writes are lost, even if they were
 * acknowledged, and a replica with a slow clock loses even to writes that it has already seen. Equal timestamps (two
 * writes in one microsecond, or a clock that was set back) are ordered by value.
 */
import { canonicalJson } from '../../sim/index.ts';
import type { Crdt, Origin } from './crdt.ts';

export interface LwwState<T> {
  /** The value, or null if the register was never written. */
  readonly value: T | null;
  /** The writer's wall-clock time in microseconds. */
  readonly wall: number;
  readonly replica: string;
}

/** Returns the initial state, which is older than every write. */
export const neverWritten = <T>(): LwwState<T> => ({ value: null, wall: Number.MIN_SAFE_INTEGER, replica: '' });

const isLater = <T>(a: LwwState<T>, b: LwwState<T>): boolean =>
  a.wall !== b.wall
    ? a.wall > b.wall
    : a.replica !== b.replica
      ? a.replica > b.replica
      : canonicalJson(a.value) > canonicalJson(b.value);

/** Returns the winner of two writes. */
export const later = <T>(a: LwwState<T>, b: LwwState<T>): LwwState<T> => (isLater(b, a) ? b : a);

export const stamped = <T>(value: T | null, { wall, replica }: Origin): LwwState<T> => ({ value, wall, replica });

/**
 * Creates a last-write-wins register, a CRDT that keeps the write with the latest wall-clock timestamp. Values must be
 * plain data. A written null looks the same as a register that was never written.
 */
export const lwwRegister = <T>(): Crdt<LwwState<T>, { readonly value: T }, T | null> => ({
  name: 'LWW-register',
  empty: neverWritten,
  apply: (state, { value }, at) => later(state, stamped(value, at)),
  merge: later,
  value: ({ value }) => value,
});
