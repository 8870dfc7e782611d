/** Arithmetic on large integers that are not negative, and their big-endian encoding. */

export type Bytes = ArrayBufferView | ArrayBufferLike;

/** Returns a view of the same memory. */
export const viewOf = (bytes: Bytes): Buffer =>
  ArrayBuffer.isView(bytes) ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength) : Buffer.from(bytes);

/** Returns a copy in memory of its own, as native functions return their results. */
export const arrayBufferOf = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer;

export const integerOf = (bytes: Bytes): bigint => BigInt(`0x0${viewOf(bytes).toString('hex')}`);

export const bitLength = (value: bigint): number => value.toString(2).length;

export const byteLength = (value: bigint): number => Math.ceil(bitLength(value) / 8);

export const bytesOf = (value: bigint, length = byteLength(value)): Buffer =>
  Buffer.from(value.toString(16).padStart(2 * length, '0'), 'hex');

export function gcd(a: bigint, b: bigint): bigint {
  while (b !== 0n) [a, b] = [b, a % b];
  return a;
}

/** Returns the modular inverse, by the extended Euclidean algorithm. The arguments must be coprime. */
export function inverse(value: bigint, modulus: bigint): bigint {
  let a = value % modulus;
  let b = modulus;
  let x = 1n;
  let y = 0n;
  while (b !== 0n) {
    const quotient = a / b;
    [a, b, x, y] = [b, a - quotient * b, y, x - quotient * y];
  }
  return ((x % modulus) + modulus) % modulus;
}

export function power(base: bigint, exponent: bigint, modulus: bigint): bigint {
  let result = 1n;
  for (const bit of exponent.toString(2)) {
    result = (result * result) % modulus;
    if (bit === '1') result = (result * base) % modulus;
  }
  return result;
}
