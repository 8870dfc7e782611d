/** Parses a ClientHello, the first message of a handshake. Bytes are latin1 strings. */

export const EXTENSION = { ocsp: 5, padding: 21, ticket: 35, preSharedKey: 41, keyShare: 51 } as const;

export interface ClientHello {
  readonly version: string;
  readonly sessionId: string;
  /** The lists of cipher suites and compression methods, with their lengths. */
  readonly algorithms: string;
  readonly extensions: ReadonlyMap<number, string>;
}

export const uint16At = (text: string, at: number): number => text.charCodeAt(at) * 256 + text.charCodeAt(at + 1);

/** The offsets in the record. */
const TYPE = 5;
const LENGTH = 6;
const VERSION = 9;
const SESSION_ID = 43;

/** Returns undefined unless the record holds exactly one whole ClientHello. */
export function clientHelloIn(bytes: Buffer): ClientHello | undefined {
  if (bytes.length <= SESSION_ID || bytes[0] !== 22 || bytes[TYPE] !== 1) return undefined;
  if (bytes.readUIntBE(LENGTH, 3) !== bytes.length - VERSION) return undefined;
  const record = bytes.toString('latin1');
  const ciphersAt = SESSION_ID + 1 + record.charCodeAt(SESSION_ID);
  const compressionAt = ciphersAt + 2 + uint16At(record, ciphersAt);
  const extensionsAt = compressionAt + 1 + record.charCodeAt(compressionAt);
  const extensions = new Map<number, string>();
  for (let at = extensionsAt + 2; at < record.length; at += 4 + uint16At(record, at + 2))
    extensions.set(uint16At(record, at), record.slice(at + 4, at + 4 + uint16At(record, at + 2)));
  return {
    version: record.slice(VERSION, VERSION + 2),
    sessionId: record.slice(SESSION_ID + 1, ciphersAt),
    algorithms: record.slice(ciphersAt, extensionsAt),
    extensions,
  };
}
