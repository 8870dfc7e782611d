/**
 * CRC-16/XMODEM (polynomial 0x1021, initial value 0, not reflected), which Redis Cluster uses for key slots. It is a
 * checksum and mixes poorly, which is acceptable because there are many more slots than nodes.
 */
import { byteString } from './hash-function.ts';

/** Returns the CRC-16/XMODEM checksum of a string as an unsigned 16-bit integer. */
export function crc16(text: string): number {
  const bytes = byteString(text);
  let crc = 0;
  for (let i = 0; i < bytes.length; i++) {
    crc ^= bytes.charCodeAt(i) << 8;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 0x8000) === 0 ? crc << 1 : (crc << 1) ^ 0x1021;
    crc &= 0xffff;
  }
  return crc;
}
