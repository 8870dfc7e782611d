import type * as Engine from '../../sim/index.ts';

/** Loads a second copy of the engine, as when two packages each depend on their own. */
export const secondCopy = (): Promise<typeof Engine> =>
  import(new URL('../../sim/index.ts?second-copy', import.meta.url).href);
