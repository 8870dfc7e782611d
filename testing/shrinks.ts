/** fast-check 5 takes an iterator for the smaller values of an arbitrary. Version 4, which Jest loads without our preset, needs its class `Stream`. */
import * as fc from 'fast-check';

const { stream } = fc as { readonly stream?: <T>(values: Generator<T>) => IteratorObject<T> };

export const shrinksOf = <T>(values: Generator<T>): IteratorObject<T> => stream?.(values) ?? values;
