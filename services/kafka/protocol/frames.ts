/** Splits a byte stream into frames, each of which starts with its length. */
import { MalformedMessage } from './bytes.ts';

/** Kafka's `socket.request.max.bytes`. */
export const MAX_FRAME = 100 * 1024 * 1024;

export class FrameReader {
  /** The bytes from `at` on are unread. `chunks` follow them, and are joined only when they complete a frame. */
  private head: Buffer = Buffer.alloc(0);
  private at = 0;
  private chunks: Buffer[] = [];
  private unread = 0;

  add(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.unread += chunk.length;
  }

  /** @throws MalformedMessage if the next frame is longer than MAX_FRAME. */
  next(): Buffer | undefined {
    if (!this.has(4)) return undefined;
    const length = this.head.readUInt32BE(this.at);
    if (length > MAX_FRAME) throw new MalformedMessage(`a request has ${length} bytes, and the limit is ${MAX_FRAME}`);
    if (!this.has(4 + length)) return undefined;
    this.at += 4 + length;
    this.unread -= 4 + length;
    return this.head.subarray(this.at - length, this.at);
  }

  private has(length: number): boolean {
    if (this.unread < length) return false;
    if (this.head.length - this.at >= length) return true;
    this.head = Buffer.concat([this.head.subarray(this.at), ...this.chunks]);
    this.at = 0;
    this.chunks = [];
    return true;
  }
}

/** Fills in the first four bytes, which the writer of the frame has reserved. */
export function withLength(frame: Buffer): Buffer {
  frame.writeUInt32BE(frame.length - 4);
  return frame;
}
