/**
 * Reads Jepsen and Knossos histories: EDN maps such as `{:process 4, :type :invoke, :f :write, :value 2}`, in sequence
 * or in one vector or list.
 *
 * `:process`, `:key` (as in Porcupine's key-value logs), `:time` (nanoseconds) and `:error` are optional. A named
 * process is a client too, unless it is `:nemesis` or only ever reports `:info`. A completed operation whose value is
 * nil has an unknown result. `:fail` means that it did not happen, and `:info` that its outcome is unknown.
 */
import { ConfigError } from '../../base/errors.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { clockOf } from './clock.ts';
import { EdnReader } from './edn.ts';
import { errorOf } from './error-text.ts';
import { outputOf, Pairing, type OutputReader } from './pairing.ts';
import { isEventType, NEMESIS, placeOf, type HistoryReader, type RecordedEvent } from './recorded.ts';
import { operationName } from './transaction-name.ts';

/** Operations whose completion value is a result, even if it equals the invocation's value. */
const HAS_OUTPUT = ['read', 'get', 'dequeue'];

/** Returns the output of a Jepsen operation. */
export const jepsenOutput: OutputReader = ({ f, value: input }, { value }) => {
  const given = value ?? undefined;
  const output = HAS_OUTPUT.includes(f) ? given : outputOf(input, given);
  // A dequeue that returned nil found the queue empty, but a read that returned nil has an unknown result.
  return f === 'dequeue' ? (output ?? null) : output;
};

/** Converts a Jepsen process, which is a number or a name, to a client. */
export const clientOf = (process: number | string): Pick<RecordedEvent, 'client' | 'isNamed'> =>
  typeof process === 'number' ? { client: `c${process}` } : { client: process, isNamed: true };

export function ednHistory(name: string): HistoryReader {
  const pairing = new Pairing(name, jepsenOutput);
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
