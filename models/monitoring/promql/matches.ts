/** PromQL label matchers. */
import type { Matcher } from './expression.ts';

/**
 * Matches the regular expression syntax that differs between JavaScript and RE2, which PromQL uses: lookaround and
 * backreferences, and RE2's classes, anchors and quoting.
 */
const FOREIGN = /\(\?<?[=!]|\\[1-9]|\\k<|\[:\^?\w+:\]|\\[AzQECpPa]|\\x\{/;

/**
 * Creates a label matcher.
 * @throws SyntaxError if the regular expression is invalid or not portable.
 */
export function matcherOf(label: string, operator: Matcher['operator'], value: string): Matcher {
  if (operator === '=' || operator === '!=') return { label, operator, value };
  if (FOREIGN.test(value)) throw new SyntaxError(value);
  return { label, operator, value, form: new RegExp(`^(?:${value})$`, 's') };
}

export function matches({ operator, value, form }: Matcher, own: string): boolean {
  const isSo = form === undefined ? own === value : form.test(own);
  return isSo === operator.startsWith('=');
}
