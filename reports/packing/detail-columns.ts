/**
 * Payloads in few bytes. Most differ from each other in their numbers only, so a text becomes a template and its numbers; and a
 * number is written as its difference from one that it resembles. Which one that is, is found out for each place of each template.
 */
import { NumberCost } from './number-cost.ts';
import type { VarintReader, VarintWriter } from './varint.ts';

/** What is known of the rows before their texts: where a row is looked for among its like. */
export type KnownColumns = Readonly<Record<'at' | 'kind' | 'node' | 'peer' | 'label', ArrayLike<number>>>;

/** Stands for a whole number, and for the digits behind a decimal point. */
const WHOLE = '\u0001';
const FRACTION = '\u0002';
/** Begins a text that is kept as it is, because it holds one of these marks. */
const LITERAL = '\u0000';
const HIGHEST_MARK = 2;
/** Longer ones are kept as text: a number holds 15 digits without loss, and a fraction takes one to keep its zeros. */
const MOST_DIGITS = 15;

/** Templates as they travel: their text, and for each of their numbers what it is compared with. */
export interface Templates {
  readonly texts: readonly string[];
  readonly likeness: readonly (readonly Likeness[])[];
}

/** The number before it of the same place: of the template, of the node's, of both nodes'; the instant; the number to its left. */
const Like = { template: 0, node: 1, pair: 2, instant: 3, left: 4 } as const;
const LIKENESSES = Object.values(Like);
type Likeness = number;

const [ZERO, NINE, POINT] = [48, 57, 46];

/** The template of a text; its numbers are appended to `numbers`. */
function parse(text: string, numbers: number[]): string {
  const before = numbers.length;
  let template = '';
  let copied = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code <= HIGHEST_MARK) {
      numbers.length = before;
      return LITERAL + text;
    }
    if (code < ZERO || code > NINE) continue;
    const from = i;
    let [number, scale] = [0, 1];
    for (let digit = code; digit >= ZERO && digit <= NINE; digit = text.charCodeAt(++i)) {
      number = number * 10 + digit - ZERO;
      scale *= 10;
    }
    const digits = i - from;
    i--;
    if (digits < MOST_DIGITS && from > 0 && text.charCodeAt(from - 1) === POINT) {
      // Behind a one, so that leading zeros count.
      numbers.push(scale + number);
      template += text.slice(copied, from - 1) + FRACTION;
    } else if (digits === 1 || (digits <= MOST_DIGITS && code !== ZERO)) {
      numbers.push(number);
      template += text.slice(copied, from) + WHOLE;
    } else continue;
    copied = from + digits;
  }
  return template + text.slice(copied);
}

/** More than there are, for keys. */
const NODES = 2 ** 20;

/**
 * For each row of a template the place of the one before it in `rows` whose numbers it resembles, −1 for none: by likeness, of those that
 * look back. Used alike by writer and reader, so that both compare with the same.
 */
function rowsBefore(rows: readonly number[], { node, peer }: KnownColumns): readonly Int32Array[] {
  const before = [Like.template, Like.node, Like.pair].map(() => new Int32Array(rows.length));
  const [ofTemplate, ofNode, ofPair] = before as [Int32Array, Int32Array, Int32Array];
  const [lastOfNode, lastOfPair] = [new Map<number, number>(), new Map<number, number>()];
  for (let k = 0; k < rows.length; k++) {
    const i = rows[k] as number;
    const where = node[i] as number;
    const pair = where * NODES + (peer[i] as number);
    ofTemplate[k] = k - 1;
    ofNode[k] = lastOfNode.get(where) ?? -1;
    ofPair[k] = lastOfPair.get(pair) ?? -1;
    lastOfNode.set(where, k);
    lastOfPair.set(pair, k);
  }
  return before;
}

/** The texts of one template. */
interface Group {
  readonly rows: readonly number[];
  /** Of each text `places` numbers, one text after the other. */
  readonly numbers: ArrayLike<number>;
  readonly places: number;
  readonly before: readonly Int32Array[];
  readonly at: ArrayLike<number>;
}

/** What the number at `place` of the group's kth text is compared with: numbers before it are known. */
function resembled({ rows, numbers, places, before, at }: Group, likeness: Likeness, k: number, place: number): number {
  if (likeness === Like.instant) return at[rows[k] as number] as number;
  if (likeness === Like.left) return place === 0 ? 0 : (numbers[k * places + place - 1] as number);
  const earlier = (before[likeness] as Int32Array)[k] as number;
  return earlier < 0 ? 0 : (numbers[earlier * places + place] as number);
}

/** The template of a text is mostly the one that came last with the same kind and label. */
const placeKey = ({ kind, label }: KnownColumns, i: number): number =>
  (kind[i] as number) + 64 * ((label[i] as number) + 1);

/** `text(i)` is row i's, undefined for none. Appends to `out`. */
export function packDetails(
  out: VarintWriter,
  rows: number,
  known: KnownColumns,
  text: (i: number) => string | undefined,
): Templates {
  const numbersOf = new Map<string, number>();
  const last = new Map<number, number>();
  /** By template: the rows that have it, and their numbers. */
  const used: { readonly rows: number[]; readonly numbers: number[] }[] = [];
  const found: number[] = [];
  for (let i = 0; i < rows; i++) {
    const detail = text(i);
    let number = 0;
    if (detail !== undefined) {
      found.length = 0;
      const template = parse(detail, found);
      number = numbersOf.get(template) ?? 0;
      if (number === 0) {
        numbersOf.set(template, (number = numbersOf.size + 1));
        used.push({ rows: [], numbers: [] });
      }
      const group = used[number - 1] as (typeof used)[number];
      group.rows.push(i);
      for (const value of found) group.numbers.push(value);
    }
    const key = placeKey(known, i);
    out.write(number - (last.get(key) ?? 0));
    last.set(key, number);
  }
  const cost = new NumberCost();
  const likeness = used.map((group) => {
    const places = group.numbers.length / group.rows.length;
    if (places === 0) return [];
    const whole = { ...group, places, before: rowsBefore(group.rows, known), at: known.at };
    return Array.from({ length: places }, (_, place) => packPlace(out, place, whole, cost));
  });
  return { texts: [...numbersOf.keys()], likeness };
}

/** Writes all numbers of one place, in the cheapest way. */
function packPlace(out: VarintWriter, place: number, group: Group, cost: NumberCost): Likeness {
  const { rows, numbers, places } = group;
  let [best, tried] = [new Float64Array(rows.length), new Float64Array(rows.length)];
  let [chosen, least]: [Likeness, number] = [Like.template, Infinity];
  for (const likeness of LIKENESSES) {
    for (let k = 0; k < rows.length; k++)
      tried[k] = (numbers[k * places + place] as number) - resembled(group, likeness, k, place);
    const bits = cost.of(tried, rows.length, least);
    if (bits >= least) continue;
    [chosen, least] = [likeness, bits];
    [best, tried] = [tried, best];
  }
  for (const difference of best) out.write(difference);
  return chosen;
}

/** Reads back what `packDetails` wrote: texts by row number, from 1. */
export function unpackDetails(
  from: VarintReader,
  rows: number,
  known: KnownColumns,
  { texts, likeness }: Templates,
): Map<number, string> {
  const last = new Map<number, number>();
  const users: number[][] = texts.map(() => []);
  for (let i = 0; i < rows; i++) {
    const key = placeKey(known, i);
    const number = from.read() + (last.get(key) ?? 0);
    last.set(key, number);
    if (number > 0) users[number - 1]?.push(i);
  }
  const details = new Map<number, string>();
  for (const [t, template] of texts.entries()) {
    const own = users[t] as number[];
    const likes = likeness[t] ?? [];
    const places = likes.length;
    const numbers = new Float64Array(own.length * places);
    const group = { rows: own, numbers, places, before: places === 0 ? [] : rowsBefore(own, known), at: known.at };
    for (const [place, like] of likes.entries())
      for (let k = 0; k < own.length; k++) numbers[k * places + place] = from.read() + resembled(group, like, k, place);
    const pieces = piecesOf(template);
    for (const [k, i] of own.entries())
      details.set(i + 1, filled(template, pieces, numbers.subarray(k * places, (k + 1) * places)));
  }
  return details;
}

/** The texts between the marks, and the marks. */
const piecesOf = (template: string): readonly string[] =>
  template.split(WHOLE).flatMap((part, i) => {
    const inner = part.split(FRACTION).flatMap((text, k) => (k === 0 ? [text] : [FRACTION, text]));
    return i === 0 ? inner : [WHOLE, ...inner];
  });

function filled(template: string, pieces: readonly string[], numbers: ArrayLike<number>): string {
  if (template.startsWith(LITERAL)) return template.slice(1);
  let place = 0;
  let text = '';
  for (const piece of pieces) {
    if (piece === WHOLE) text += String(numbers[place++]);
    else if (piece === FRACTION) text += `.${String(numbers[place++]).slice(1)}`;
    else text += piece;
  }
  return text;
}
