/**
 * Extracts keys from values of the form `[key value]`, which Jepsen's independent generators and Maelstrom produce.
 * Otherwise many objects would look like one object that stores pairs, and results for different keys would contradict
 * each other.
 */
import { ConfigError } from '../../base/errors.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { placeOf, type RecordedEvent } from './recorded.ts';

/**
 * Operations that have no input, so a pair in their invocation can only be `[key nil]`. An unkeyed transaction has a
 * list of lists instead.
 */
export const WITHOUT_INPUT = ['read', 'get', 'dequeue', 'acquire', 'release', 'generate', 'timestamp'];

type Pair = readonly [key: unknown, value: unknown];

export const isPair = (value: unknown): value is Pair =>
  Array.isArray(value) && value.length === 2 && (value[0] ?? null) !== null;

const isAsking = ({ f, type, key, value }: RecordedEvent): boolean =>
  type === 'invoke' &&
  key === '' &&
  isPair(value) &&
  (f === 'txn' ? !Array.isArray(value[0]) : WITHOUT_INPUT.includes(f) && (value[1] ?? null) === null);

/** Returns whether a compare-and-set has a key. Its plain input is a pair, so a nested pair indicates a key. */
const isKeyedCas = ({ f, type, key, value }: RecordedEvent): boolean =>
  type === 'invoke' &&
  key === '' &&
  f === 'cas' &&
  isPair(value) &&
  !Array.isArray(value[0]) &&
  Array.isArray(value[1]) &&
  value[1].length === 2;

/**
 * Moves keys from the values of events to their `key` fields, if the values are pairs.
 * @throws ConfigError if only some values have a key.
 */
export function withKeys(events: readonly RecordedEvent[], name: string): readonly RecordedEvent[] {
  const invocations = events.filter(({ type }) => type === 'invoke');
  const asking = invocations.find(isAsking);
  const isWhole = invocations.every(({ key, value }) => key === '' && isPair(value));
  if (asking === undefined && !(isWhole && invocations.some(isKeyedCas))) return events;
  const keys = new Map<string, string>();
  return events.map((event): RecordedEvent => {
    const { client, type, f, value, line } = event;
    if (type === 'invoke') {
      if (!isPair(value) || event.key !== '')
        throw new ConfigError(
          placeOf(name, line),
          value,
          `a pair [key, value], like that of the ${asking?.f} of line ${asking?.line}`,
        );
      const key = nameOf(value[0]);
      keys.set(client, key);
      return { ...event, key, value: value[1] ?? undefined };
    }
    const hasValue = type === 'ok' && value !== undefined && value !== null;
    if (!hasValue) return { ...event, value: undefined };
    if (!isPair(value) || nameOf(value[0]) !== keys.get(client))
      throw new ConfigError(placeOf(name, line), value, `a pair of ${keys.get(client)} and the result of ${f}`);
    return { ...event, value: value[1] };
  });
}

const nameOf = (key: unknown): string => (typeof key === 'string' ? key : canonicalJson(key));

/** Returns the note for a history whose keys were extracted from its values. */
export const keyNotes = (isKeyed: boolean): string[] =>
  isKeyed ? ['values are [key, value]: each key is an object'] : [];
