import * as fc from 'fast-check';
import type { Arbitrary } from './arbitrary.ts';

/** Creates a fast-check arbitrary for seeds. It shrinks to shorter seeds. */
export const seeds = (): Arbitrary<string> => fc.nat().map((n) => n.toString(36), unread);

function unread(text: unknown): number {
  if (typeof text !== 'string' || !/^[0-9a-z]{1,6}$/.test(text)) throw new Error('not a seed of this arbitrary');
  return Number.parseInt(text, 36);
}
