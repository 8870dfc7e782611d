/** The diagnostics that change no verdict, because a scenario or its project has declared them. */
import { ConfigError } from '../errors.ts';
import { hint } from '../nearest.ts';
import { isRecord } from '../objects.ts';
import { warningKey, type Warning } from './warning.ts';
import { DIAGNOSTIC_RULES, ruleOf } from './diagnostic.ts';

type Identity = Parameters<typeof warningKey>[0];

/** An `intended` diagnostic is dropped. An `accepted` one stays in the result, for the report on the file that lists it. */
export type Exception = 'intended' | 'accepted';

/** Each key is a code, optionally with a subject, and then optionally with a cause: `lost-work db (failover)`. */
export type Exceptions = Map<string, Exception>;

export const exceptionFor = (all: Exceptions, { code, subject, cause }: Identity): Exception | undefined =>
  all.get(code) ?? all.get(warningKey({ code, subject })) ?? all.get(warningKey({ code, subject, cause }));

const quoted = (text: string): string => (/['\\\p{C}]/u.test(text) ? JSON.stringify(text) : `'${text}'`);

/** Returns a line that is valid in a YAML design and in `defineScenario`. */
export function intendedLine(all: readonly Identity[]): string {
  const entries = [...new Set(all.map(warningKey))].map((key) => `${quoted(key)}: 'your reason'`);
  return `intended: { ${entries.join(', ')} }`;
}

export const withIntendedLine = (message: string, all: readonly Identity[]): string =>
  `${message}. If that is intended, add ${intendedLine(all)}`;

/** Separates the violations and gaps that decide a verdict from the advice and the accepted diagnostics. */
export function sift<D extends Warning>(
  all: readonly D[],
  exceptions: Exceptions,
): Record<'deciding' | 'warnings', D[]> {
  const unintended = all.filter((one) => exceptionFor(exceptions, one) !== 'intended');
  const decides = (one: D): boolean => ruleOf(one.code).severity !== 'advice' && !exceptionFor(exceptions, one);
  return { deciding: unintended.filter(decides), warnings: unintended.filter((one) => !decides(one)) };
}

/** Returns the problem with a key of `intended`, as what was expected. */
export function intendedKeyProblem(key: string): string | undefined {
  const [code = ''] = key.split(' ');
  if (Object.hasOwn(DIAGNOSTIC_RULES, code)) return undefined;
  return `a key as the finding prints it, such as 'lost-work db'${hint(code, Object.keys(DIAGNOSTIC_RULES))}`;
}

/**
 * Returns the keys of the field `intended`.
 * @throws ConfigError if a code is unknown, or a reason is missing.
 */
export function intendedKeys(given: unknown, field: string): readonly string[] {
  if (!isRecord(given)) throw new ConfigError(field, given, "an object such as { 'lost-work db': 'your reason' }");
  for (const [key, reason] of Object.entries(given)) {
    const expected = intendedKeyProblem(key);
    if (expected !== undefined) throw new ConfigError(field, key, expected);
    if (typeof reason !== 'string' || reason.trim() === '')
      throw new ConfigError(`${field}['${key}']`, reason, 'the reason, as a string');
  }
  return Object.keys(given);
}
