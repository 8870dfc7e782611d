import type { Context } from '../../sim/index.ts';

/**
 * Returns a fresh id for a node's incarnation after a crash, for nodes that do not remember what they did under their
 * previous id.
 */
export const nextIncarnation = ({ self, random }: Pick<Context, 'self' | 'random'>): string =>
  `${self.id}~${random.uint32().toString(36)}`;
