/**
 * Compresses payloads. Most payloads differ only in their numbers, so each is split into a template and a list of
 * numbers. Each number is stored as the difference from a predicted value, and the best predictor is chosen for each
 * position in each template.
 */
import { NumberCost } from './number-cost.ts';
import type { VarintReader, VarintWriter } from './varint.ts';

/** The columns that are decoded before the payloads. They identify similar rows. */
export type KnownColumns = Readonly<Record<'at' | 'kind' | 'node' | 'peer' | 'label', ArrayLike<number>>>;

/** The placeholders for an integer and for the digits after a decimal point. */
const WHOLE = '\u0001';
const FRACTION = '\u0002';
/** The prefix of a payload that is stored verbatim because it contains a placeholder character. */
const LITERAL = '\u0000';
const HIGHEST_MARK = 2;
/**
 * Longer numbers stay in the template. A double holds 15 digits exactly, and a fraction needs one of them to keep its
 * leading zeros.
 */
const MAX_DIGITS = 15;

/** The serialised templates: the text of each, and the predictor for each of its numbers. */
export interface Templates {
  readonly texts: readonly string[];
  readonly likeness: readonly (readonly Similarity[])[];
}

/**
 * The predictors. The first three use the previous number at the same position: in any row of the template, on the same
 * node, or between the same pair of nodes. The others use the row's time and the number to the left.
 */
const Like = { template: 0, node: 1, pair: 2, instant: 3, left: 4 } as const;
const SIMILARITIES = Object.values(Like);
type Similarity = number;

const ZERO = 48;
const NINE = 57;
const POINT = 46;

/** Returns the template of a payload and appends its numbers to `numbers`. */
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
    let number = 0;
    let scale = 1;
    for (let digit = code; digit >= ZERO && digit <= NINE; digit = text.charCodeAt(++i)) {
      number = number * 10 + digit - ZERO;
      scale *= 10;
    }
    const digits = i - from;
    i--;
    if (digits < MAX_DIGITS && from > 0 && text.charCodeAt(from - 1) === POINT) {
      // Prefix a 1 to preserve leading zeros.
      numbers.push(scale + number);
      template += text.slice(copied, from - 1) + FRACTION;
    } else if (digits === 1 || (digits <= MAX_DIGITS && code !== ZERO)) {
      numbers.push(number);
      template += text.slice(copied, from) + WHOLE;
    } else continue;
    copied = from + digits;
  }
  return template + text.slice(copied);
}

/** An upper bound on the number of nodes, for building numeric keys. */
const NODES = 2 ** 20;

/**
 * For each of the three predictors that look back, returns the index in `rows` of each row's reference row, or −1. The
 * encoder and decoder share this function, so they predict the same values.
 */
function rowsBefore(rows: readonly number[], { node, peer }: KnownColumns): readonly Int32Array[] {
  const before = [Like.template, Like.node, Like.pair].map(() => new Int32Array(rows.length));
  const [ofTemplate, ofNode, ofPair] = before as [Int32Array, Int32Array, Int32Array];
  const lastOfNode = new Map<number, number>();
  const lastOfPair = new Map<number, number>();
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

/** The payloads that share one template. */
interface Group {
  readonly rows: readonly number[];
  /** The numbers of all payloads, `places` for each. */
  readonly numbers: ArrayLike<number>;
  readonly places: number;
  readonly before: readonly Int32Array[];
  readonly at: ArrayLike<number>;
}

/** Predicts the number at `place` in the group's `k`th payload from the numbers before it. */
function resembled(
  { rows, numbers, places, before, at }: Group,
  likeness: Similarity,
  k: number,
  place: number,
): number {
  if (likeness === Like.instant) return at[rows[k] as number] as number;
  if (likeness === Like.left) return place === 0 ? 0 : (numbers[k * places + place - 1] as number);
  const earlier = (before[likeness] as Int32Array)[k] as number;
  return earlier < 0 ? 0 : (numbers[earlier * places + place] as number);
}

/** A row usually has the same template as the last row with the same kind and label. */
const placeKey = ({ kind, label }: KnownColumns, i: number): number =>
  (kind[i] as number) + 64 * ((label[i] as number) + 1);

/** Encodes the payloads into `out`. `text(i)` returns the payload of row `i`, or undefined. */
export function packDetails(
  out: VarintWriter,
  rows: number,
  known: KnownColumns,
  text: (i: number) => string | undefined,
): Templates {
  const numbersOf = new Map<string, number>();
  const last = new Map<number, number>();
  /** For each template, its rows and their numbers. */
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

/** Writes all numbers at one position of a template, using the cheapest predictor. */
function packPlace(out: VarintWriter, place: number, group: Group, cost: NumberCost): Similarity {
  const { rows, numbers, places } = group;
  let best = new Float64Array(rows.length);
  let tried = new Float64Array(rows.length);
  let chosen: Similarity = Like.template;
  let least: number = Infinity;
  for (const likeness of SIMILARITIES) {
    for (let k = 0; k < rows.length; k++)
      tried[k] = (numbers[k * places + place] as number) - resembled(group, likeness, k, place);
    const bits = cost.of(tried, rows.length, least);
    if (bits >= least) continue;
    chosen = likeness;
    least = bits;
    [best, tried] = [tried, best];
  }
  for (const difference of best) out.write(difference);
  return chosen;
}

/** Decodes the output of `packDetails` into payloads by row number, starting at 1. */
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

/** Splits a template into its literal parts and placeholders. */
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
