/** fast-check 4 needs its own class `Stream` for the smaller values of an arbitrary. Version 5 has none, and takes an iterator. */
import * as fc from 'fast-check';

export const shrinksOf = <T>(values: Generator<T>): fc.Stream<T> =>
  'stream' in fc ? fc.stream(values) : (values as unknown as fc.Stream<T>);
