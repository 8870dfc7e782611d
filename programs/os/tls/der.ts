/** Reads and writes the part of ASN.1 DER that X.509 certificates use, and its PEM armour. */

export const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  oid: 0x06,
  text: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  /** Add the number of a context-specific tag to one of these. */
  implicit: 0x80,
  explicit: 0xa0,
} as const;

export interface Element {
  readonly tag: number;
  readonly body: Buffer;
  /** The element with its tag and length. */
  readonly whole: Buffer;
}

/** Reads the element at the start of `bytes`. @throws RangeError if it is truncated. */
export function readElement(bytes: Buffer): Element {
  const first = bytes.readUInt8(1);
  const start = first < 0x80 ? 2 : 2 + (first & 0x7f);
  const end = start + (first < 0x80 ? first : bytes.readUIntBE(2, first & 0x7f));
  if (end > bytes.length) throw new RangeError('truncated DER element');
  return { tag: bytes.readUInt8(0), body: bytes.subarray(start, end), whole: bytes.subarray(0, end) };
}

export function childrenOf(parent: Element | undefined): Element[] {
  const children: Element[] = [];
  for (let rest = parent?.body; rest !== undefined && rest.length > 0;) {
    const child = readElement(rest);
    children.push(child);
    rest = rest.subarray(child.whole.length);
  }
  return children;
}

export const isTime = ({ tag }: Element): boolean => tag === TAG.utcTime || tag === TAG.generalizedTime;

/** Returns milliseconds since 1970. */
export function readTime({ tag, body }: Element): number {
  const text = body.toString('latin1');
  const century = tag === TAG.generalizedTime ? '' : text < '50' ? '20' : '19';
  return Date.parse((century + text).replace(/^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)?/, '$1-$2-$3T$4:$5:$6'));
}

export function encode(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts);
  const digits: number[] = [];
  for (let rest = body.length; rest > 0; rest >>= 8) digits.unshift(rest & 0xff);
  const length = body.length < 0x80 ? [body.length] : [0x80 + digits.length, ...digits];
  return Buffer.concat([Buffer.from([tag, ...length]), body]);
}

/** RFC 5280 requires two-digit years until 2049. */
export function encodeTime(ms: number): Buffer {
  const text = new Date(ms).toISOString().replaceAll(/[-T:]|\.\d+/g, '');
  const isShort = text >= '1950' && text < '2050';
  return encode(isShort ? TAG.utcTime : TAG.generalizedTime, Buffer.from(text.slice(isShort ? 2 : 0)));
}

export const toPem = (label: string, der: Buffer): string =>
  `-----BEGIN ${label}-----\n${der.toString('base64').replaceAll(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;

/** Returns the contents of the PEM blocks whose label ends with `label`. */
export function fromPem(label: string, pem: string | ArrayBufferView): Buffer[] {
  const text = typeof pem === 'string' ? pem : toBuffer(pem).toString('latin1');
  const blocks = text.matchAll(new RegExp(`-----BEGIN [A-Z0-9 ]*${label}-----([^-]*)-----END`, 'g'));
  return Array.from(blocks, ([, base64 = '']) => Buffer.from(base64, 'base64'));
}

export const toBuffer = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);
