/**
 * Cuts and joins the chunks of a body as its reader gets them, because HTTP does not preserve their boundaries.
 *
 * A body that has arrived in one message is cut within one turn, so that a proxy still passes it on in one message.
 * The pieces of a streamed body take a little time, in which other events can happen and the connection can break.
 */
import { Delay, type NodeLoop } from '../async/node-loop.ts';
import { ms, us, type Micros } from '../base/time.ts';
import type { RandomStream } from '../random/stream.ts';

/** Node reads at most this many bytes from a socket at once. */
const LONGEST_CHUNK = 65_536;
const CUT_CHANCE = 0.5;
const JOIN_CHANCE = 0.3;
/** The longest time between two pieces, and the longest for which a chunk waits for others. */
const PIECE_GAP = us(100);
const JOIN_WAIT = ms(1);
/** A length prefix or a terminator is within this many bytes of an end. */
const EDGE = 4;

export interface ChunkSource {
  /** Returns the next bytes, or undefined at the end. */
  read(): Promise<Uint8Array | undefined>;
  /** Returns the number of reads that would not have to wait, or undefined if the body has broken off. */
  ready(): number | undefined;
  readonly isStreamed: boolean;
}

/** Parsers tend to break around a control character, as in CRLF, and inside a character of several bytes. */
const isDelicate = (byte: number): boolean => byte < 0x20 || byte >= 0x80;

/** Returns the length of the first piece of at least two bytes. Every length is possible. */
function sampleCut(bytes: Uint8Array, random: RandomStream): number {
  const last = bytes.length - 1;
  const anywhere = random.between(1, last);
  const place = random.pick(['anywhere', 'delicate', 'edge']);
  if (place === 'anywhere') return anywhere;
  if (place === 'edge') {
    const distance = random.between(1, Math.min(EDGE, last));
    return random.pick([distance, bytes.length - distance]);
  }
  const offset = bytes.subarray(anywhere - 1).findIndex(isDelicate);
  return offset < 0 ? anywhere : Math.min(last, anywhere + offset + random.int(2));
}

export class Chunks {
  private readonly loop: NodeLoop;
  private readonly source: ChunkSource;
  /** The body's name in reports. */
  private readonly name: string;
  private readonly random: RandomStream;
  /** The bytes after the last cut. */
  private rest: Uint8Array | undefined = undefined;

  constructor(loop: NodeLoop, source: ChunkSource, name: string) {
    this.loop = loop;
    this.source = source;
    this.name = name;
    this.random = loop.node.world.freedoms.random(loop.node, 'chunks');
  }

  /** Returns the next chunk, or undefined at the end. */
  async next(): Promise<Uint8Array | undefined> {
    const { rest, source } = this;
    this.rest = undefined;
    if (rest !== undefined && source.isStreamed) await this.wait(PIECE_GAP);
    const bytes = rest !== undefined && source.ready() !== undefined ? rest : await source.read();
    return bytes && this.cut(source.isStreamed ? await this.join(bytes, bytes === rest) : bytes);
  }

  private wait(longest: Micros): Promise<void> {
    return this.loop.wait(new Delay(this.random.between(1, longest)));
  }

  private async join(first: Uint8Array, hasWaited: boolean): Promise<Uint8Array> {
    const { node } = this.loop;
    const { freedoms } = node.world;
    if (first.length >= LONGEST_CHUNK || !freedoms.areLeft || !this.random.chance(JOIN_CHANCE)) return first;
    if (!hasWaited) await this.wait(JOIN_WAIT);
    const count = this.source.ready() ?? 0;
    if (count === 0 || !freedoms.take(node, `gets ${count + 1} chunks of ${this.name} joined into one`)) return first;
    const all = [first];
    while (this.source.ready()) all.push((await this.source.read()) ?? new Uint8Array(0));
    return Buffer.concat(all);
  }

  private cut(bytes: Uint8Array): Uint8Array {
    const { node } = this.loop;
    const most = bytes.subarray(0, LONGEST_CHUNK);
    const length = most.length > 1 && this.random.chance(CUT_CHANCE) ? sampleCut(most, this.random) : most.length;
    if (length === bytes.length) return bytes;
    const text = `gets a chunk of ${this.name} that is cut after ${length} of ${bytes.length} bytes`;
    if (!node.world.freedoms.take(node, text)) return bytes;
    this.rest = bytes.subarray(length);
    return bytes.subarray(0, length);
  }
}
