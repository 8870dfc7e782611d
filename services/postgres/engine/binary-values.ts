/** Converts values from PostgreSQL's binary format to text, for reports. */
import { Cursor } from './wire.ts';

type Decode = (value: Buffer) => string;

const EPOCH_MS = 946_684_800_000;
const text: Decode = (value) => value.toString();

function timestamp(value: Buffer): string {
  const micros = value.readBigInt64BE();
  const fraction = ((micros % 1_000_000n) + 1_000_000n) % 1_000_000n;
  const seconds = new Date(EPOCH_MS + Number((micros - fraction) / 1_000n)).toISOString().slice(0, -5);
  return seconds.replace('T', ' ') + `.${String(fraction).padStart(6, '0')}`.replace(/\.?0+$/, '');
}

function interval(value: Buffer): string {
  const seconds = Number(value.readBigInt64BE()) / 1e6;
  return `${value.readInt32BE(12)} mons ${value.readInt32BE(8)} days ${seconds} secs`.replace(/^(0 \w+ )+/, '');
}

/** The digits have the base 10,000, and `weight` is the exponent of the first. */
function numeric(value: Buffer): string {
  const count = value.readUInt16BE();
  const weight = value.readInt16BE(2);
  const sign = value[4];
  const scale = value.readUInt16BE(6);
  if (sign !== 0 && sign !== 0x40) return sign === 0xc0 ? 'NaN' : sign === 0xd0 ? 'Infinity' : '-Infinity';
  const digit = (i: number): string => String(i >= 0 && i < count ? value.readUInt16BE(8 + 2 * i) : 0).padStart(4, '0');
  const digits = (from: number, length: number): string => Array.from({ length }, (_, i) => digit(from + i)).join('');
  const fraction = scale === 0 ? '' : `.${digits(weight + 1, Math.ceil(scale / 4)).slice(0, scale)}`;
  return `${sign === 0 ? '' : '-'}${digits(0, weight + 1).replace(/^0+/, '') || '0'}${fraction}`;
}

function float4(value: Buffer): string {
  const exact = value.readFloatBE();
  return String(
    [6, 7, 8, 9].map((n) => Number(exact.toPrecision(n))).find((one) => Math.fround(one) === exact) ?? exact,
  );
}

function array(value: Buffer, decode: Decode): string {
  const cursor = new Cursor(value, 12);
  const dimensions = value.readInt32BE();
  const bounds = cursor.bytes(8 * dimensions);
  const element = (): string => {
    const length = cursor.int32();
    if (length < 0) return 'NULL';
    const shown = decode(cursor.bytes(length));
    return /^(null)?$|[\s{},"\\]/i.test(shown) ? `"${shown.replace(/["\\]/g, '\\$&')}"` : shown;
  };
  const level = (depth: number): string => {
    if (depth === dimensions) return element();
    // Every item consumes input, which bounds the work for invalid sizes.
    const items = [level(depth + 1)];
    while (items.length < bounds.readInt32BE(8 * depth)) items.push(level(depth + 1));
    return `{${items.join()}}`;
  };
  return dimensions === 0 || bounds.readInt32BE() === 0 ? '{}' : level(0);
}

/** The OID of each type, that of its array type, and its decoder. */
const TYPES: Readonly<Record<string, readonly [number, number, Decode]>> = {
  bool: [16, 1000, (value) => (value.readUInt8() === 0 ? 'f' : 't')],
  name: [19, 1003, text],
  int8: [20, 1016, (value) => String(value.readBigInt64BE())],
  int2: [21, 1005, (value) => String(value.readInt16BE())],
  int4: [23, 1007, (value) => String(value.readInt32BE())],
  text: [25, 1009, text],
  oid: [26, 1028, (value) => String(value.readUInt32BE())],
  json: [114, 199, text],
  float4: [700, 1021, float4],
  float8: [701, 1022, (value) => String(value.readDoubleBE())],
  bpchar: [1042, 1014, text],
  varchar: [1043, 1015, text],
  date: [1082, 1182, (value) => new Date(EPOCH_MS + value.readInt32BE() * 86_400_000).toISOString().slice(0, -14)],
  time: [1083, 1183, (value) => timestamp(value).replace('02 00', '01 24').slice(11)],
  timestamp: [1114, 1115, timestamp],
  timestamptz: [1184, 1185, (value) => `${timestamp(value)}+00`],
  interval: [1186, 1187, interval],
  numeric: [1700, 1231, numeric],
  uuid: [2950, 2951, (value) => value.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')],
  jsonb: [3802, 3807, (value) => value.toString('utf8', 1)],
};

/** Returns undefined if the type is unknown or the value cannot be decoded. */
export function decodeBinary(value: Buffer, type = 0): string | undefined {
  const [scalar, , decode] = Object.values(TYPES).find((one) => one.includes(type)) ?? [];
  try {
    return decode && (type === scalar ? decode(value) : array(value, decode));
  } catch {
    return undefined;
  }
}
