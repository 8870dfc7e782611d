/**
 * Bloom filters (B. Bloom, "Space/time trade-offs in hash coding with allowable errors", CACM 1970) store a set of keys
 * in a few bits per key. There are no false negatives. The false positive rate is (1 − e^(−kn/m))^k for n keys, m bits
 * and k hashes.
 *
 * The k hashes derive from two MurmurHash3 values. Cassandra and LevelDB add one to the other k times (Kirsch and
 * Mitzenmacher, "Less hashing, same performance", 2006). That works well for many keys, but with 30 keys and 20 bits
 * per key it gives 2.5 times the predicted false positive rate. This implementation therefore mixes each sum again.
 */
import { checkOptions, maths, numberWithin, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { murmur3, fmix32 } from '../hashing/murmur3.ts';

export interface BloomFilterOptions {
  /**
   * The number of bits per key (m/n). Must be positive.
   * @defaultValue `10`
   */
  readonly bitsPerKey?: number;
  /**
   * The number of hash functions (k). At least 1.
   * @defaultValue (m/n) ln 2, rounded, which minimises false positives.
   */
  readonly hashes?: number;
}

export const BLOOM_FILTER_OPTIONS: OptionFields<BloomFilterOptions> = { bitsPerKey: true, hashes: true };

/** A Bloom filter as plain data, so that it can be part of a node's state. */
export interface BloomFilter {
  /** The number of bits (m). */
  readonly size: number;
  /** The number of hash functions (k). */
  readonly hashes: number;
  /** The bits, as 32-bit words. */
  readonly words: readonly number[];
}

const SECOND_SEED = 0x9747b28c;

/**
 * Creates a Bloom filter that contains the given keys.
 *
 * @throws ConfigError if an option is invalid.
 */
export function bloomFilter(keys: readonly string[], options: BloomFilterOptions = {}): BloomFilter {
  checkOptions(options, BLOOM_FILTER_OPTIONS, 'bloomFilter');
  const { bitsPerKey = 10 } = options;
  numberWithin(bitsPerKey, 'bloomFilter.bitsPerKey', { above: 0, max: 1_000 });
  const { hashes = optimalHashCount(bitsPerKey) } = options;
  wholeNumber(hashes, 'bloomFilter.hashes', { max: 100 });
  const size = Math.max(1, Math.ceil(keys.length * bitsPerKey));
  const words = Array.from({ length: Math.ceil(size / 32) }, () => 0);
  for (const key of keys)
    for (const place of placesOf(key, size, hashes))
      words[place >>> 5] = (words[place >>> 5] as number) | (1 << (place & 31));
  return { size, hashes, words };
}

/** Returns false if the key is definitely not in the Bloom filter, and true if it may be. */
export function mayContain({ size, hashes, words }: BloomFilter, key: string): boolean {
  for (const place of placesOf(key, size, hashes))
    if (((words[place >>> 5] as number) & (1 << (place & 31))) === 0) return false;
  return true;
}

/** Returns the number of hash functions that minimises a Bloom filter's false positive rate: (m/n) ln 2, rounded. */
export const optimalHashCount = (bitsPerKey: number): number => Math.max(1, Math.round(bitsPerKey * maths.LN2));

/** Returns the theoretical false positive rate of a Bloom filter: (1 − e^(−kn/m))^k. */
export const falsePositiveRate = (bitsPerKey: number, hashes: number): number =>
  maths.pow(1 - maths.exp(-hashes / bitsPerKey), hashes);

function placesOf(key: string, size: number, hashes: number): readonly number[] {
  const first = murmur3(key);
  const second = murmur3(key, SECOND_SEED);
  const places: number[] = [];
  for (let i = 0; i < hashes; i++) places.push(fmix32(first ^ fmix32(second + i)) % size);
  return places;
}
