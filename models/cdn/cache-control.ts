/** Parses `Cache-Control` (RFC 9111, 5.2) and `CDN-Cache-Control`, which applies only to CDN caches (RFC 9213). */

export type Directives = ReadonlyMap<string, string | true>;

const DIRECTIVE = /([^\s,;="]+)(?:=(?:"((?:[^"\\]|\\.)*)"|([^\s,;"]*)))?/g;

/** Parses a `Cache-Control` value. If a directive is repeated, the first one wins. */
export function directivesOf(value = ''): Directives {
  const found = new Map<string, string | true>();
  for (const [, name = '', quoted, bare] of value.matchAll(DIRECTIVE)) {
    const key = name.toLowerCase();
    if (!found.has(key)) found.set(key, quoted ?? bare ?? true);
  }
  return found;
}

/**
 * Matches a member of a structured field dictionary (RFC 8941, 3.2): a name with a number, string or token. Parameters
 * are ignored.
 */
const MEMBER =
  /^([a-z*][a-z0-9_.*-]*)(?:=(-?\d+(?:\.\d+)?|"(?:[^"\\]|\\.)*"|\?[01]|[A-Za-z*][^\s,;"]*))?(?:\s*;[^,]*)?$/;

/**
 * Parses `CDN-Cache-Control`. Returns undefined if it is absent or malformed. If a member is repeated, the last one
 * wins.
 */
export function targetedDirectives(value: string | undefined): Directives | undefined {
  const found = new Map<string, string | true>();
  for (const member of value?.match(/(?:[^,"]|"(?:[^"\\]|\\.)*")+/g) ?? []) {
    const [, name, given] = MEMBER.exec(member.trim()) ?? [];
    if (name === undefined) return undefined;
    if (given !== '?0') found.set(name, given === undefined || given === '?1' ? true : given);
  }
  return found.size === 0 ? undefined : found;
}

/** The value that replaces larger delta-seconds (RFC 9111, 1.2.2). */
export const LONGEST = 2 ** 31;

/**
 * Returns a directive's value in seconds, or undefined if it is absent. A non-numeric value counts as 0, which means
 * stale immediately.
 */
export function secondsOf(directives: Directives, name: string): number | undefined {
  const value = directives.get(name);
  if (value === undefined) return undefined;
  return value !== true && /^\d+$/.test(value) ? Math.min(Number(value), LONGEST) : 0;
}
