/** The value of a check that is limited to some client groups or components. */
import type { ValueType } from './value-types.ts';

/** The target of a check for each client group or component that it names. */
export interface ScopedTargets<T = unknown> {
  readonly scopes: Readonly<Record<string, T>>;
}

export const isScoped = (value: unknown): value is ScopedTargets =>
  typeof value === 'object' && value !== null && 'scopes' in value;

/** Accepts `<target>`, `<target> for <name> and <name>`, or a map from names to targets. */
export function scoped<T>(target: ValueType<T>): ValueType<T | ScopedTargets<T>> {
  const parseAll = (entries: readonly (readonly [string, unknown])[]): ScopedTargets<T> | undefined => {
    const parsed = entries.map(([name, given]) => [name.trim(), target.parse(given)] as const);
    const isValid = parsed.length > 0 && parsed.every(([name, value]) => name !== '' && value !== undefined);
    return isValid ? { scopes: Object.fromEntries(parsed) as Record<string, T> } : undefined;
  };
  return {
    ...target,
    expected: `${target.expected}, optionally followed by \`for <name>\``,
    schema: {
      anyOf: [
        target.schema,
        { type: 'string', pattern: String.raw`\s(?:for|in)\s+\S` },
        { type: 'object', additionalProperties: target.schema, minProperties: 1 },
      ],
    },
    parse(given) {
      if (typeof given === 'object' && given !== null)
        return Array.isArray(given) ? undefined : parseAll(Object.entries(given));
      const split = typeof given === 'string' ? /\s(?:for|in)\s/i.exec(given) : null;
      if (split === null) return target.parse(given);
      const [value, scopes] = [split.input.slice(0, split.index), split.input.slice(split.index + split[0].length)];
      return parseAll(scopes.split(/,|\sand\s/).map((name) => [name, value]));
    },
  };
}
