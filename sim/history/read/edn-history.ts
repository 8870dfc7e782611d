/**
 * Histories of Jepsen and Knossos: EDN maps, one after the other or in one vector or list, such as
 * `{:process 4, :type :invoke, :f :write, :value 2}`; `:key` (as in Porcupine's key-value logs), `:time` (nanoseconds) and
 * `:error` where they are known. `:process` may be missing.
 * A process that has a name is a client too, unless it is `:nemesis` or only ever says `:info`.
 * A completed operation whose value is nil returned something unknown. `:fail` did not happen, `:info` is unknown.
 */
import { ConfigError } from '../../base/errors.ts';
import { canonicalJson } from '../../base/json.ts';
import { clockOf } from './clock.ts';
import { EdnReader } from './edn.ts';
import { errorOf } from './error-text.ts';
import { outputOf, Pairing, type Answer } from './pairing.ts';
import { isEventType, NEMESIS, placeOf, type HistoryReader, type RecordedEvent } from './recorded.ts';
import { operationName } from './transaction-name.ts';

/** Operations whose completion carries an answer, even when it is what the invocation said. */
const ANSWERS = ['read', 'get', 'dequeue'];

/** What an operation of Jepsen's returned. */
export const jepsenAnswer: Answer = ({ f, value: input }, { value }) => {
  const given = value ?? undefined;
  const output = ANSWERS.includes(f) ? given : outputOf(input, given);
  // A dequeue that returned nil found nothing; a read that returned nil said nothing.
  return f === 'dequeue' ? (output ?? null) : output;
};

/** A number, or the name of one. */
export const clientOf = (process: number | string): Pick<RecordedEvent, 'client' | 'isNamed'> =>
  typeof process === 'number' ? { client: `c${process}` } : { client: process, isNamed: true };

export function ednHistory(name: string): HistoryReader {
  const pairing = new Pairing(name, jepsenAnswer);
  const reader = new EdnReader(name, (value, line) => {
    const isMap = typeof value === 'object' && value !== null && !Array.isArray(value);
    const { process, type, key, error, ...rest } = (isMap ? value : {}) as Readonly<Record<string, unknown>>;
    if (process === NEMESIS && type !== undefined) return;
    const given = rest['value'] ?? undefined;
    const f = operationName(rest['f'], type, given);
    const isNamed = typeof process === 'number' || (typeof process === 'string' && process !== '');
    if (!(isNamed || (process ?? null) === null) || !isEventType(type) || f === undefined)
      throw new ConfigError(
        placeOf(name, line),
        value,
        'a map with :process, :type (:invoke, :ok, :fail or :info) and :f',
      );
    pairing.add({
      line,
      ...(isNamed ? clientOf(process) : { client: '' }),
      type,
      f,
      key: textOf(key),
      value: given,
      ...errorOf(error),
      ...clockOf(rest),
    });
  });
  return {
    line: (text) => reader.line(text),
    end() {
      reader.end();
      return pairing.end();
    },
  };
}

const textOf = (value: unknown): string =>
  value === undefined || value === null ? '' : typeof value === 'string' ? value : canonicalJson(value);
