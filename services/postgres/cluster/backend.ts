/** A connection to a real backend. */
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import type { Awaited, Login } from '../engine/engine.ts';
import {
  Completion,
  errorIn,
  fieldsOf,
  int32,
  message,
  MessageReader,
  textRows,
  typeOf,
  mapRow,
} from '../engine/wire.ts';
import { CLUSTER_FOLDER, SHOWN_FOLDER } from '../sql/settings.ts';

/** The SQLSTATE of the notice with which `orrery_call` announces itself. */
export const CALL_STATE = 'OR000';

const PROTOCOL_VERSION = 3 << 16;

/** Replaces the cluster's folder where SQL cannot: in errors and in the rows of SHOW. */
function withShownFolder(one: Buffer): Buffer {
  const type = typeOf(one);
  const shown = (text: string): string => text.replace(new RegExp(CLUSTER_FOLDER, 'g'), SHOWN_FOLDER);
  if (type === 'E' || type === 'N')
    return message(
      type,
      ...one
        .toString('utf8', 5, one.length - 1)
        .split('\0')
        .map(shown),
    );
  return type === 'D' ? mapRow(one, shown) : one;
}

export class Backend {
  /** The real process id. It is 0 until the login has succeeded. */
  pid = 0;
  state: 'running' | 'idle' | 'blocked' | 'calling' | 'closed' = 'running';
  call = '';
  readonly #socket: Socket;
  readonly #reader = new MessageReader();
  #output: Buffer[] = [];
  #completion = new Completion('ready');
  #changed: (() => void) | undefined;

  constructor(path: string, { parameters, password = '' }: Login) {
    this.#socket = connect(path)
      .on('error', () => undefined)
      .on('close', () => this.#enter('closed'))
      .on('data', (chunk: Buffer) => {
        this.#reader.push(chunk);
        for (let one; (one = this.#reader.next()) !== undefined;) this.#receive(one, password);
      });
    this.#socket.write(message('', int32(PROTOCOL_VERSION), ...Object.entries(parameters).flat(), ''));
  }

  get isRunning(): boolean {
    return this.state === 'running';
  }

  /** Returns the CPU time of the process in milliseconds. Outside Linux, it returns the real time. */
  cpuTime(): number {
    if (process.platform !== 'linux') return performance.now();
    try {
      const fields = readFileSync(`/proc/${this.pid}/stat`, 'latin1').split(' ');
      return (Number(fields[13]) + Number(fields[14])) * 10;
    } catch {
      return NaN;
    }
  }

  send(input: Uint8Array, awaited: Awaited): void {
    if (this.state === 'closed') return;
    this.state = 'running';
    this.#completion = new Completion(awaited);
    this.#socket.write(input);
  }

  signal(name: NodeJS.Signals): void {
    if (this.pid > 0 && this.state !== 'closed') process.kill(this.pid, name);
  }

  /** Resolves when the state changes, or after `ms`. */
  change(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#changed = () => (clearTimeout(timer), resolve());
    });
  }

  takeOutput(): Buffer[] {
    const output = this.#output;
    this.#output = [];
    return output;
  }

  /** Returns the rows of the response to the login or to the last input, and throws its error. */
  async rows(): Promise<(string | null)[][]> {
    while (this.isRunning) await this.change(1_000);
    const output = this.takeOutput();
    const error = errorIn(output);
    if (error !== undefined) throw new Error(`PostgreSQL rejected a request of Orrery: ${error['M']}`);
    if (this.state === 'closed') throw new Error('the PostgreSQL process has ended unexpectedly');
    return textRows(output);
  }

  query(sql: string): Promise<(string | null)[][]> {
    this.send(message('Q', sql), 'ready');
    return this.rows();
  }

  /** A backend closes its socket last, after it has released its locks. */
  async end(): Promise<void> {
    const isStopped = this.state === 'blocked';
    if (this.state === 'idle') this.#socket.end();
    else this.signal('SIGTERM');
    if (isStopped) this.signal('SIGCONT');
    while (this.state !== 'closed') await this.change(1_000);
  }

  #receive(one: Buffer, password: string): void {
    const type = typeOf(one);
    if (type === 'R' && one.readInt32BE(5) !== 0) return void this.#socket.write(message('p', password));
    if (type === 'K') this.pid = one.readInt32BE(5);
    if (type === 'N' && fieldsOf(one)['C'] === CALL_STATE) {
      this.call = fieldsOf(one)['M'] ?? '';
      return this.#enter('calling');
    }
    this.#output.push(one.includes('/orrery-pg-') ? withShownFolder(one) : one);
    // After a fatal error, only the end of the connection shows that the locks are released.
    const isFatal = type === 'E' && fieldsOf(one)['V'] !== 'ERROR';
    if (this.isRunning && !isFatal && this.#completion.endsWith(type)) this.#enter('idle');
  }

  #enter(state: Backend['state']): void {
    this.state = state;
    this.#changed?.();
  }
}
