/** Follows a connection's messages to learn the types of its statements' parameters and columns. */
import { Cursor, typeOf } from './wire.ts';

/** OIDs of types. They are filled in when the server describes the statement. */
export interface Types {
  parameters: readonly number[];
  columns: readonly number[];
}

const unknownTypes = (): Types => ({ parameters: [], columns: [] });

export class TypeTracker {
  /** By the target of a Describe message: `S` or `P`, and the name. */
  readonly #targets = new Map<string, Types>();
  /** The descriptions and ReadyForQuery messages that the server has yet to send. */
  readonly #awaited: (Types | 'ready')[] = [];

  ofPortal(name: string): Types | undefined {
    return this.#targets.get(`P${name}`);
  }

  /** @throws ProtocolError */
  fromClient(one: Buffer): void {
    const type = typeOf(one);
    const cursor = new Cursor(one);
    const targets = this.#targets;
    if (type === 'P') {
      const name = cursor.string();
      // Skips the text of the statement.
      cursor.string();
      // The count is ignored, so that it is left to the server to reject a wrong one.
      const oids = cursor.bytes().subarray(2);
      const parameters = Array.from({ length: oids.length >> 2 }, (_, i) => oids.readInt32BE(4 * i));
      targets.set(`S${name}`, { parameters, columns: [] });
    } else if (type === 'B') targets.set(`P${cursor.string()}`, targets.get(`S${cursor.string()}`) ?? unknownTypes());
    else if (type === 'C') targets.delete(cursor.string());
    else if (type === 'D') this.#awaited.push(targets.get(cursor.string()) ?? unknownTypes());
    else if ('QSF'.includes(type)) this.#awaited.push('ready');
  }

  fromServer(one: Buffer): void {
    const type = typeOf(one);
    const awaited = this.#awaited;
    const [next = 'ready'] = awaited;
    // The server ignores a Sync during COPY.
    if (type === 'Z' || type === 'G') awaited.splice(0, awaited.indexOf('ready') + 1);
    if (next === 'ready' || !'tTn'.includes(type)) return;
    const cursor = new Cursor(one);
    if (type === 't') next.parameters = cursor.list(() => cursor.int32());
    else awaited.shift();
    if (type === 'T') next.columns = cursor.list(() => (cursor.string(), cursor.bytes(18).readInt32BE(6)));
  }
}
