/** The value of a check that is limited to some client groups, components or endpoints. */
import { WINDOW, type Combinable } from './slo-targets.ts';
import type { Syntax } from './syntax.ts';

/** The target of a check for each scope that it names: a client group, a component, or an endpoint such as `api.search`. */
export interface ScopedTargets<T = unknown> {
  readonly scopes: Readonly<Record<string, T>>;
}

/** The scope of a target that names none, in a check whose other targets do. */
export const DEFAULT_SCOPE = '*';

export const isScoped = (value: unknown): value is ScopedTargets =>
  typeof value === 'object' && value !== null && 'scopes' in value;

/** Returns each scope of a check's value with its target. */
export const targetsOf = (value: unknown): readonly (readonly [scope: string, target: unknown])[] =>
  isScoped(value) ? Object.entries(value.scopes) : [[DEFAULT_SCOPE, value]];

/** Like `targetsOf`, with one entry for each target of a scope that has several. */
export const eachTarget = (value: unknown): readonly (readonly [scope: string, target: unknown])[] =>
  targetsOf(value).flatMap(([scope, all]) => [all].flat().map((target) => [scope, target] as const));

/** Splits a scope into the name of a component and, if it has one, an endpoint. Names contain no dots. */
export function splitScope(scope: string): { readonly name: string; readonly endpoint?: string } {
  const dot = scope.indexOf('.');
  return dot < 0 ? { name: scope } : { name: scope.slice(0, dot), endpoint: scope.slice(dot + 1) };
}

/** Joins several values of one check. Returns undefined if a scope has two targets that cannot be combined. */
export function mergeTargets(target: Syntax, values: readonly unknown[]): unknown {
  const { combine } = target as Partial<Combinable<unknown>>;
  const scopes = new Map<string, unknown>();
  for (const [scope, value] of values.flatMap(targetsOf)) {
    const merged = scopes.has(scope) ? combine?.(scopes.get(scope), value) : value;
    if (merged === undefined) return undefined;
    scopes.set(scope, merged);
  }
  return scopes.size === 1 && scopes.has(DEFAULT_SCOPE)
    ? scopes.get(DEFAULT_SCOPE)
    : { scopes: Object.fromEntries(scopes) };
}

/** Separates a target from the names of its scopes. */
export const SCOPE_SEPARATOR = /\s(?:for|in)\s(?!(?:every|any|each)\s+(?:\d|window))/i;

/** A window may also follow the scopes. */
const FINAL_WINDOW = new RegExp(`${WINDOW}$`, 'i');

/** Accepts `<target>`, `<target> for <name> and <name>`, a map from names to targets, or a list of those. */
export function scoped<T>(target: Syntax<T>): Syntax<T | ScopedTargets<T>> {
  const parseAll = (entries: readonly (readonly [string, unknown])[]): ScopedTargets<T> | undefined => {
    const parsed = entries.map(([name, given]) => [name.trim(), target.parse(given)] as const);
    const isValid = parsed.length > 0 && parsed.every(([name, value]) => name !== '' && value !== undefined);
    return isValid ? { scopes: Object.fromEntries(parsed) as Record<string, T> } : undefined;
  };
  const parseOne = (given: unknown): T | ScopedTargets<T> | undefined => {
    if (typeof given === 'object' && given !== null)
      return Array.isArray(given) ? undefined : (target.parse(given) ?? parseAll(Object.entries(given)));
    const split = typeof given === 'string' ? SCOPE_SEPARATOR.exec(given) : null;
    if (split === null) return target.parse(given);
    const value = split.input.slice(0, split.index);
    const scopes = split.input.slice(split.index + split[0].length);
    const [window = ''] = FINAL_WINDOW.exec(scopes) ?? [];
    return parseAll(
      scopes
        .replace(FINAL_WINDOW, '')
        .split(/,|\sand\s/)
        .map((name) => [name, value + window]),
    );
  };
  const one = {
    anyOf: [
      target.schema,
      { type: 'string', pattern: String.raw`\s(?:for|in)\s+\S` },
      { type: 'object', additionalProperties: target.schema, minProperties: 1 },
    ],
  };
  return {
    ...target,
    expected: `${target.expected}, optionally followed by \`for <name>\``,
    schema: { anyOf: [...one.anyOf, { type: 'array', items: one, minItems: 1 }] },
    parse(given) {
      if (!Array.isArray(given)) return parseOne(given);
      const values = given.map(parseOne);
      return values.length === 0 || values.includes(undefined) ? undefined : (mergeTargets(target, values) as T);
    },
  };
}
