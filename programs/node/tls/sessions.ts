/** Replaces the sessions of one connection with stand-ins, and expires them by the machine's clock. */
import { toBuffer } from '../../os/tls/der.ts';
import type { RecordReader } from './records.ts';
import { standInsOf, type Endpoint, type Session, type StandIns } from './stand-ins.ts';
import type { MachineServices } from '../../os/base/machine-services.ts';

const SESSION_SIZE = 256;

export class Sessions {
  readonly #machine: MachineServices;
  readonly #standIns: StandIns;
  readonly #ends: () => Pick<Session, 'client' | 'server'>;
  readonly #own: Endpoint;
  /** Sessions of different connections can be equal, depending on the host's clock, so they are not compared. */
  readonly #known: Session[] = [];

  constructor(machine: MachineServices, own: Endpoint, reader: RecordReader, isServer: boolean) {
    this.#machine = machine;
    this.#standIns = standInsOf(machine.run);
    this.#own = own;
    this.#ends = () => (isServer ? { client: reader.peer, server: own } : { client: own, server: reader.peer });
  }

  /** Returns the stand-in of a session. */
  conceal(real: Buffer): Buffer {
    let session = this.#known.find((known) => known.real.equals(real));
    if (session === undefined) {
      const ends = this.#ends();
      const expires = this.#machine.wall() + (ends.server ?? this.#own).sessionLifetime;
      session = { real, standIn: this.#standIns.uniqueBytes(SESSION_SIZE).toString('latin1'), expires, ...ends };
      this.#known.push(session);
      this.#standIns.sessions.set(session.standIn, session);
    }
    return Buffer.from(session.standIn, 'latin1');
  }

  /** Returns the real session to resume, or undefined if it has expired. Anything but a stand-in is returned as it is. */
  offer(given: unknown): unknown {
    const session = ArrayBuffer.isView(given) && this.#standIns.sessions.get(toBuffer(given).toString('latin1'));
    if (!session) return given;
    if (this.#machine.wall() > session.expires) return undefined;
    this.#known.push(session);
    this.#own.offered = session;
    return session.real;
  }
}
