/** The commands that treat strings as arrays of bits. */
import type { Call } from '../core/call.ts';
import { KEY, type Args, type CommandTable } from '../core/command.ts';
import { Bytes } from '../data/value.ts';
import { integer, integerIn, integerOrUndefined, long } from '../protocol/numbers.ts';
import { fail, failSyntax, type Reply } from '../protocol/reply.ts';
import { keyword, Options } from './arguments.ts';
import { integerReply, stringBounds } from './strings.ts';

export const BIT_COMMANDS: CommandTable = {
  getbit: [3, 'readonly fast', KEY, getbit],
  setbit: [4, 'write denyoom', KEY, setbit],
  bitcount: [-2, 'readonly', KEY, bitcount],
  bitpos: [-3, 'readonly', KEY, bitpos],
  bitop: [-4, 'write denyoom', [2, -1, 1], bitop],
  bitfield: [-2, 'write denyoom', KEY, bitfield],
  bitfield_ro: [-2, 'readonly fast', KEY, bitfield],
};

type Bitmap = string | Bytes;

const byteAt = (bitmap: Bitmap, index: number): number =>
  typeof bitmap === 'string' ? bitmap.charCodeAt(index) || 0 : (bitmap.buffer[index] ?? 0);

const bitAt = (bitmap: Bitmap, offset: number): number =>
  (byteAt(bitmap, Math.floor(offset / 8)) >> (7 - (offset % 8))) & 1;

function putBit(bytes: Bytes, offset: number, bit: number): void {
  const index = Math.floor(offset / 8);
  const mask = 128 >> (offset % 8);
  bytes.buffer[index] = (byteAt(bytes, index) & ~mask) | (bit * mask);
}

/** With a `width`, `#n` is the offset of the n-th field. */
function offsetOf(call: Call, text: string, width?: number): number {
  const unit = width !== undefined && text[0] === '#' ? width : undefined;
  const offset = (integerOrUndefined(unit === undefined ? text : text.slice(1)) ?? -1) * (unit ?? 1);
  const isValid = offset >= 0 && offset / 8 < call.server.config.number('proto-max-bulk-len');
  return isValid ? offset : fail('ERR bit offset is not an integer or out of range');
}

function getbit(call: Call, [key, text]: Args): Reply {
  const offset = offsetOf(call, text);
  return bitAt(call.stored(key) ?? '', offset);
}

function setbit(call: Call, [key, text, value]: Args): Reply {
  const offset = offsetOf(call, text);
  const bit = integerIn(value, 0, 1, 'ERR bit is not an integer or out of range');
  const bytes = call.bytes(key);
  const { length } = bytes;
  const before = bitAt(bytes, offset);
  bytes.grow(Math.floor(offset / 8) + 1);
  putBit(bytes, offset, bit);
  if (before !== bit || bytes.length > length) call.changed(key, 'setbit');
  return before;
}

/** Converts `start [end [BYTE|BIT]]` to the bounds of a slice of bits. */
function bitRange({ length }: Bitmap, [first = '0', last = '-1', unit = 'byte']: readonly string[]): [number, number] {
  const start = integer(first);
  const scale = keyword(unit, ['byte', 'bit']) === 'byte' ? 8 : 1;
  const [from, to] = stringBounds(start, integer(last), (length * 8) / scale);
  return [from * scale, to * scale];
}

function bitcount(call: Call, [key, ...range]: Args): Reply {
  const bitmap = call.stored(key);
  if (bitmap === undefined) return 0;
  const { length } = range as readonly string[];
  if (length === 1 || length > 3) failSyntax();
  if (length > 0 && integer(range[0]) > integer(range[1]) && integer(range[0]) < 0) return 0;
  const [from, to] = bitRange(bitmap, range);
  let count = 0;
  for (let offset = from; offset < to;) {
    const isWholeByte = offset % 8 === 0 && offset + 8 <= to;
    for (let bits = isWholeByte ? byteAt(bitmap, offset / 8) : bitAt(bitmap, offset); bits > 0; bits &= bits - 1)
      count++;
    offset += isWholeByte ? 8 : 1;
  }
  return count;
}

function bitpos(call: Call, [key, text, ...range]: Args): Reply {
  const bit = integer(text);
  if (bit !== 0 && bit !== 1) fail('ERR The bit argument must be 1 or 0.');
  const bitmap = call.stored(key);
  if (bitmap === undefined) return bit === 1 ? -1 : 0;
  if (range.length > 3) failSyntax();
  const [from, to] = bitRange(bitmap, range);
  for (let offset = from; offset < to; offset++) {
    if (offset % 8 === 0 && byteAt(bitmap, offset / 8) === (bit === 1 ? 0 : 255)) offset += 7;
    else if (bitAt(bitmap, offset) === bit) return offset;
  }
  // Without an end, the string counts as padded with zeros.
  return bit === 0 && range.length < 2 && to > from ? to : -1;
}

function bitop(call: Call, [name, target, ...keys]: Args): Reply {
  const operation = keyword(name, ['and', 'or', 'xor', 'not']);
  if (operation === 'not' && keys.length > 1) fail('ERR BITOP NOT must be called with a single source key.');
  const sources = keys.map((key) => call.stored(key) ?? '');
  const result = new Bytes();
  result.grow(sources.reduce((most, { length }) => Math.max(most, length), 0));
  const { buffer, length } = result;
  if (operation === 'and' || operation === 'not') buffer.fill(255);
  for (const source of sources)
    for (let index = 0; index < length; index++) {
      const a = buffer[index] as number;
      const b = byteAt(source, index);
      buffer[index] = operation === 'and' ? a & b : operation === 'or' ? a | b : a ^ b;
    }
  if (length === 0) call.delete(target);
  else call.store(target, result, 'set');
  return length;
}

interface Field {
  readonly operation: 'get' | 'set' | 'incrby';
  readonly isSigned: boolean;
  readonly width: number;
  readonly offset: number;
  readonly operand: bigint;
  readonly overflow: string;
}

function fieldsOf(call: Call, options: Options): Field[] {
  const fields: Field[] = [];
  let overflow = 'wrap';
  while (options.remaining > 0) {
    if (options.accept('overflow', 1)) {
      overflow = options.acceptAny(['wrap', 'sat', 'fail']) ?? fail('ERR Invalid OVERFLOW type specified');
      continue;
    }
    const operation = options.acceptAny(['get'], 2) ?? options.acceptAny(['set', 'incrby'], 3) ?? failSyntax();
    const type = options.next();
    const isSigned = type[0] === 'i';
    const width = Number(type.slice(1));
    if (!/^[iu][1-9]\d?$/.test(type) || width > (isSigned ? 64 : 63))
      fail('ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.');
    const offset = offsetOf(call, options.next(), width);
    fields.push({
      operation,
      isSigned,
      width,
      offset,
      overflow,
      operand: operation === 'get' ? 0n : long(options.next()),
    });
  }
  return fields;
}

const wrap = ({ isSigned, width }: Field, value: bigint): bigint =>
  isSigned ? BigInt.asIntN(width, value) : BigInt.asUintN(width, value);

function readField(bitmap: Bitmap, field: Field): bigint {
  let value = 0n;
  for (let index = 0; index < field.width; index++) value = (value << 1n) | BigInt(bitAt(bitmap, field.offset + index));
  return wrap(field, value);
}

/** Returns the new value of a field, or undefined if it overflows and must not. */
function nextValue(field: Field, before: bigint): bigint | undefined {
  const { operation, operand, isSigned, width, overflow } = field;
  const exact = operation === 'incrby' ? before + operand : isSigned ? operand : BigInt.asUintN(64, operand);
  if (overflow === 'wrap' || wrap(field, exact) === exact) return wrap(field, exact);
  if (overflow === 'fail') return undefined;
  const max = (1n << BigInt(isSigned ? width - 1 : width)) - 1n;
  return exact > max ? max : isSigned ? -max - 1n : 0n;
}

function bitfield(call: Call, args: Args): Reply {
  const [key] = args;
  const fields = fieldsOf(call, new Options(args, 1));
  const end = fields.reduce((most, f) => (f.operation === 'get' ? most : Math.max(most, f.offset + f.width)), 0);
  if (end === 0) {
    const bitmap = call.stored(key) ?? '';
    return fields.map((field) => integerReply(readField(bitmap, field)));
  }
  if (call.command.name === 'bitfield_ro') fail('ERR BITFIELD_RO only supports the GET subcommand');
  const bytes = call.bytes(key);
  let hasChanged = bytes.length < Math.ceil(end / 8);
  bytes.grow(Math.ceil(end / 8));
  const replies = fields.map((field) => {
    const before = readField(bytes, field);
    const after = field.operation === 'get' ? before : nextValue(field, before);
    if (after === undefined) return null;
    for (let index = 0; after !== before && index < field.width; index++)
      putBit(bytes, field.offset + index, Number((after >> BigInt(field.width - 1 - index)) & 1n));
    hasChanged ||= after !== before;
    return integerReply(field.operation === 'incrby' ? after : before);
  });
  if (hasChanged) call.changed(key, 'setbit');
  return replies;
}
