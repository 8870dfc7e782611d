/**
 * Reads JSON histories, with one object per line or all in one array, which may be a field of an enclosing object.
 * There are two forms.
 *
 * Events, in the order in which they happened:
 * `{"type":"invoke","client":"c1","f":"write","key":"x","value":1}`, and later `{"type":"ok","client":"c1","f":"write"}`. `type` is invoke, ok, fail or info. `value`
 * is the input of an invocation and the output of an ok; null is a value, and a missing value is unknown. `client`,
 * `key`, `error` (any JSON value) and `at` (microseconds) are optional. As in Jepsen, `process` is an alias of
 * `client`, and `time` (nanoseconds) of `at`. `timestamp` and `ts` may be in any unit, and any of these may be a date.
 * If timestamps decrease, as in concatenated client logs, they take precedence over the line order. Without timestamps,
 * Jepsen's `index` does.
 *
 * Whole operations, in any order:
 * `{"client":"c1","f":"read","key":"x","output":1,"outcome":"ok","invoked":3,"completed":7}`. `outcome` is ok, fail, info or pending. `invoked` and `completed`
 * are numbers on one scale (sequence numbers or timestamps), and equal numbers count as concurrent. `input`, `output`,
 * `error`, `node`, `invokedAt` and `completedAt` (microseconds) are optional.
 */
import { ConfigError } from '../../base/errors.ts';
import { NEVER } from '../../base/time.ts';
import type { Operation, Outcome } from '../operation.ts';
import { clockOf } from './clock.ts';
import { errorOf } from './error-text.ts';
import { compareInstants, instantOf, microsOf, numberEvents, PLACES, type Instant, type Numbered } from './instants.ts';
import { JsonObjects, type Fields } from './json-objects.ts';
import { keyNotes, withKeys } from './keyed-values.ts';
import { Pairing } from './pairing.ts';
import {
  isEventType,
  NEMESIS,
  placeOf,
  type HistoryReader,
  type RecordedEvent,
  type RecordedHistory,
} from './recorded.ts';
import { operationName } from './transaction-name.ts';

const OUTCOMES = ['ok', 'fail', 'info', 'pending'];

interface Row {
  readonly line: number;
  readonly fields: Fields;
  readonly invoked: Instant;
  readonly completed: Instant | undefined;
}

export function jsonLines(name: string): HistoryReader {
  const pairing = new Pairing(name);
  const rows: Row[] = [];
  let events = false;
  const add = (parsed: Fields, line: number, text: string): void => {
    const fields = new Checked(parsed, placeOf(name, line));
    const isEvent = fields.has('type');
    if (isEvent ? rows.length > 0 : events) throw fields.error(text, 'events only, or whole operations only');
    events = isEvent;
    if (isEvent) addEvent(fields, line, pairing);
    else rows.push(rowOf(fields, line));
  };
  const objects = new JsonObjects(name, (parsed, line, text) => {
    for (const fields of listIn(parsed) ?? [parsed]) add(fields, line, text);
  });
  return {
    line: (text) => objects.line(text),
    end() {
      objects.end();
      return rows.length > 0 ? assembled(rows, name) : pairing.end();
    },
  };
}

const isOfHistory = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && ('type' in value || 'outcome' in value);

/** Returns the history inside an enclosing object, such as `{"history": […], "valid": true}`. */
function listIn(fields: Fields): readonly Fields[] | undefined {
  if (isOfHistory(fields)) return undefined;
  const lists = Object.values(fields).filter(
    (value): value is Fields[] => Array.isArray(value) && value.length > 0 && value.every(isOfHistory),
  );
  return lists.length === 1 ? lists[0] : undefined;
}

/** The fields of one line, each validated when it is read. */
class Checked {
  readonly fields: Fields;
  private readonly place: string;

  constructor(fields: Fields, place: string) {
    this.fields = fields;
    this.place = place;
  }

  has(name: string): boolean {
    return Object.hasOwn(this.fields, name);
  }

  error(got: unknown, expected: string, field?: string): ConfigError {
    return new ConfigError(field === undefined ? this.place : `${this.place}: ${field}`, got, expected);
  }

  text(name: string): string {
    const value = this.fields[name];
    if (typeof value !== 'string' || value === '') throw this.error(value, 'a string', name);
    return value;
  }

  /** Returns a string field, or '' if it is absent. */
  optionalText(name: string): string {
    const value = this.fields[name];
    if (value === undefined || value === null) return '';
    if (typeof value !== 'string' && typeof value !== 'number') throw this.error(value, 'a string', name);
    return String(value);
  }

  client(): Pick<RecordedEvent, 'client' | 'isNamed'> {
    const name = this.has('client') ? 'client' : 'process';
    const value = this.fields[name];
    if (typeof value === 'number') return { client: `c${value}` };
    const client = this.text(name);
    return name === 'process' || client === NEMESIS ? { client, isNamed: true } : { client };
  }

  instant(name: string, places: number): Instant {
    const value = this.fields[name];
    const instant = instantOf(value, places);
    if (instant === undefined) throw this.error(value, 'a number, or a date with a time', name);
    return instant;
  }

  optionalMicros(name: string): number | undefined {
    const value = this.fields[name];
    return value === undefined || value === null ? undefined : microsOf(this.instant(name, PLACES.micros));
  }

  clock(): Partial<RecordedEvent> {
    const { at } = this.fields;
    return at === undefined || at === null ? clockOf(this.fields) : { at: this.instant('at', PLACES.micros) };
  }

  /** Returns an input or output value. Integers that JSON cannot represent exactly are rejected. */
  value(name: string): unknown {
    const value = this.fields[name];
    this.verifyExact(value, name, 0);
    return value;
  }

  private verifyExact(value: unknown, name: string, depth: number): void {
    if (depth > 64) throw this.error('…', 'at most 64 levels', name);
    if (typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value))
      throw this.error(value, 'integers up to 2^53; write larger ones as strings', name);
    if (typeof value === 'object' && value !== null)
      for (const item of Object.values(value)) this.verifyExact(item, name, depth + 1);
  }
}

function addEvent(line: Checked, number: number, pairing: Pairing): void {
  const { type, client, process } = line.fields;
  if ((client ?? process) === NEMESIS) return;
  if (!isEventType(type)) throw line.error(type, 'invoke, ok, fail or info', 'type');
  const field = line.has('value') ? 'value' : type === 'invoke' ? 'input' : 'output';
  const value = line.value(field);
  pairing.add({
    line: number,
    ...((client ?? process ?? null) === null ? { client: '' } : line.client()),
    type,
    f: operationName(line.fields['f'], type, value) ?? line.text('f'),
    key: line.optionalText('key'),
    value,
    ...line.clock(),
    ...errorOf(line.fields['error']),
  });
}

function rowOf(line: Checked, number: number): Row {
  const outcome = line.fields['outcome'];
  if (!OUTCOMES.includes(outcome as string)) throw line.error(outcome, 'ok, fail, info or pending', 'outcome');
  const invoked = line.instant('invoked', PLACES.seconds);
  const isOpen = outcome === 'info' || outcome === 'pending';
  const completed = isOpen ? undefined : line.instant('completed', PLACES.seconds);
  if (completed !== undefined && completed < invoked)
    throw line.error(line.fields['completed'], `at least invoked, which is ${line.fields['invoked']}`, 'completed');
  for (const field of ['input', 'output']) line.value(field);
  line.text('f');
  line.client();
  for (const field of ['key', 'node']) line.optionalText(field);
  for (const field of ['invokedAt', 'completedAt']) line.optionalMicros(field);
  return { line: number, fields: line.fields, invoked, completed };
}

/** Sorts whole operations by invocation and renumbers their events. At equal numbers, invocations come first. */
function assembled(rows: readonly Row[], name: string): RecordedHistory {
  const sorted = rows.toSorted((a, b) => compareInstants(a.invoked, b.invoked));
  const byInvocation = withKeysOut(sorted, name);
  const numbers = numberEvents(byInvocation.map(({ invoked, completed }) => ({ from: invoked, to: completed })));
  const operations = byInvocation.map((row, id) => operationOf(row, id, numbers[id] as Numbered));
  return { operations, lines: byInvocation.map(({ line }) => line), notes: keyNotes(byInvocation !== sorted) };
}

/** Extracts keys from `[key, value]` pairs like `withKeys`, but for whole operations. */
function withKeysOut(rows: readonly Row[], name: string): readonly Row[] {
  const events = rows.flatMap(({ fields, line }, id): RecordedEvent[] => {
    const common = { line, client: `${id}`, f: fields['f'] as string, key: String(fields['key'] ?? '') };
    const isOk = fields['outcome'] === 'ok';
    return [
      { ...common, type: 'invoke', value: fields['input'] },
      { ...common, type: isOk ? 'ok' : 'info', value: fields['output'] },
    ];
  });
  const keyed = withKeys(events, name);
  if (keyed === events) return rows;
  return rows.map((row, id) => {
    const from = keyed[2 * id] as RecordedEvent;
    const to = keyed[2 * id + 1] as RecordedEvent;
    return { ...row, fields: { ...row.fields, key: from.key, input: from.value, output: to.value } };
  });
}

function operationOf({ fields }: Row, id: number, { invoked, completed }: Numbered): Operation {
  const line = new Checked(fields, '');
  const outcome = fields['outcome'] as Outcome;
  const end = outcome === 'pending' ? NEVER : (completed ?? invoked) * 1_000;
  const node = line.optionalText('node');
  return {
    id,
    client: line.client().client,
    f: line.text('f'),
    key: line.optionalText('key'),
    input: fields['input'],
    output: fields['output'],
    outcome,
    invoked,
    completed: completed ?? Number.MAX_SAFE_INTEGER,
    invokedAt: line.optionalMicros('invokedAt') ?? invoked * 1_000,
    completedAt: line.optionalMicros('completedAt') ?? end,
    ...errorOf(fields['error']),
    ...(node === '' ? {} : { node }),
  };
}
