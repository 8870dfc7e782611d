/** SORT and SORT_RO. */
import { failWrongType, type Call } from '../core/call.ts';
import { KEY, type Args, type CommandTable } from '../core/command.ts';
import { Hash, List, MemberSet, SortedSet } from '../data/collections.ts';
import { isString, listOf } from '../data/value.ts';
import { double, integer } from '../protocol/numbers.ts';
import { failSyntax, type Reply } from '../protocol/reply.ts';
import { Options } from './arguments.ts';

export const SORT_COMMANDS: CommandTable = {
  sort: [-2, 'write denyoom', sortKeys, sort],
  sort_ro: [-2, 'readonly', KEY, sort],
};

function sortKeys(words: readonly string[]): string[] {
  const store = words.findLastIndex((word, index) => index > 1 && index < words.length - 1 && /^store$/i.test(word));
  return words.filter((_, index) => index === 1 || (store > 0 && index === store + 1));
}

interface SortOptions {
  isDescending?: boolean;
  isAlpha?: boolean;
  limit?: readonly [number, number];
  store?: string;
  by?: string;
  isUnsorted?: boolean;
  readonly get: string[];
}

function sortOptions(call: Call, options: Options): SortOptions {
  const parsed: SortOptions = { get: [] };
  while (options.remaining > 0) {
    const order = options.acceptAny(['asc', 'desc']);
    if (order !== undefined) parsed.isDescending = order === 'desc';
    else if (options.accept('alpha')) parsed.isAlpha = true;
    else if (options.accept('limit', 2)) parsed.limit = [integer(options.next()), integer(options.next())];
    else if (call.command.name === 'sort' && options.accept('store', 1)) parsed.store = options.next();
    else if (options.accept('get', 1)) parsed.get.push(options.next());
    else {
      parsed.by = options.accept('by', 1) ? options.next() : failSyntax();
      parsed.isUnsorted ||= !parsed.by.includes('*');
    }
  }
  return parsed;
}

/** Reads `prefix*suffix` or `prefix*suffix->field` for an element. */
function lookUp(call: Call, pattern: string, element: string): string | null {
  if (pattern === '#') return element;
  const star = pattern.indexOf('*');
  if (star < 0) return null;
  const arrow = pattern.indexOf('->', star);
  const field = arrow < 0 ? '' : pattern.slice(arrow + 2);
  const value = call.value(
    pattern.slice(0, star) + element + pattern.slice(star + 1, field === '' ? undefined : arrow),
  );
  if (field !== '') return value instanceof Hash ? (value.get(field) ?? null) : null;
  return value !== undefined && isString(value) ? value.slice() : null;
}

const compare = <T extends string | number>(a: T, b: T): number => (a < b ? -1 : a > b ? 1 : 0);

function sorted(call: Call, elements: readonly string[], { by = '#', isAlpha, isDescending }: SortOptions): string[] {
  const weighted = elements.map((element) => {
    const text = lookUp(call, by, element);
    if (isAlpha) return { element, weight: text === null ? '' : ` ${text}` };
    return {
      element,
      weight: text ? double(text.trimStart(), "ERR One or more scores can't be converted into double") : 0,
    };
  });
  const sign = isDescending ? -1 : 1;
  weighted.sort((a, b) => sign * (compare(a.weight, b.weight) || (isAlpha ? 0 : compare(a.element, b.element))));
  return weighted.map(({ element }) => element);
}

function sort(call: Call, args: Args): Reply {
  const options = sortOptions(call, new Options(args, 1));
  const { get, store, limit: [offset, count] = [0, -1] } = options;
  const value = call.value(args[0]) ?? new List();
  let elements: string[];
  if (value instanceof MemberSet) elements = value.keys();
  else if (value instanceof SortedSet) elements = value.order.slice().map(({ member }) => member);
  else elements = value instanceof List ? value.slice() : failWrongType();
  if (!options.isUnsorted) elements = sorted(call, elements, options);
  else if (!(value instanceof MemberSet)) elements = options.isDescending ? elements.reverse() : elements;
  // A set has no order that a replica would share.
  else if (store !== undefined || call.client.kind === 'script')
    elements = sorted(call, elements, { ...options, by: '#', isAlpha: true });
  const start = Math.max(0, offset);
  const patterns = get.length > 0 ? get : ['#'];
  const result = elements
    .slice(start, count < 0 ? undefined : start + count)
    .flatMap((element) => patterns.map((pattern) => lookUp(call, pattern, element)));
  if (store === undefined) return result;
  call.store(store, listOf(result.map((item) => item ?? '')), 'sortstore');
  return result.length;
}
