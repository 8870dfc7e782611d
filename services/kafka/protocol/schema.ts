/**
 * Describes messages as data, and encodes and decodes any version of them. Flexible versions (KIP-482) have compact
 * lengths and tagged fields. Tagged fields are optional, so the decoder skips them and the encoder writes none.
 */
import { MalformedMessage, type Reader, type Writer } from './bytes.ts';
import { ERROR_CODES, type ErrorName } from './errors.ts';

type Fields = Readonly<Record<string, Type>>;

export interface Type<T = unknown> {
  readonly kind: 'int' | 'boolean' | 'error' | 'uuid' | 'string' | 'bytes' | 'array' | 'struct';
  /** The value of a field that a version does not have, or that the sender leaves out. */
  readonly fallback: T;
  /** The size of an integer in bytes. */
  readonly size?: number;
  readonly item?: Type;
  readonly fields?: readonly (readonly [string, Type])[];
  readonly isNullable?: boolean;
  /** The first and the last version that has the field. */
  readonly first?: number;
  readonly last?: number;
}

export type Struct<F extends Fields> = { readonly [K in keyof F]: F[K]['fallback'] };

/** A value in which any field can be left out. */
export type Draft<T> = T extends Buffer
  ? T
  : T extends readonly (infer I)[]
    ? readonly Draft<I>[]
    : T extends object
      ? { readonly [K in keyof T]?: Draft<T[K]> | undefined }
      : T;

const int = (size: number): Type<number> => ({ kind: 'int', size, fallback: 0 });
export const int8 = int(1);
export const int16 = int(2);
export const int32 = int(4);
export const int64 = int(8);
export const boolean: Type<boolean> = { kind: 'boolean', fallback: false };
export const error: Type<ErrorName> = { kind: 'error', fallback: 'NONE' };
/** 32 hexadecimal digits. */
export const uuid: Type<string> = { kind: 'uuid', fallback: '0'.repeat(32) };
export const string: Type<string> = { kind: 'string', fallback: '' };
export const bytes: Type<Buffer> = { kind: 'bytes', fallback: Buffer.alloc(0) };

export const nullable = <T>(type: Type<T>): Type<T | null> => ({ ...type, isNullable: true, fallback: null });
export const or = <T>(type: Type<T>, fallback: T): Type<T> => ({ ...type, fallback });
export const since = <T>(first: number, type: Type<T>): Type<T> => ({ ...type, first });
export const until = <T>(last: number, type: Type<T>): Type<T> => ({ ...type, last });
export const array = <T>(item: Type<T>): Type<readonly T[]> => ({ kind: 'array', item, fallback: [] });
const struct = <F extends Fields>(fields: F): Type<Struct<F>> => ({
  kind: 'struct',
  fields: Object.entries(fields),
  fallback: {} as Struct<F>,
});
export const list = <F extends Fields>(fields: F): Type<readonly Struct<F>[]> => array(struct(fields));

// Fields that many messages have.
export const text = nullable(string);
export const optional32 = or(int32, -1);
export const optional64 = or(int64, -1);
export const authorizedOperations = or(int32, -(2 ** 31));
export const byPartition = <F extends Fields>(fields: F) =>
  list({ name: string, partitions: list({ index: int32, ...fields }) });

export interface Api<Q = unknown, R = unknown> {
  readonly key: number;
  readonly min: number;
  readonly max: number;
  /** The first flexible version. */
  readonly flexible: number;
  readonly request: Type<Q>;
  readonly response: Type<R>;
}

export const api = <Q extends Fields, R extends Fields>(
  numbers: Omit<Api, 'request' | 'response'>,
  request: Q,
  response: R,
): Api<Struct<Q>, Struct<R>> => ({ ...numbers, request: struct(request), response: struct(response) });

export interface Format {
  readonly version: number;
  readonly isFlexible: boolean;
}

const isIn = ({ first = 0, last = Infinity }: Type, { version }: Format): boolean =>
  version >= first && version <= last;

export function skipTaggedFields(reader: Reader): void {
  for (let count = reader.unsignedVarint(); count > 0; count--) {
    reader.unsignedVarint();
    reader.bytes(reader.unsignedVarint());
  }
}

/** @throws MalformedMessage */
export function decode<T>(type: Type<T>, reader: Reader, format: Format): T;
export function decode(type: Type, reader: Reader, format: Format): unknown {
  const { kind, fields } = type;
  if (kind === 'int') return reader.int(type.size as number);
  if (kind === 'boolean') return reader.int(1) !== 0;
  if (kind === 'uuid') return reader.bytes(16).toString('hex');
  if (kind === 'error') {
    const code = reader.int(2);
    return Object.entries(ERROR_CODES).find(([, known]) => known === code)?.[0];
  }
  if (fields !== undefined) {
    const value: Record<string, unknown> = {};
    for (const [name, field] of fields)
      value[name] = isIn(field, format) ? decode(field, reader, format) : field.fallback;
    if (format.isFlexible) skipTaggedFields(reader);
    return value;
  }
  const length = format.isFlexible ? reader.unsignedVarint() - 1 : reader.int(kind === 'string' ? 2 : 4);
  if (length < 0 && type.isNullable) return null;
  if (length < 0 || length > reader.remaining || (kind === 'string' && length >= 2 ** 15))
    throw new MalformedMessage(`a field has the length ${length}`);
  if (kind === 'array') return Array.from({ length }, () => decode(type.item as Type, reader, format));
  return kind === 'string' ? reader.bytes(length).toString() : reader.bytes(length);
}

export function encode(type: Type, given: unknown, writer: Writer, format: Format): void {
  const { kind, fields } = type;
  const value = given === undefined ? type.fallback : given;
  if (kind === 'int') writer.int(type.size as number, value as number);
  else if (kind === 'boolean') writer.int(1, value ? 1 : 0);
  else if (kind === 'uuid') writer.bytes(Buffer.from(value as string, 'hex'));
  else if (kind === 'error') writer.int(2, ERROR_CODES[value as ErrorName]);
  else if (fields !== undefined) {
    for (const [name, field] of fields)
      if (isIn(field, format)) encode(field, (value as Record<string, unknown>)[name], writer, format);
    if (format.isFlexible) writer.unsignedVarint(0);
  } else {
    const content = typeof value === 'string' ? Buffer.from(value) : (value as Buffer | readonly unknown[] | null);
    const length = content?.length ?? -1;
    if (format.isFlexible) writer.unsignedVarint(length + 1);
    else writer.int(kind === 'string' ? 2 : 4, length);
    if (content instanceof Uint8Array) writer.bytes(content);
    else for (const item of content ?? []) encode(type.item as Type, item, writer, format);
  }
}
