/** Parses the `checks` and `expect` sections. */
import { isMap, isScalar, isSeq, Pair, Scalar, YAMLMap, type Node } from 'yaml';
import { isMetricName } from '../../sim/slo/metric-limit.ts';
import type { CheckDesign } from '../core/design.ts';
import { mergeTargets } from '../../sim/slo/scoped-target.ts';
import { isPercentile } from '../../sim/slo/slo-targets.ts';
import { findTerm, plainName } from '../core/terms.ts';
import { keyOf, plainValue } from '../core/yaml-tree.ts';
import { splitCheckSentence } from '../language/check-sentence.ts';
import { CHECK_TYPES, checkTypeOf } from '../language/check-types.ts';
import { VARIANT_SEPARATOR } from '../language/field-value.ts';
import { CHECKS, EXPECT, VIOLATED } from '../language/top-level.ts';
import { ownerOf, type Reader } from './reader.ts';

/** The section is a map from checks to targets, or a list of such maps and of sentences such as `error rate < 1%`. */
export function readChecks(reader: Reader, node: Node | undefined): readonly CheckDesign[] {
  if (node === undefined) return [];
  const isSentence = isScalar(node) && typeof node.value === 'string';
  const items = isSeq(node) ? (node.items as Node[]) : [node];
  const maps = isSeq(node) || isSentence ? items.flatMap((item) => mapOf(reader, item)) : items;
  const entries = maps
    .flatMap((map) => withMetricsAsSentences(reader, map))
    .flatMap((map) =>
      Object.entries(
        reader.entries(withPercentilesAsText(reader, map), CHECK_TYPES, [CHECKS.key], ownerOf('promises')).values,
      ),
    );
  return [...new Set(entries.map(([name]) => name))].map((name) => {
    const values = entries.filter(([other]) => other === name).map(([, value]) => value);
    return { name, value: values.length === 1 ? values[0] : merged(reader, name, values) };
  });
}

/** Joins the values of a check that a list names several times. */
function merged(reader: Reader, name: string, values: readonly unknown[]): unknown {
  if (values.includes(undefined)) return undefined;
  const value = mergeTargets(checkTypeOf(name).target, values);
  const path = `${CHECKS.key}.${name}`;
  if (value === undefined) reader.report(path, 'the list has two targets for the same scope; remove one of them');
  else if (reader.variants.some(({ section, field }) => section === 'promises' && field === name))
    reader.report(path, `a check with variants can be listed only once; write its targets together under \`${name}\``);
  return value;
}

function scalarAt(text: string, { range = null }: Node): Scalar {
  return Object.assign(new Scalar(text), { range });
}

function mapAt(pairs: readonly Pair[], { range = null }: Node): YAMLMap {
  return Object.assign(new YAMLMap(), { items: pairs, range });
}

/** Converts an item of the list to a map: `p99 queue delay < 5s` becomes `queue delay: p99 < 5s`. */
function mapOf(reader: Reader, item: Node): readonly Node[] {
  if (isMap(item)) return [item];
  const given = plainValue(item);
  const texts = (typeof given === 'string' ? given.trim() : '').split(VARIANT_SEPARATOR);
  const sentence = splitCheckSentence(texts);
  if (sentence === undefined) {
    const examples = '`p99 < 200ms`, `error rate < 1%` or `availability >= 99.9% for users`';
    reader.reportAt(item, [CHECKS.key], `expected a map from checks to targets, or checks such as ${examples}`);
    return [];
  }
  const { name, written = name, targets } = sentence;
  return [mapAt([new Pair(scalarAt(written, item), scalarAt(targets.join(' | '), item))], item)];
}

/** Reads an entry such as `latency.mean: < 50ms` as a sentence. */
function withMetricsAsSentences(reader: Reader, node: Node): readonly Node[] {
  const pairs = isMap(node) ? (node.items as Pair[]) : [];
  const limits = pairs.filter((pair) => isMetricName(keyOf(pair)) && isScalar(pair.value));
  if (limits.length === 0) return [node];
  const sentences = limits.flatMap((pair) => {
    const variants = String(plainValue(pair.value)).split(VARIANT_SEPARATOR);
    return mapOf(reader, scalarAt(variants.map((one) => `${keyOf(pair)} ${one}`).join(' | '), pair.value as Node));
  });
  const others = pairs.filter((pair) => !limits.includes(pair));
  return [mapAt(others, node), ...sentences];
}

/** The most combinations that variants inside one map of percentiles may have. */
const MAX_COMBINATIONS = 100;

/** Rewrites `latency: { p50: 50ms, p99: 200ms }` as one string, because the reader takes the keys of a map for scopes. */
function withPercentilesAsText(reader: Reader, node: Node): Node {
  if (!isMap(node)) return node;
  const namesPercentile = (pair: Pair): boolean =>
    isPercentile(keyOf(pair)) && isScalar(pair.value) && !reader.componentNames.includes(keyOf(pair));
  const pairs = (node.items as Pair[]).map((pair) => {
    const { key, value } = pair;
    if (!isMap(value) || value.items.length === 0 || !value.items.every(namesPercentile)) return pair;
    const choices = value.items.map((one) =>
      String(plainValue(one.value))
        .split(VARIANT_SEPARATOR)
        .map((limit) => `${keyOf(one)} ${limit.trim()}`),
    );
    if (choices.reduce((count, { length }) => count * length, 1) > MAX_COMBINATIONS) return pair;
    const texts = choices.reduce((all, next) => all.flatMap((before) => next.map((one) => `${before}, ${one}`)));
    return new Pair(key, scalarAt(texts.join(' | '), value));
  });
  return mapAt(pairs, node);
}

export function readExpectedViolations(reader: Reader, node: Node | undefined): readonly string[] {
  if (node === undefined) return [];
  const pair = isMap(node) && node.items.length === 1 ? node.items[0] : undefined;
  const given = plainValue(pair?.value);
  const names = typeof given === 'string' ? [given] : given;
  if (pair === undefined || findTerm([VIOLATED], keyOf(pair)) === undefined || !isStringList(names)) {
    reader.reportAt(node, [EXPECT.key], 'expected the checks that must fail, such as `{ violated: [latency] }`');
    return [];
  }
  // `errors (api)` is stored as `error rate (api)`.
  return names.map((name) =>
    plainName(name).replace(/^[^(]*[^( ]/, (check) => findTerm(CHECK_TYPES, check)?.key ?? check),
  );
}

const isStringList = (given: unknown): given is readonly string[] =>
  Array.isArray(given) && given.every((one) => typeof one === 'string');
