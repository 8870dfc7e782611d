import { copyOf } from './copy-of.ts';

/** Returns the step by which a path into a state names the key of a Map. */
export const pathKey = (key: unknown): string | number =>
  typeof key === 'number' || typeof key === 'string' ? key : JSON.stringify(copyOf(key));
