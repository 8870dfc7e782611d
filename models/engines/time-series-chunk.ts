/**
 * The compressed encoding of a series' samples (Pelkonen et al., "Gorilla: A fast, scalable, in-memory time series
 * database", VLDB 2015).
 *
 * Timestamps use delta-of-delta encoding: samples arrive at regular intervals, so most take one bit. Each value is
 * XORed with the previous one: an equal value takes one bit, and a similar value takes only the bits between the
 * leading and trailing zeros. The paper leaves two details open. Here a delta-of-delta is stored as an offset from the
 * lowest value of its class, and the count of leading zeros is capped at 31 to fit its five bits.
 */
import { ConfigError, wholeNumber } from '../../sim/index.ts';
import {
  BitReader,
  bitsOfDouble,
  BitWriter,
  doubleOfBits,
  leadingZeros,
  shiftedDown,
  shiftedUp,
  trailingZeros,
  type Wide,
} from './time-series-bits.ts';

/** A timestamp and a value. The timestamp is an integer in a unit that the caller chooses. */
export type Sample = readonly [time: number, value: number];

/** The encoded samples of one series, as plain data. */
export interface SampleChunk {
  /** The start time of the chunk, which is also encoded in its first 64 bits. */
  readonly start: number;
  /** The number of samples. */
  readonly samples: number;
  /**
   * The width of the first delta, in bits. It is 14 as in the paper, or more if the chunk spans over 16,384 time units.
   */
  readonly firstBits: number;
  /** The length of the encoding, in bits. */
  readonly bits: number;
  /** The encoding as 32-bit words, most significant bit first. */
  readonly words: readonly number[];
}

/** The time span that the paper's 14-bit first delta can represent. */
const SPAN = 2 ** 14;

/** The size classes of a delta-of-delta, each with its prefix, its width in bits and its value range. */
const CLASSES = [
  { prefix: 0b10, prefixBits: 2, bits: 7, least: -63, most: 64 },
  { prefix: 0b110, prefixBits: 3, bits: 9, least: -255, most: 256 },
  { prefix: 0b1110, prefixBits: 4, bits: 12, least: -2_047, most: 2_048 },
  { prefix: 0b1111, prefixBits: 4, bits: 32, least: -(2 ** 31) + 1, most: 2 ** 31 },
] as const;

/** The meaningful bits of an XOR result, between its leading and trailing zeros. */
interface Window {
  readonly leading: number;
  readonly length: number;
}

/**
 * Compresses time-ordered samples with the Gorilla encoding. The first sample must be less than `span` time units after
 * `start`.
 *
 * @throws ConfigError if the timestamps are not ascending integers, or two adjacent ones are more than 2^31 apart.
 */
export function encodeSamples(start: number, samples: readonly Sample[], span = SPAN): SampleChunk {
  wholeNumber(start, 'encodeSamples.start', { min: 0, max: Number.MAX_SAFE_INTEGER });
  wholeNumber(span, 'encodeSamples.span', { max: 2 ** 32 });
  const firstBits = Math.max(14, 32 - Math.clz32(span - 1));
  const writer = new BitWriter();
  writer.putWide([Math.floor(start / 2 ** 32), start % 2 ** 32]);
  let before = start;
  let delta = 0;
  let last: Wide = [0, 0];
  let window: Window | undefined;
  for (const [i, [time, value]] of samples.entries()) {
    const next = time - before;
    checkTime(i, time, { before, most: i === 0 ? span - 1 : 2 ** 31 });
    const bits = bitsOfDouble(value);
    if (i === 0) {
      writer.put(next, firstBits);
      writer.putWide(bits);
    } else {
      putDifference(writer, next - delta);
      window = putXor(writer, [(bits[0] ^ last[0]) >>> 0, (bits[1] ^ last[1]) >>> 0], window);
    }
    before = time;
    delta = next;
    last = bits;
  }
  return { start, samples: samples.length, firstBits, bits: writer.bits, words: writer.words };
}

function checkTime(
  i: number,
  time: number,
  { before, most }: { readonly before: number; readonly most: number },
): void {
  const least = i === 0 ? before : before + 1;
  if (Number.isSafeInteger(time) && time >= least && time <= before + most) return;
  throw new ConfigError(`encodeSamples.samples[${i}]`, time, `an integer timestamp from ${least} to ${before + most}`);
}

function putDifference(writer: BitWriter, difference: number): void {
  if (difference === 0) return writer.put(0, 1);
  const found = CLASSES.find(
    ({ least, most }) => difference >= least && difference <= most,
  ) as (typeof CLASSES)[number];
  writer.put(found.prefix, found.prefixBits);
  writer.put(difference - found.least, found.bits);
}

/** Writes an XOR result, and returns the window that the next value may reuse. */
function putXor(writer: BitWriter, xor: Wide, window: Window | undefined): Window | undefined {
  if (xor[0] === 0 && xor[1] === 0) {
    writer.put(0, 1);
    return window;
  }
  const leading = Math.min(31, leadingZeros(xor));
  const trailing = trailingZeros(xor);
  if (window !== undefined && leading >= window.leading && trailing >= 64 - window.leading - window.length) {
    writer.put(0b10, 2);
    writer.putWide(shiftedDown(xor, 64 - window.leading - window.length), window.length);
    return window;
  }
  const length = 64 - leading - trailing;
  writer.put(0b11, 2);
  writer.put(leading, 5);
  // Store 64 as 0: it does not fit into six bits, and a length of 0 never occurs.
  writer.put(length % 64, 6);
  writer.putWide(shiftedDown(xor, trailing), length);
  return { leading, length };
}

/** Decodes a chunk that `encodeSamples` produced. */
export function decodeSamples({ samples: count, firstBits, words }: SampleChunk): readonly Sample[] {
  const reader = new BitReader(words);
  const samples: Sample[] = [];
  const [high, low] = reader.takeWide();
  let time = high * 2 ** 32 + low;
  let delta = 0;
  let bits: Wide = [0, 0];
  let window: Window = { leading: 0, length: 64 };
  for (let i = 0; i < count; i++) {
    if (i === 0) {
      delta = reader.take(firstBits);
      bits = reader.takeWide();
    } else {
      delta += takeDifference(reader);
      if (reader.take(1) === 1) {
        if (reader.take(1) === 1) window = { leading: reader.take(5), length: reader.take(6) || 64 };
        const [up, down] = shiftedUp(reader.takeWide(window.length), 64 - window.leading - window.length);
        bits = [(bits[0] ^ up) >>> 0, (bits[1] ^ down) >>> 0];
      }
    }
    time += delta;
    samples.push([time, doubleOfBits(bits)]);
  }
  return samples;
}

function takeDifference(reader: BitReader): number {
  if (reader.take(1) === 0) return 0;
  let at = 0;
  while (at < CLASSES.length - 1 && reader.take(1) === 1) at++;
  const { bits, least } = CLASSES[at] as (typeof CLASSES)[number];
  return reader.take(bits) + least;
}
