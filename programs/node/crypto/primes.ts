/** Finds random primes. A sieve removes most candidates, and OpenSSL tests the others. */
import { checkPrimeSync } from 'node:crypto';
import { bitLength, gcd, integerOf } from './integers.ts';
import { expand, randomBytes, SEED_BYTES, type RandomSource } from './random.ts';
import { asHost } from '../../os/base/as-host.ts';

export interface PrimeOptions {
  readonly bits: number;
  /** Whether (p - 1) / 2 is also prime. */
  readonly safe?: boolean;
  /** Requires p % add = rem. Without `add`, the top two bits are set, so a product of primes has a known length. */
  readonly add?: bigint | undefined;
  readonly rem?: bigint | undefined;
  /** Requires that p - 1 has no factor in common with this number, such as an RSA exponent. */
  readonly coprime?: bigint;
}

const SIEVE_LIMIT = 16_384;
/** The number of candidates that are tried after each random start. */
const WINDOW = 65_536;
const MAX_STARTS = 1_000;
const MAX_REMEMBERED = 256;

let smallPrimes: readonly number[] | undefined;

/** Replays and shrinking repeat a seed many times. A result depends only on its key, so runs can share it. */
const remembered = new Map<string, bigint>();

export function randomPrime(source: RandomSource, options: PrimeOptions): bigint {
  const { bits, safe, add, rem, coprime } = options;
  const key = [randomBytes(source, SEED_BYTES).toString('hex'), bits, safe, add, rem, coprime].join();
  const prime = remembered.get(key) ?? asHost(() => findPrime(key, options));
  remembered.set(key, prime);
  if (remembered.size > MAX_REMEMBERED) remembered.delete(remembered.keys().next().value as string);
  return prime;
}

function findPrime(seed: string, options: PrimeOptions): bigint {
  const { bits, safe = false, add, rem } = options;
  const usual = safe ? 3n : 1n;
  const [step, remainder] = add === undefined ? [usual + 1n, usual] : [add, rem ?? usual];
  const top = (add === undefined ? 3n : 2n) << BigInt(bits - 2);
  for (let attempt = 0; attempt < MAX_STARTS; attempt++) {
    const random = BigInt.asUintN(bits, integerOf(expand(`${seed},${attempt}`, Math.ceil(bits / 8)))) | top;
    const prime = firstPrime(random - (random % step) + remainder, step, options);
    if (prime !== undefined) return prime;
  }
  throw new RangeError(`found no ${bits}-bit prime with the remainder ${remainder} modulo ${step}`);
}

/** Returns the first suitable prime among start, start + step, and so on. */
function firstPrime(start: bigint, step: bigint, { bits, safe, coprime = 1n }: PrimeOptions): bigint | undefined {
  // A small candidate could itself be one of the divisors.
  const divisors = bits > 16 ? (smallPrimes ??= oddPrimesBelow(SIEVE_LIMIT)) : [];
  const residues = (value: bigint): number[] => divisors.map((divisor) => Number(value % BigInt(divisor)));
  const starts = residues(start);
  const steps = residues(step);
  // If p % d = 1, then d divides (p - 1) / 2.
  const lowest = safe === true ? 2 : 1;
  for (let i = 0; i < WINDOW; i++) {
    if (divisors.some((d, at) => ((starts[at] as number) + i * (steps[at] as number)) % d < lowest)) continue;
    const candidate = start + BigInt(i) * step;
    if (bitLength(candidate) > bits) return undefined;
    if (bitLength(candidate) < bits || gcd(candidate - 1n, coprime) !== 1n) continue;
    if (checkPrimeSync(candidate) && (safe !== true || checkPrimeSync(candidate >> 1n))) return candidate;
  }
  return undefined;
}

function oddPrimesBelow(limit: number): number[] {
  const isComposite = new Uint8Array(limit);
  const primes: number[] = [];
  for (let n = 3; n < limit; n += 2) {
    if (isComposite[n] === 1) continue;
    primes.push(n);
    for (let multiple = n * n; multiple < limit; multiple += n) isComposite[multiple] = 1;
  }
  return primes;
}

/** Returns a safe prime for Diffie-Hellman, with the remainder that OpenSSL requires for the generator. */
export function diffieHellmanPrime(source: RandomSource, bits: number, generator: number): bigint {
  const add = { 2: 24n, 5: 60n }[generator] ?? 12n;
  return randomPrime(source, { bits, safe: true, add, rem: add - 1n });
}
