/**
 * A structural copy of fast-check's `Arbitrary` type. There may be two copies of fast-check: the user's, and the one
 * next to a linked Orrery package. They work together at run time, but the compiler treats their classes as
 * incompatible because some have private fields. This type therefore names no fast-check class.
 */

/** Stands for fast-check's `Value`, `Random` and iterators, from any copy. */
// oxlint-disable-next-line typescript/no-explicit-any -- only `any` fits a class with private fields, wherever it stands
type Theirs = any;

/** An arbitrary that can be used wherever fast-check accepts one. */
export interface Arbitrary<T> {
  generate(random: Theirs, biasFactor: number | undefined): Theirs;
  canShrinkWithoutContext(value: unknown): value is T;
  shrink(value: T, context: unknown): Theirs;
  filter<U extends T>(refinement: (value: T) => value is U): Arbitrary<U>;
  filter(predicate: (value: T) => boolean): Arbitrary<T>;
  map<U>(mapper: (value: T) => U, unmapper?: (possible: unknown) => T): Arbitrary<U>;
  chain<U>(chainer: (value: T) => Arbitrary<U>): Arbitrary<U>;
}
