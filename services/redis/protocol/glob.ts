/** Redis' glob-style patterns: `*`, `?`, `[a-z]`, `[^a]` and `\`. A match takes time in pattern length × text length. */

export function matchesGlob(pattern: string, text: string): boolean {
  if (text === '') return pattern === '';
  let p = 0;
  let t = 0;
  let afterStar = -1;
  let retry = 0;
  while (t < text.length) {
    if (pattern[p] === '*') {
      afterStar = ++p;
      retry = t;
      if (p === pattern.length) return true;
      continue;
    }
    const next = p < pattern.length ? matchOne(pattern, p, text.charAt(t)) : undefined;
    if (next === undefined && afterStar < 0) return false;
    p = next ?? afterStar;
    t = next === undefined ? ++retry : t + 1;
  }
  while (pattern[p] === '*') p++;
  return p >= pattern.length;
}

/** Returns the position after the pattern's element at `p`, if that matches the character. */
function matchOne(pattern: string, p: number, char: string): number | undefined {
  if (pattern[p] === '?') return p + 1;
  if (pattern[p] !== '[') {
    const at = pattern[p] === '\\' && p + 1 < pattern.length ? p + 1 : p;
    return pattern[at] === char ? at + 1 : undefined;
  }
  const isNegated = pattern[p + 1] === '^';
  let at = p + (isNegated ? 2 : 1);
  let isListed = false;
  for (; at < pattern.length && pattern[at] !== ']'; at++) {
    const first = pattern.charAt(at);
    if (first === '\\' && at + 1 < pattern.length) {
      if (pattern[++at] === char) isListed = true;
    } else if (pattern[at + 1] === '-' && at + 2 < pattern.length) {
      const last = pattern.charAt((at += 2));
      if ((first <= char && char <= last) || (last <= char && char <= first)) isListed = true;
    } else if (first === char) isListed = true;
  }
  return isListed === isNegated ? undefined : at + 1;
}

/** Returns the filter of KEYS and SCAN, for which `*` also matches the empty string. */
export const globFilter =
  (pattern: string) =>
  (text: string): boolean =>
    pattern === '*' || matchesGlob(pattern, text);
