/** The start-up phase of a connection: encryption requests, cancel requests and the password. */
import type { Socket } from 'node:net';
import type { Login } from '../engine/engine.ts';
import {
  Cursor,
  errorMessage,
  fatalMessage,
  int32,
  message,
  MessageReader,
  ProtocolError,
  typeOf,
  type Fields,
} from '../engine/wire.ts';
import { fatal } from './errors.ts';

export interface Listener {
  readonly needsPassword: boolean;
  /** Returns the reason why the server accepts no connection now. */
  rejection(): Fields | undefined;
  /** Returns whether the server has accepted a request for TLS. A new `Connection` then gets the cleartext. */
  startTls(socket: Socket): boolean;
  noteStartUp(socket: Socket): void;
  cancel(pid: number, key: number): void;
  /** Returns the receiver of the client's messages, or undefined if the login has failed. */
  login(socket: Socket, login: Login): ((messages: readonly Buffer[]) => void) | undefined;
}

const CANCEL_REQUEST = 80_877_102;
const SSL_REQUEST = 80_877_103;
const GSSENC_REQUEST = 80_877_104;
const CLEARTEXT_PASSWORD = 3;
const MAX_STARTUP_BYTES = 10_000;
const TERMINATE = message('X');

export class Connection {
  readonly #socket: Socket;
  readonly #listener: Listener;
  readonly #reader = new MessageReader();
  #parameters: Login['parameters'] | undefined;
  #deliver: ((messages: readonly Buffer[]) => void) | undefined;
  #isClosed = false;

  constructor(socket: Socket, listener: Listener) {
    this.#socket = socket;
    this.#listener = listener;
  }

  receive(chunk: Buffer): void {
    if (this.#isClosed) return;
    this.#reader.push(chunk);
    const messages: Buffer[] = [];
    try {
      while (!this.#isClosed) {
        const limit = this.#deliver === undefined ? MAX_STARTUP_BYTES : undefined;
        const one = this.#reader.next(this.#parameters === undefined ? 0 : 1, limit);
        if (one === undefined) break;
        if (this.#deliver !== undefined) messages.push(one);
        else if (this.#parameters === undefined) this.#start(one);
        else if (typeOf(one) === 'p') this.#logIn(this.#parameters, new Cursor(one).string());
        else throw new ProtocolError(`expected password response, got message type ${one[0]}`);
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      if (this.#deliver === undefined) return this.#close(fatalMessage('08P01', error.message));
      this.#isClosed = true;
      messages.push(TERMINATE);
    }
    if (messages.length > 0) this.#deliver?.(messages);
  }

  /** As in PostgreSQL, a backend notices that its client has gone only when it reads again. */
  ended(): void {
    if (this.#isClosed) return;
    if (this.#deliver === undefined) return this.#close();
    this.#isClosed = true;
    this.#deliver([TERMINATE]);
  }

  #start(packet: Buffer): void {
    const cursor = new Cursor(packet, 4);
    const code = cursor.int32();
    if (code === SSL_REQUEST && this.#listener.startTls(this.#socket)) {
      this.#isClosed = true;
      return;
    }
    if (code === SSL_REQUEST || code === GSSENC_REQUEST) return void this.#socket.write('N');
    if (code === CANCEL_REQUEST) {
      this.#listener.cancel(cursor.int32(), cursor.int32());
      return this.#close();
    }
    this.#listener.noteStartUp(this.#socket);
    const major = code >>> 16;
    const minor = code & 0xffff;
    if (major !== 3)
      return this.#close(
        fatalMessage('0A000', `unsupported frontend protocol ${major}.${minor}: server supports 3.0 to 3.0`),
      );
    const entries: [string, string][] = [];
    for (let name; (name = cursor.string()) !== '';) entries.push([name, cursor.string()]);
    const extensions = entries.map(([name]) => name).filter((name) => name.startsWith('_pq_.'));
    if (minor > 0 || extensions.length > 0)
      this.#socket.write(message('v', int32(3 << 16), int32(extensions.length), ...extensions));
    const { user, database, ...rest } = Object.fromEntries(entries.filter(([name]) => !name.startsWith('_pq_.')));
    const rejection = user
      ? this.#listener.rejection()
      : fatal('28000', 'no PostgreSQL user name specified in startup packet');
    if (rejection !== undefined) return this.#close(errorMessage(rejection));
    this.#parameters = { ...rest, user: user as string, database: database || (user as string) };
    if (this.#listener.needsPassword) this.#socket.write(message('R', int32(CLEARTEXT_PASSWORD)));
    else this.#logIn(this.#parameters, undefined);
  }

  #logIn(parameters: Login['parameters'], password: string | undefined): void {
    const rejection = this.#listener.rejection();
    if (rejection !== undefined) return this.#close(errorMessage(rejection));
    this.#deliver = this.#listener.login(this.#socket, { parameters, password });
    this.#isClosed = this.#deliver === undefined;
  }

  #close(last: Buffer = Buffer.alloc(0)): void {
    this.#isClosed = true;
    if (this.#socket.writable) this.#socket.end(last);
  }
}
