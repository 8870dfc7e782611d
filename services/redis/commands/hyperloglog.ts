/**
 * HyperLogLog with Redis' hash, string formats and estimator (Ertl, 2017), so that counts equal Redis' own. A sketch has
 * 16,384 registers, which are stored run-length encoded (sparse) or in six bits each (dense).
 */
import type { Call } from '../core/call.ts';
import { ALL_KEYS, KEY, type Args, type CommandTable } from '../core/command.ts';
import { fail, OK, type Reply } from '../protocol/reply.ts';

export const HYPERLOGLOG_COMMANDS: CommandTable = {
  pfadd: [-2, 'write denyoom fast', KEY, pfadd],
  pfcount: [-2, 'readonly', ALL_KEYS, pfcount],
  pfmerge: [-2, 'write denyoom', ALL_KEYS, pfmerge],
};

const REGISTERS = 16_384;
const HEADER = 16;
const DENSE_LENGTH = HEADER + (REGISTERS * 6) / 8;
const MAX_RANK = 51;

class Sketch {
  readonly registers = new Uint8Array(REGISTERS);
  isDense = false;

  /** Takes the maximum with a key's registers. Returns whether the key exists. */
  merge(call: Call, key: string): boolean {
    const text = call.string(key);
    if (text === undefined) return false;
    const isDense = text[4] === '\0' && text.length === DENSE_LENGTH;
    if (!text.startsWith('HYLL') || text.length < HEADER || !(isDense || text[4] === '\x01'))
      fail('WRONGTYPE Key is not a valid HyperLogLog string value.');
    this.isDense ||= isDense;
    let index = 0;
    for (; isDense && index < REGISTERS; index++) {
      const at = HEADER + ((index * 6) >> 3);
      this.raise(index, ((text.charCodeAt(at) | (text.charCodeAt(at + 1) << 8)) >> ((index * 6) & 7)) & 63);
    }
    for (let at = HEADER; !isDense && at < text.length;) {
      const code = text.charCodeAt(at++);
      if (code < 128) index += 1 + (code < 64 ? code : ((code & 63) << 8) | text.charCodeAt(at++));
      else for (let run = 0; run <= (code & 3); run++) this.raise(index++, ((code >> 2) & 31) + 1);
    }
    return index === REGISTERS || fail('INVALIDOBJ Corrupted HLL object detected');
  }

  private raise(index: number, rank: number): boolean {
    const isHigher = rank > (this.registers[index] ?? rank);
    if (isHigher) this.registers[index] = rank;
    return isHigher;
  }

  add(element: string): boolean {
    const hash = murmurHash(element);
    const rest = ((hash >> 14n) | (1n << 50n)).toString(2);
    return this.raise(Number(hash & 16_383n), rest.length - rest.lastIndexOf('1'));
  }

  /** The header marks the cached count as stale. */
  save(call: Call, key: string): void {
    const sparse = this.isDense ? undefined : this.sparse();
    const fits = sparse !== undefined && HEADER + sparse.length <= call.server.config.number('hll-sparse-max-bytes');
    const body = Buffer.from(fits ? sparse : this.dense()).toString('latin1');
    call.db.put(key, `HYLL${fits ? '\x01' : '\0'}${'\0'.repeat(10)}\x80${body}`);
    call.changed(key, 'pfadd');
  }

  private sparse(): Uint8Array | undefined {
    const { registers } = this;
    const codes: number[] = [];
    for (let index = 0, run = 1; index < REGISTERS; index += run, run = 1) {
      const rank = registers[index] as number;
      if (rank > 32) return undefined;
      while (registers[index + run] === rank && (rank === 0 || run < 4)) run++;
      if (rank > 0) codes.push(128 | ((rank - 1) << 2) | (run - 1));
      else codes.push(...(run > 64 ? [64 | ((run - 1) >> 8), (run - 1) & 255] : [run - 1]));
    }
    return Uint8Array.from(codes);
  }

  private dense(): Uint8Array {
    const bytes = new Uint8Array(DENSE_LENGTH - HEADER);
    this.registers.forEach((rank, index) => {
      const at = (index * 6) >> 3;
      const shifted = rank << ((index * 6) & 7);
      bytes[at] = (bytes[at] as number) | shifted;
      if (shifted > 255) bytes[at + 1] = shifted >> 8;
    });
    return bytes;
  }

  estimate(): number {
    const counts = new Uint32Array(64);
    for (const rank of this.registers) counts[rank] = (counts[rank] as number) + 1;
    const share = (rank: number): number => (counts[rank] as number) / REGISTERS;
    let sum = tau(1 - share(MAX_RANK));
    for (let rank = MAX_RANK - 1; rank >= 1; rank--) sum = (sum + share(rank)) / 2;
    return Math.round(REGISTERS / (2 * Math.LN2) / (sum + sigma(share(0))));
  }
}

function sigma(x: number): number {
  if (x === 1) return Infinity;
  let sum = x;
  for (let power = x * x, weight = 1; sum + power * weight !== sum; power *= power, weight *= 2) sum += power * weight;
  return sum;
}

function tau(x: number): number {
  if (x === 0 || x === 1) return 0;
  let sum = 1 - x;
  for (let root = Math.sqrt(x), weight = 0.5; root < 1 && weight > 0; root = Math.sqrt(root), weight /= 2)
    sum -= (1 - root) * (1 - root) * weight;
  return sum / 3;
}

/** MurmurHash64A with Redis' seed. */
function murmurHash(text: string): bigint {
  const mix = (value: bigint): bigint => BigInt.asUintN(64, value * 0xc6a4_a793_5bd1_e995n);
  const fold = (value: bigint): bigint => value ^ (value >> 47n);
  const bytes = Buffer.from(text + '\0'.repeat(7), 'latin1');
  let hash = 0xadc8_3b19n ^ mix(BigInt(text.length));
  for (let at = 0; at < text.length; at += 8) {
    const word = bytes.readBigUInt64LE(at);
    hash = mix(hash ^ (at + 8 <= text.length ? mix(fold(mix(word))) : word));
  }
  return fold(mix(fold(hash)));
}

function pfadd(call: Call, [key, ...elements]: Args): Reply {
  const sketch = new Sketch();
  const exists = sketch.merge(call, key);
  if (elements.filter((element) => sketch.add(element)).length === 0 && exists) return 0;
  sketch.save(call, key);
  return 1;
}

function unionOf(call: Call, keys: Args): Sketch {
  const sketch = new Sketch();
  for (const key of keys) sketch.merge(call, key);
  return sketch;
}

function pfcount(call: Call, keys: Args): Reply {
  return unionOf(call, keys).estimate();
}

function pfmerge(call: Call, keys: Args): Reply {
  unionOf(call, keys).save(call, keys[0]);
  return OK;
}
