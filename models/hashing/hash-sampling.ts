import { textDigest } from '../../sim/internal.ts';

/**
 * Returns whether an id falls within a given fraction (0…1) of all ids. The result depends only on the id and the
 * fraction.
 */
export const inShare = (id: string, share: number): boolean =>
  share > 0 && Number.parseInt(textDigest(id).slice(0, 6), 16) < share * 0x100_0000;
