/** 2³² divided by the golden ratio. It is odd, so repeated addition visits every 32-bit value. */
export const GOLDEN = 0x9e3779b9;

/** Hashes 32 bits bijectively with full avalanche: C. Wellons' lowbias32, with a bias of 0.17. */
export function mix(x: number): number {
  x = Math.imul(x ^ (x >>> 16), 0x7feb352d);
  x = Math.imul(x ^ (x >>> 15), 0x846ca68b);
  return x ^ (x >>> 16);
}
