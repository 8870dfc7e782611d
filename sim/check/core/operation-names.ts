/**
 * Detects that a history records operations under other names than a check expects. The check then sees only a part of
 * the history, so neither a violation nor a pass can be trusted. Each function returns the reason for "not evaluated".
 */
import { ConfigError } from '../../base/errors.ts';
import type { Operation } from '../../history/operation.ts';
import { comparableJson, comparableText } from '../../base/values/comparable.ts';
import { noneSucceeded } from './not-evaluated.ts';
import type { Verdict } from './verdict.ts';

export const namesOf = (operations: readonly Operation[]): string[] => [...new Set(operations.map(({ f }) => f))];

/** Formats an option that takes one name or several: `published: 'do'`. */
function namesOption(option: string, names: readonly string[]): string {
  const quoted = names.map((name) => `'${name}'`).join(', ');
  return `\`${option}: ${names.length === 1 ? quoted : `[${quoted}]`}\``;
}

/**
 * Explains that no operation named `f` succeeded. If none was even invoked, it suggests a value for `option`: the name
 * of the first operation for which `fits` is true.
 */
export function noneNamed(
  f: string,
  option: string,
  operations: readonly Operation[],
  fits: (operation: Operation) => boolean = ({ input }) => input !== undefined,
): string {
  const why = noneSucceeded([f], operations);
  if (operations.length === 0 || operations.some((one) => one.f === f)) return why;
  const likely = operations.find((one) => one.background !== true && fits(one));
  const example = likely === undefined ? '' : `, such as ${namesOption(option, [likely.f])}`;
  return `${why}; no operation is named ${f}, so set \`${option}\` to the right name${example}`;
}

/** Reads an option that is one operation name or several. */
export function nameList(given: string | readonly string[], field: string): readonly string[] {
  const names = [given].flat();
  if (names.length === 0 || names.some((name) => typeof name !== 'string'))
    throw new ConfigError(field, given, 'the name of an operation, or a list of at least one');
  return names;
}

/** Returns the id of the message that an operation publishes or processes. */
export const messageIdOf = ({ input }: Operation): string => comparableText(input);

/** Returns the id of the request behind a message. Queues and servers derive ids such as `users-7/1` from `users-7`. */
export const requestBehind = (id: string): string => id.split('/')[0] as string;

/** Returns a reason if messages were published under other names than `published`. */
export function misnamedPublishes(published: readonly string[], operations: readonly Operation[]): string | undefined {
  const others = operations.filter(({ f }) => f !== 'process' && !published.includes(f));
  if (others.length === 0) return undefined;
  const publishes = operations.filter(({ f }) => published.includes(f));
  const known = new Set(publishes.map(messageIdOf));
  const strays = new Set(
    operations
      .filter(({ f }) => f === 'process')
      .map(messageIdOf)
      .filter((id) => !known.has(id) && !known.has(requestBehind(id)))
      .flatMap((id) => [id, requestBehind(id)]),
  );
  const names = namesOf(others.filter((one) => one.input !== undefined && strays.has(messageIdOf(one))));
  const setting = namesOption('published', [...namesOf(publishes), ...names]);
  if (publishes.length > 0)
    return names.length === 0 ? undefined : `messages also come from ${names.join(' and ')} operations; set ${setting}`;
  const wanted = published.join(' or ');
  if (names.length === 0) return noneNamed(wanted, 'published', others);
  return `no operation is named ${wanted}, and the messages come from ${names.join(' and ')} operations; set ${setting}`;
}

/** The names that a consistency check understands. `blind` lists those that only change the object. */
interface Vocabulary {
  readonly operations: readonly string[];
  readonly blind?: readonly string[];
}

/** Returns a reason if clients seem to have changed the checked objects by operations that the check ignores. */
export function ignoredUpdates(
  { operations: known, blind = [] }: Vocabulary,
  history: readonly Operation[],
  { status, witness }: Pick<Verdict, 'status' | 'witness'>,
): string | undefined {
  const ignored = history.filter(
    ({ f, outcome, background }) => !known.includes(f) && outcome !== 'fail' && !background,
  );
  if (ignored.length === 0 || status === 'undecided') return undefined;
  const checked = history.filter(({ f }) => known.includes(f));
  const recorded = namesOf(checked);
  const lacksWrites = blind.length > 0 && !blind.some((f) => recorded.includes(f));
  let suspects: readonly Operation[] = [];
  if (status === 'violated') {
    const ids = new Set(witness?.operations);
    const cited = checked.filter(({ id }) => ids.has(id));
    const lacksName = lacksWrites || (blind.length === 0 && recorded.length < known.length);
    suspects = onKeysOf(cited, ignored);
    if (!lacksName) suspects = onlySources(suspects, cited, checked);
  } else if (lacksWrites) suspects = onKeysOf(checked, ignored).filter(({ input }) => input !== undefined);
  if (suspects.length === 0) return undefined;
  const expected = blind.length > 0 ? blind : known.filter((f) => !recorded.includes(f));
  return (
    `the check ignores ${namesOf(suspects).join(' and ')}, which clients invoked on the same object; ` +
    `record an update as ${expected.join(' or ')}`
  );
}

function onKeysOf(others: readonly Operation[], operations: readonly Operation[]): Operation[] {
  const keys = new Set(others.map(({ key }) => key));
  return operations.filter(({ key }) => keys.has(key));
}

/** Returns the `suspects` whose input one of `cited` has returned, although none of `checked` has written it. */
function onlySources(
  suspects: readonly Operation[],
  cited: readonly Operation[],
  checked: readonly Operation[],
): Operation[] {
  const textsOf = (value: unknown): string[] =>
    [value, ...(Array.isArray(value) ? value : [])]
      .filter((one) => (one ?? null) !== null)
      .map((one) => comparableJson(one));
  const written = new Set(checked.flatMap(({ input }) => textsOf(input)));
  const unexplained = new Set(cited.flatMap(({ output }) => textsOf(output)).filter((text) => !written.has(text)));
  return suspects.filter(({ input }) => input !== undefined && unexplained.has(comparableJson(input)));
}
