/** Converts between JavaScript values and PostgreSQL's text format. */

export function encodeValue(value: unknown): string | null {
  if (value === null || value === undefined) return null;
  if (value instanceof Date) return value.toISOString();
  if (value instanceof Uint8Array) return `\\x${Buffer.from(value).toString('hex')}`;
  if (Array.isArray(value)) return `{${value.map(encodeElement).join()}}`;
  return typeof value === 'object' ? JSON.stringify(value) : String(value as string);
}

function encodeElement(value: unknown): string {
  const text = encodeValue(value);
  return text === null ? 'NULL' : Array.isArray(value) ? text : `"${text.replace(/["\\]/g, '\\$&')}"`;
}

const integer = (text: string): number | bigint => (Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text));

/** A double represents any 15 significant digits. */
function numeric(text: string): number | string {
  const digits = text.replace(/\D/g, '');
  const isWhole = /^-?\d+$/.test(text) && Number.isSafeInteger(Number(text));
  return isWhole || (digits.length <= 300 && /^0*\d{0,15}0*$/.test(digits)) ? Number(text) : text;
}

/** A value that a Date cannot represent, such as `infinity`, stays a string. */
function timestamp(text: string): Date | string {
  const [, day, time, hours = '+00', minutes = ':00'] =
    /^(\d{4}-\d\d-\d\d) ([\d:.]+)([-+]\d\d)?(:\d\d)?$/.exec(text) ?? [];
  return day === undefined ? text : new Date(`${day}T${time}${hours}${minutes}`);
}

/** The decoders by type OID. All other types are strings. */
const DECODERS: Readonly<Record<number, (text: string) => unknown>> = {
  16: (text) => text === 't',
  17: (text) => Buffer.from(text.slice(2), 'hex'),
  20: integer,
  ...Object.fromEntries([21, 23, 26, 700, 701].map((oid) => [oid, Number])),
  114: JSON.parse,
  3802: JSON.parse,
  1114: timestamp,
  1184: timestamp,
  1700: numeric,
};

/** `elementType` is given for an array. */
export function decodeValue(text: string | null, type: number, elementType?: number): unknown {
  if (text === null) return null;
  return elementType === undefined ? decoderOf(type)(text) : decodeArray(text, decoderOf(elementType));
}

const decoderOf = (type: number): ((text: string) => unknown) => DECODERS[type] ?? String;

function decodeArray(text: string, decode: (text: string) => unknown): unknown {
  const open: unknown[][] = [[]];
  for (const [token, quoted] of text.slice(text.indexOf('{')).matchAll(/[{}]|"((?:[^"\\]|\\.)*)"|[^{},]+/gs)) {
    const list = open.at(-1) as unknown[];
    if (token === '}') open.pop();
    else if (token === '{') open.push((list[list.length] = []));
    else list.push(token === 'NULL' ? null : decode(quoted?.replace(/\\(.)/gs, '$1') ?? token));
  }
  return open[0]?.[0];
}

const finite = (text: string): number | string => (Number.isFinite(Number(text)) ? Number(text) : text);

const isoTime = (text: string): string => text.replace(/^(\d{4}-\d\d-\d\d) ([\d:.]+)(?:\+00)?$/, '$1T$2Z');

/** Quotes the numbers that parsing would round. Any 17 digits that print as they were given are a double. */
function exactJson(text: string): unknown {
  const isExact = (token: string): boolean =>
    String(Number(token)) === token || (typeof numeric(token) === 'number' && Number.isFinite(Number(token)));
  const exact = (token: string): string => (token.startsWith('"') || isExact(token) ? token : `"${token}"`);
  return JSON.parse(text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, exact));
}

const JSON_DECODERS: typeof DECODERS = {
  17: String,
  20: (text) => (Number.isSafeInteger(Number(text)) ? Number(text) : text),
  114: exactJson,
  3802: exactJson,
  700: finite,
  701: finite,
  1114: isoTime,
  1184: isoTime,
  1700: (text) => (/\d/.test(text) ? numeric(text) : text),
};

/** Returns a value as JSON data without rounding it. Times must be in UTC. `type` is that of an array's elements. */
export function jsonValue(text: string | null, type: number, isArray: boolean): unknown {
  if (text === null) return null;
  const decode = JSON_DECODERS[type] ?? decoderOf(type);
  return isArray && text.endsWith('}') ? decodeArray(text, decode) : decode(text);
}
