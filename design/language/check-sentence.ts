/** The grammar of a check that is written as one sentence, such as `p99 <= 200ms for users`. YAML designs and `--slo` share it. */
import { ConfigError } from '../../sim/index.ts';
import { SCOPE_SEPARATOR } from '../core/scoped-target.ts';
import { isPercentile } from '../core/slo-targets.ts';
import { aliasesOf, findTerm } from '../core/terms.ts';
import { CHECK_TYPES, type CheckType } from './check-types.ts';

/** Matches the name of a check inside a sentence. A percentile is part of the target. */
const CHECK_NAME = new RegExp(
  `\\b(?:${CHECK_TYPES.flatMap((type) => [type.name, ...aliasesOf(type)])
    .filter((name) => !isPercentile(name.split(' ')[0] as string))
    .map((name) => name.replaceAll(' ', '[ _-]+'))
    .join('|')})\\b:?`,
  'i',
);

/** Rewrites the names of metrics and fractions: `users/latency.p99 <= 50ms` is `p99 <= 50ms for users`, and `ok >= 0.99` is `availability >= 99%`. */
const withoutMetricNames = (text: string): string =>
  text
    .trim()
    .replace(/^\*\/(?=latency\.)/, '')
    .replace(/^([^\s/]+)\/((?:latency\.|availability\b).*)$/, '$2 for $1')
    .replace(/^latency\.(?=p\d|max\b)/, '')
    .replace(/^ok\b/, 'availability')
    .replace(/^(p[\d.]+):/, '$1')
    .replace(
      /^(availability\s*>=?\s*)(0?\.\d+|1(?:\.0+)?)(?=$|\s+[a-z])/,
      (_, start, share) => `${start}${Number(`${share}e2`)}%`,
    );

const nameIn = (text: string): string | undefined =>
  CHECK_NAME.exec(text.split(SCOPE_SEPARATOR)[0] as string)?.[0].replace(':', '');

/** Splits the variants of a sentence: `p99 queue delay < 5s` has the name `queue delay` and the target `p99 < 5s`. */
export function splitCheckSentence(
  variants: readonly string[],
): { readonly name: string; readonly targets: readonly string[] } | undefined {
  const texts = variants.map(withoutMetricNames);
  const [first = ''] = texts;
  const name = nameIn(first) ?? (/^(?:p?\d|median\b|max\b)/i.test(first) ? 'latency' : undefined);
  if (name === undefined) return undefined;
  const isSameCheck = (other = ''): boolean => findTerm(CHECK_TYPES, other) === findTerm(CHECK_TYPES, name);
  return {
    name,
    targets: texts.map((text) => (isSameCheck(nameIn(text)) ? text.replace(CHECK_NAME, '') : text).trim()),
  };
}

export interface CheckSentence {
  readonly type: CheckType;
  /** The target with its scopes, as written and parsed. */
  readonly text: string;
  readonly value: unknown;
}

/**
 * Returns undefined if the sentence names no check.
 * @throws ConfigError for `field` if its target is invalid.
 */
export function parseCheckSentence(sentence: string, field: string): CheckSentence | undefined {
  const { name = '', targets: [text = ''] = [] } = splitCheckSentence([sentence]) ?? {};
  const type = findTerm(CHECK_TYPES, name);
  if (type === undefined) return undefined;
  const value = type.type.parse(text);
  if (value === undefined) throw new ConfigError(field, sentence, `for ${type.name}: ${type.type.expected}`);
  return { type, text, value };
}
