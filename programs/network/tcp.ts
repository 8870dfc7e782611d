/** A machine's TCP stack: its listening ports and its connections. */
import { uv } from '../node/uv.ts';
import { Connection, keyOf, type ConnectionTable, type Ends, type Reader } from './connection.ts';
import type { Network } from './network.ts';
import type { Segment } from './segment.ts';

/** Accepts the connections to a port. */
export interface Listener {
  /** Called when a connection is open. It must set the connection's reader. */
  accept(connection: Connection): void;
}

const FIRST_FREE_PORT = 32768;
const LAST_FREE_PORT = 60999;

export class Tcp {
  private readonly network: Network;
  private readonly listeners = new Map<number, Listener>();
  private readonly table: ConnectionTable = { all: new Map(), owing: new Set(), hasChanged: false };
  private lastPort = FIRST_FREE_PORT - 1;
  private portsChanged = false;

  constructor(network: Network) {
    this.network = network;
  }

  /** Whether ports or connections have changed since this flag was last cleared. */
  get hasChanged(): boolean {
    return this.portsChanged || this.table.hasChanged;
  }
  set hasChanged(value: boolean) {
    this.portsChanged = value;
    this.table.hasChanged = value;
  }

  get connections(): Iterable<Ends> {
    return this.table.all.values();
  }

  get ports(): Iterable<number> {
    return this.listeners.keys();
  }

  /** Returns an unused ephemeral port. */
  freePort(): number {
    const used = new Set([...this.listeners.keys(), ...[...this.table.all.values()].map(({ port }) => port)]);
    do this.lastPort = this.lastPort >= LAST_FREE_PORT ? FIRST_FREE_PORT : this.lastPort + 1;
    while (used.has(this.lastPort));
    return this.lastPort;
  }

  /** Returns 0, or a libuv error number. */
  listen(port: number, listener: Listener): number {
    if (this.listeners.has(port)) return uv('EADDRINUSE');
    this.listeners.set(port, listener);
    this.portsChanged = true;
    return 0;
  }

  unlisten(port: number, listener: Listener): void {
    if (this.listeners.get(port) !== listener) return;
    this.listeners.delete(port);
    this.portsChanged = true;
  }

  connect(ends: Ends, reader: Reader): Connection {
    const connection = new Connection(this.network, ends, 'connecting', this.table);
    connection.reader = reader;
    return connection;
  }

  receive(segment: Segment): void {
    const { source: peer, from: peerPort, to: port, kind } = segment;
    const ends: Ends = { port, peer, peerPort };
    const connection = this.table.all.get(keyOf(ends));
    const listener = this.listeners.get(port);
    if (connection !== undefined) connection.receive(segment);
    else if (kind === 'connect' && listener !== undefined) this.take(ends, listener);
    else if (kind !== 'reset')
      this.network.transmit(peer, { source: this.network.address, kind: 'reset', from: port, to: peerPort });
  }

  private take(ends: Ends, listener: Listener): void {
    const connection = new Connection(this.network, ends, 'accepting', this.table);
    connection.reader = {
      isReading: false,
      opened: () => listener.accept(connection),
      received: () => undefined,
      ended: () => undefined,
      failed: () => undefined,
      acknowledged: () => undefined,
    };
  }

  /** Sends the pending acknowledgements at the end of a turn. */
  settle(): void {
    for (const connection of this.table.owing) connection.settle();
  }
}
