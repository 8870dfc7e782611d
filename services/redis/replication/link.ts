/** A connection that a replica or a Sentinel opens to another server. */
import type * as net from 'node:net';
import type { RedisServer } from '../core/server.ts';
import { encodeCommand } from '../protocol/encode.ts';
import { ReplyParser } from '../protocol/parse.ts';
import type { Reply } from '../protocol/reply.ts';

type Callback = (reply: Reply) => void;

export interface Address {
  readonly ip: string;
  readonly port: number;
}

export class Link {
  readonly openedAt: number;
  /** The callbacks of the commands that await a reply. Callers keep the list short. */
  readonly pending: (Callback | undefined)[] = [];
  private readonly socket: net.Socket;

  /** Commands can be sent at once. `onPush` gets the replies that belong to no command. */
  constructor(server: RedisServer, { ip, port }: Address, onPush?: Callback, onClose?: () => void) {
    const parser = new ReplyParser();
    const receive = (text: string): void => {
      parser.add(text);
      for (let reply; !this.isClosed && (reply = parser.next()) !== undefined;)
        (this.pending.length > 0 ? this.pending.shift() : onPush)?.(reply);
    };
    this.openedAt = server.now;
    this.socket = server.host
      .require<typeof net>('net')
      .connect({ host: ip, port, noDelay: true })
      .on('error', () => undefined)
      .on('end', () => this.close())
      .on('close', () => onClose && server.turn(onClose))
      .on('data', (bytes: Buffer) => server.turn(() => receive(bytes.toString('latin1'))));
  }

  get isClosed(): boolean {
    return this.socket.destroyed;
  }

  send(words: readonly string[], callback?: Callback): void {
    this.pending.push(callback);
    this.notify(words);
  }

  /** Sends a command that has no reply. */
  notify(words: readonly string[]): void {
    if (!this.isClosed) this.socket.write(encodeCommand(words), 'latin1');
  }

  /** Sends a transaction, and ignores its result. */
  transact(commands: readonly (readonly string[])[]): void {
    this.socket.cork();
    for (const words of [['MULTI'], ...commands, ['EXEC']]) this.send(words);
    this.socket.uncork();
  }

  close(): void {
    this.socket.destroy();
  }
}
