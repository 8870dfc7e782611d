/**
 * Supports histories without invocations, as in Elle's documentation, where each completion stands for a whole
 * operation.
 */
import { ConfigError } from '../../base/errors.ts';
import { WITHOUT_INPUT, isPair } from './keyed-values.ts';
import { placeOf, type RecordedEvent } from './recorded.ts';

/** Operations whose completion must repeat the input. */
const NEED_INPUT = ['write', 'put', 'cas', 'add', 'append', 'remove', 'enqueue', 'txn'];

/**
 * Inserts an invocation directly before each completion.
 * @throws ConfigError if a completion does not determine its invocation.
 */
export function withInvocations(completions: readonly RecordedEvent[], name: string): RecordedEvent[] {
  const valued = completions.filter(({ value }) => (value ?? null) !== null);
  const isKeyed =
    valued.some(({ f }) => WITHOUT_INPUT.includes(f)) && valued.every(({ key, value }) => key === '' && isPair(value));
  return completions.flatMap((completion): RecordedEvent[] => {
    const { f, value, line, type } = completion;
    // A failed operation had no effect, so its input is not required.
    const isUnknown = f === '' || (value === undefined && NEED_INPUT.includes(f));
    if (isUnknown && type === 'fail') return [];
    // A read without a key and a result constrains nothing.
    if (isKeyed && !isPair(value) && (f === 'read' || f === 'get')) return [];
    if (isUnknown)
      throw new ConfigError(
        placeOf(name, line),
        f,
        'an earlier invocation, or a completion with f and its input as the value',
      );
    const asked = isKeyed && isPair(value) ? [value[0], null] : undefined;
    return [{ ...completion, type: 'invoke', value: WITHOUT_INPUT.includes(f) ? asked : value }, completion];
  });
}
