/** Reads a stream through a valve, for a program that polls its sockets. */
import type { ByteStream, Input, Valve } from '../../os/network/network.ts';

export class ValveReader {
  private readonly stream: ByteStream;
  private readonly valve: Valve;
  private readonly admitted: Input[] = [];
  /** Whether the valve has got the end of the stream, and whether the program has. */
  private hasArrived = false;
  private hasEnded = false;

  constructor(stream: ByteStream, valve: Valve) {
    this.stream = stream;
    this.valve = valve;
  }

  get isReadable(): boolean {
    const { stream, admitted } = this;
    while (admitted.length === 0 && !this.hasArrived && stream.isReadable) {
      const input = stream.read(Infinity);
      this.hasArrived = typeof input === 'number';
      this.valve.admit(input, (own) => admitted.push(own));
    }
    return this.hasEnded || admitted.length > 0;
  }

  read(limit: number): Input {
    const input = this.admitted.shift() ?? this.stream.read(limit);
    if (typeof input === 'number') this.hasEnded = true;
    if (typeof input === 'number' || input.length <= limit) return input;
    this.admitted.unshift(input.slice(limit));
    return input.slice(0, limit);
  }
}
