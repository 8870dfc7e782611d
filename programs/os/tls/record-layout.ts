/** The layout of the TLS records that Node programs exchange. */

/** The size of a record's header: type, version and length. */
export const HEADER = 5;
/** The size of an empty record's body in TLS 1.3. */
export const OVERHEAD = 17;
export const TYPE = { first: 20, handshake: 22, data: 23 } as const;
/** The identifier is in the random field of a ClientHello. */
export const ID_START = 11;
export const ID_END = HEADER + OVERHEAD;

/** Whether the bytes start with a stand-in, which only a Node program can read. */
export const isStandIn = (bytes: string): boolean =>
  bytes.charCodeAt(0) === TYPE.handshake && /^\d{11}\.{21}/.test(bytes.slice(ID_START, ID_END + 21));
