/** The descriptors of the standard streams and of signals. */
import { StringDecoder } from 'node:string_decoder';
import { ByteQueue } from '../os/network/byte-queue.ts';
import { ERRNO, FileType } from './abi.ts';
import type { Descriptor } from './descriptor.ts';

abstract class Pipe implements Descriptor {
  readonly type: number = FileType.unknown;
  flags = 0;

  read(_target: Buffer, _at: number, _length: number): number {
    return -ERRNO.EBADF;
  }
  write(_source: Buffer, _at: number, _length: number): number {
    return -ERRNO.EBADF;
  }
  isReadable(): boolean {
    return true;
  }
  isWritable(): boolean {
    return true;
  }
  close(): void {}
}

export class InputPipe extends Pipe {
  private readonly queue = new ByteQueue();
  /** Whether more data can arrive. */
  private isOpen: boolean;

  constructor(isOpen: boolean) {
    super();
    this.isOpen = isOpen;
  }

  /** Adds bytes, given as a latin1 string. */
  push(bytes: string): void {
    if (this.isOpen) this.queue.push(bytes);
  }

  override read(target: Buffer, at: number, length: number): number {
    if (length === 0) return 0;
    return this.isReadable() ? target.write(this.queue.take(length), at, 'latin1') : -ERRNO.EAGAIN;
  }

  override isReadable(): boolean {
    return this.queue.size > 0 || !this.isOpen;
  }

  override close(): void {
    this.isOpen = false;
  }
}

export class OutputPipe extends Pipe {
  /** A character may be split between two writes. */
  private readonly decoder = new StringDecoder();
  private isAtCharacter = true;
  private readonly print: (text: string) => void;

  constructor(print: (text: string) => void) {
    super();
    this.print = print;
  }

  override write(source: Buffer, at: number, length: number): number {
    if (length === 0) return 0;
    const endsInAscii = (source[at + length - 1] as number) < 128;
    const isWhole = this.isAtCharacter && endsInAscii;
    this.isAtCharacter = endsInAscii;
    this.print(
      isWhole ? source.toString('utf8', at, at + length) : this.decoder.write(source.subarray(at, at + length)),
    );
    return length;
  }
}
