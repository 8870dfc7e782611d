/** Sets one field of a component in the text of a YAML design and leaves the rest of the text unchanged. */
import { isSamePath, outlineOf, type Token } from './editor/outline.ts';
import type { Control } from './messages.ts';
import type { Edit } from './write-fault.ts';

/** Matches the values that need no quotes in flow or block style. */
const PLAIN = /^\w[\w ./%|()±+-]*$/;

/** Returns undefined if the text has no such component, or the field is not a scalar. The design may be invalid. */
export function withField(text: string, { section, component, key }: Control, value: string): Edit | undefined {
  const tokens = outlineOf(text);
  const within = (...path: readonly string[]): readonly Token[] =>
    tokens.filter((token) => isSamePath(token.path, [section, component, ...path]));
  const rangeOf = ({ from, to }: Token): Omit<Edit, 'text'> =>
    /["']/.test(text.charAt(from - 1)) ? { from: from - 1, until: to + 1 } : { from, until: to };
  const scalar = PLAIN.test(value) ? value : JSON.stringify(value);
  const old = within(key).find(({ role }) => role === 'value');
  if (old !== undefined) return { ...rangeOf(old), text: scalar };
  const entry = `${key}: ${scalar}`;
  const keys = within();
  const [first] = keys;
  if (first === undefined || keys.some((one) => one.text === key)) return undefined;
  if (first.text.startsWith('*')) return { ...rangeOf(first), text: `{ <<: ${first.text}, ${entry} }` };
  // The entry follows the first one, which is usually the type. It precedes a first entry that is a list or a map.
  const start = rangeOf(first).from;
  const name = tokens[tokens.indexOf(first) - 1] as Token;
  const isFlow = /^[^#\n]*\{/m.test(text.slice(name.to, start));
  const separator = isFlow ? ', ' : text.slice(text.lastIndexOf('\n', start), start);
  const previous = within(first.text).find((one) => one.role === 'value' && !/^[|>]/.test(one.text));
  if (previous === undefined) return { from: start, until: start, text: entry + separator };
  const at = isFlow ? rangeOf(previous).until : `${text}\n`.indexOf('\n', previous.to);
  return { from: at, until: at, text: separator + entry };
}
