/** Estimates how long the jobs of the `crypto` binding compute on a real machine. */

/** The speed of hashes and ciphers. */
const BYTES_PER_MICROSECOND = 1_000;

/** The microseconds of one iteration of PBKDF2, one unit of scrypt's N·r·p, and one pass of Argon2 over a KiB. */
const UNIT_COST = { pbkdf2: 0.3, scrypt: 0.3, argon2: 1 } as const;

/** The jobs whose cost hardly depends on the size of their input, in microseconds. */
const FIXED_COSTS: readonly (readonly [RegExp, number])[] = [
  [/^(?:Rsa|Dsa)KeyPairGen|^RandomPrime/, 100_000],
  [/^CheckPrime/, 5_000],
  [/KeyPairGen|^Sign|^RSACipher|Bits/, 200],
];

const sizeOf = (given: unknown): number =>
  ArrayBuffer.isView(given) || given instanceof ArrayBuffer ? given.byteLength : 0;

export const argon2Cost = (memory: number, passes: number): number => memory * passes * UNIT_COST.argon2;

/** Returns microseconds. `args` are those of the job's constructor, after the mode. */
export function costOf(name: string, args: readonly unknown[]): number {
  const [first = 0, second = 0, third = 0, fourth = 0] = args.filter((arg) => typeof arg === 'number');
  if (name === 'PBKDF2Job') return first * UNIT_COST.pbkdf2;
  if (name === 'ScryptJob') return first * second * third * UNIT_COST.scrypt;
  if (name === 'Argon2Job') return argon2Cost(third, fourth);
  if (name === 'RandomBytesJob') return second / BYTES_PER_MICROSECOND;
  const fixed = FIXED_COSTS.find(([pattern]) => pattern.test(name))?.[1] ?? 0;
  return args.reduce<number>((cost, arg) => cost + sizeOf(arg) / BYTES_PER_MICROSECOND, fixed);
}
