/** CRC32C (Castagnoli, RFC 3720 appendix B.4), the checksum used in logs and pages. */

/** The polynomial, in reversed bit order. */
const POLYNOMIAL = 0x82f63b78;

const TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let rest = byte;
  for (let bit = 0; bit < 8; bit++) rest = (rest & 1) === 0 ? rest >>> 1 : (rest >>> 1) ^ POLYNOMIAL;
  return rest;
});

/**
 * Returns the CRC32C checksum of `bytes` as an unsigned 32-bit integer. To continue a checksum, pass the checksum of
 * the preceding bytes as `before`.
 */
export function crc32c(bytes: Uint8Array, before = 0): number {
  let rest = ~before;
  for (const byte of bytes) rest = (TABLE[(rest ^ byte) & 0xff] as number) ^ (rest >>> 8);
  return ~rest >>> 0;
}
