/**
 * Bloom filters (B. Bloom, "Space/time trade-offs in hash coding with allowable errors", CACM 1970): a set of keys in a few bits
 * each. It may say "maybe" to a key that was never put in, with probability (1 − e^(−kn/m))^k for n keys, m bits and k hashes; it
 * never says "no" to one that was.
 *
 * The k hashes are made of two MurmurHash3. Cassandra and LevelDB add one to the other k times (Kirsch and Mitzenmacher, "Less hashing,
 * same performance", 2006), which is as good for many keys; of 30 keys with 20 bits each it says "maybe" two and a half times as often as
 * the formula. So each sum is stirred here.
 */
import { checkOptions, maths, numberWithin, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { murmur3, stirred } from '../hashing/murmur3.ts';

export interface BloomFilterOptions {
  /** m/n, bits for each key, above 0. Default 10. */
  readonly bitsPerKey?: number;
  /** k, hashes of a key, from 1 on. Default (m/n) ln 2 rounded, which makes false positives rarest. */
  readonly hashes?: number;
}

export const BLOOM_FILTER_OPTIONS: OptionFields<BloomFilterOptions> = { bitsPerKey: true, hashes: true };

/** Plain data, so that it can be part of a node's state. */
export interface BloomFilter {
  /** m. */
  readonly size: number;
  /** k. */
  readonly hashes: number;
  /** 32 bits in each. */
  readonly words: readonly number[];
}

const SECOND_SEED = 0x9747b28c;

/** Throws ConfigError naming the option. */
export function bloomFilter(keys: readonly string[], options: BloomFilterOptions = {}): BloomFilter {
  checkOptions(options, BLOOM_FILTER_OPTIONS, 'bloomFilter');
  const { bitsPerKey = 10 } = options;
  numberWithin(bitsPerKey, 'bloomFilter.bitsPerKey', { above: 0, most: 1_000 });
  const { hashes = bestHashes(bitsPerKey) } = options;
  wholeNumber(hashes, 'bloomFilter.hashes', { most: 100 });
  const size = Math.max(1, Math.ceil(keys.length * bitsPerKey));
  const words = Array.from({ length: Math.ceil(size / 32) }, () => 0);
  for (const key of keys)
    for (const place of placesOf(key, size, hashes))
      words[place >>> 5] = (words[place >>> 5] as number) | (1 << (place & 31));
  return { size, hashes, words };
}

/** False: the key is not in the set. True: it may be. */
export function mayContain({ size, hashes, words }: BloomFilter, key: string): boolean {
  for (const place of placesOf(key, size, hashes))
    if (((words[place >>> 5] as number) & (1 << (place & 31))) === 0) return false;
  return true;
}

/** k = (m/n) ln 2, rounded. */
export const bestHashes = (bitsPerKey: number): number => Math.max(1, Math.round(bitsPerKey * maths.LN2));

/** (1 − e^(−kn/m))^k. */
export const falsePositiveRate = (bitsPerKey: number, hashes: number): number =>
  maths.pow(1 - maths.exp(-hashes / bitsPerKey), hashes);

function placesOf(key: string, size: number, hashes: number): readonly number[] {
  const first = murmur3(key);
  const second = murmur3(key, SECOND_SEED);
  const places: number[] = [];
  for (let i = 0; i < hashes; i++) places.push(stirred(first ^ stirred(second + i)) % size);
  return places;
}
