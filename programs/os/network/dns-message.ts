/** Encodes and decodes DNS messages (RFC 1035). Records have the shapes that Node's `dns` module returns. */
import { bytesOf, canonical } from './address.ts';

export const TYPES = {
  A: 1,
  NS: 2,
  CNAME: 5,
  SOA: 6,
  PTR: 12,
  MX: 15,
  TXT: 16,
  AAAA: 28,
  SRV: 33,
  NAPTR: 35,
  TLSA: 52,
  ANY: 255,
  CAA: 257,
} as const;

export type RecordType = keyof typeof TYPES;

export interface DnsRecord {
  readonly type: RecordType;
  readonly ttl: number;
  /** An address, a name, the strings of a TXT record, or an object. */
  readonly value: string | object;
}

/** The records of a response, or the error code of c-ares. */
export type DnsResult = readonly DnsRecord[] | string;

const HEADER = 12;
/** The errors for the response codes 1 to 5. */
const ERRORS = ['EFORMERR', 'ESERVFAIL', 'ENOTFOUND', 'ENOTIMP', 'EREFUSED'];

const word = (value: number): readonly number[] => [value >> 8, value & 0xff];

const encodeLabels = (labels: readonly string[]): readonly number[] => [
  ...labels.flatMap((label) => [label.length, ...Buffer.from(label, 'latin1')]),
  0,
];

/** Returns undefined if the name is not valid. */
export function encodeQuery(id: number, name: string, type: RecordType): Buffer | undefined {
  const labels = /^\.?$/.test(name) ? [] : name.replace(/\.$/, '').split('.');
  if (name.length > 255 || labels.some((label) => !/^[!-~]{1,63}$/.test(label))) return undefined;
  const header = [id, 0x0100, 1, 0, 0, 0].flatMap(word);
  return Buffer.from([...header, ...encodeLabels(labels), ...word(TYPES[type]), ...word(1)]);
}

/** Its methods throw a RangeError if the message is malformed. */
class Reader {
  at: number;
  private readonly message: Buffer;

  constructor(message: Buffer, at: number) {
    this.message = message;
    this.at = at;
  }

  bytes(size: number): Buffer {
    if (size < 0 || this.at + size > this.message.length) throw new RangeError('the message is too short');
    return this.message.subarray(this.at, (this.at += size));
  }
  number(size: 1 | 2 | 4): number {
    return this.bytes(size).readUIntBE(0, size);
  }
  text(size = this.number(1)): string {
    return this.bytes(size).toString('latin1');
  }

  /** `before` limits compression pointers to earlier positions, so that they cannot form a loop. */
  name(before = this.at): string {
    const labels: string[] = [];
    for (let size = this.number(1); size > 0; size = this.number(1)) {
      if (size < 0xc0) {
        labels.push(this.text(size));
        continue;
      }
      const target = ((size & 0x3f) << 8) | this.number(1);
      if (target >= before) throw new RangeError('a name points forward');
      labels.push(new Reader(this.message, target).name(target));
      break;
    }
    return labels.filter(Boolean).join('.');
  }
}

const DECODERS: Readonly<Record<Exclude<RecordType, 'ANY'>, (from: Reader, end: number) => string | object>> = {
  A: (from) => from.bytes(4).join('.'),
  AAAA: (from) => canonical(Array.from({ length: 8 }, () => from.number(2).toString(16)).join(':')) as string,
  NS: (from) => from.name(),
  CNAME: (from) => from.name(),
  PTR: (from) => from.name(),
  MX(from) {
    const priority = from.number(2);
    return { exchange: from.name(), priority };
  },
  TXT(from, end) {
    const entries: string[] = [];
    while (from.at < end) entries.push(from.text());
    return entries;
  },
  SRV(from) {
    const priority = from.number(2);
    const weight = from.number(2);
    const port = from.number(2);
    return { name: from.name(), port, priority, weight };
  },
  SOA: (from) => ({
    nsname: from.name(),
    hostmaster: from.name(),
    serial: from.number(4),
    refresh: from.number(4),
    retry: from.number(4),
    expire: from.number(4),
    minttl: from.number(4),
  }),
  NAPTR(from) {
    const order = from.number(2);
    const preference = from.number(2);
    const texts = { flags: from.text(), service: from.text(), regexp: from.text() };
    return { ...texts, replacement: from.name(), order, preference };
  },
  TLSA: (from, end) => ({
    certUsage: from.number(1),
    selector: from.number(1),
    match: from.number(1),
    data: Uint8Array.from(from.bytes(end - from.at)).buffer,
  }),
  CAA: (from, end) => ({ critical: from.number(1), [from.text()]: from.text(end - from.at) }),
};

export interface DnsResponse {
  readonly id: number;
  /** The name in the question. */
  readonly name: string;
  /** Whether the response did not fit into a datagram. */
  readonly isTruncated: boolean;
  readonly result: DnsResult;
}

/** Returns undefined if the message is not a response to one question. */
export function decodeResponse(message: Buffer): DnsResponse | undefined {
  if (message.length < HEADER || message.readUInt16BE(4) !== 1) return undefined;
  const from = new Reader(message, HEADER);
  const flags = message.readUInt16BE(2);
  const head = { id: message.readUInt16BE(0), isTruncated: (flags & 0x0200) !== 0 };
  let name: string | undefined;
  try {
    name = from.name();
    from.bytes(4);
    const code = flags & 0xf;
    const result = code === 0 ? decodeRecords(from, message.readUInt16BE(6)) : (ERRORS[code - 1] ?? 'EBADRESP');
    return { ...head, name, result };
  } catch {
    return name === undefined ? undefined : { ...head, name, result: 'EBADRESP' };
  }
}

function decodeRecords(from: Reader, count: number): readonly DnsRecord[] {
  const records: DnsRecord[] = [];
  for (let i = 0; i < count; i++) {
    from.name();
    const code = from.number(2);
    // The class is always IN.
    from.number(2);
    const ttl = from.number(4);
    const size = from.number(2);
    const end = from.at + size;
    const type = (Object.keys(DECODERS) as (keyof typeof DECODERS)[]).find((one) => TYPES[one] === code);
    if (type !== undefined) records.push({ type, ttl, value: DECODERS[type](from, end) });
    from.bytes(end - from.at);
  }
  return records;
}

export interface DnsQuestion {
  readonly id: number;
  readonly name: string;
  /** One of the numbers in `TYPES`, or any other. */
  readonly type: number;
}

/** Returns undefined if the message does not have exactly one question. */
export function decodeQuery(message: Buffer): DnsQuestion | undefined {
  if (message.length < HEADER || message.readUInt16BE(4) !== 1) return undefined;
  const from = new Reader(message, HEADER);
  try {
    return { id: message.readUInt16BE(0), name: from.name(), type: from.number(2) };
  } catch {
    return undefined;
  }
}

/** The size that resolvers accept over UDP with EDNS. A response leaves out the records that do not fit. */
const MAX_RESPONSE = 1_232;

const encodeName = (name: string): readonly number[] => encodeLabels(name.split('.').filter(Boolean));

function encodeValue({ type, value }: DnsRecord): readonly number[] {
  if (typeof value === 'string') return type === 'PTR' ? encodeName(value) : bytesOf(value);
  const { priority, weight, port, name } = value as { priority: number; weight: number; port: number; name: string };
  return [...[priority, weight, port].flatMap(word), ...encodeName(name)];
}

/** Encodes A, AAAA, PTR and SRV records. Without `records`, the response says that the name does not exist. */
export function encodeResponse({ id, name, type }: DnsQuestion, records: readonly DnsRecord[] | undefined): Buffer {
  const question = [...encodeName(name), ...word(type), ...word(1)];
  let capacity = MAX_RESPONSE - HEADER - question.length;
  const all = (records ?? []).map((record) => {
    const value = encodeValue(record);
    const fields = [0xc000 + HEADER, TYPES[record.type], 1, record.ttl >>> 16, record.ttl & 0xffff, value.length];
    return [...fields.flatMap(word), ...value];
  });
  const answers = all.filter(({ length }) => (capacity -= length) >= 0);
  const header = [id, records === undefined ? 0x8583 : 0x8580, 1, answers.length, 0, 0].flatMap(word);
  return Buffer.from([...header, ...question, ...answers.flat()]);
}
