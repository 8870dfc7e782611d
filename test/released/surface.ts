/** Lists the names that a release exposes, in the form in which the folders of this directory store them. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { RunResult } from '../../sim/index.ts';

/** Reads a list of a release. JSON is valid YAML, but the JSON parser is much faster. */
export function released<T>(file: string, release = '0.2.0'): T {
  const text = readFileSync(new URL(`${release}/${file}`, import.meta.url), 'utf8');
  return (file.endsWith('.json') ? JSON.parse(text) : parse(text)) as T;
}

/** The folder of each release lists only what it added. */
export const RELEASES = ['0.2.0', '0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0'];

/** Returns the entries of a list in all releases, from the first one that has the list. */
export const releasedEntries = <T>(file: string, since = '0.2.0'): [string, T][] =>
  RELEASES.slice(RELEASES.indexOf(since)).flatMap((release) =>
    Object.entries(released<Record<string, T>>(file, release)),
  );

/** The released names that are not among the current ones. */
export function missing(releasedNames: readonly string[], currentNames: Iterable<string | undefined>): string[] {
  const current = new Set(currentNames);
  return releasedNames.filter((name) => !current.has(name));
}

/** The names by which repros and expectations can refer to the checks of a run: titles and ids. */
export const checkNames = ({ verdicts }: RunResult): (string | undefined)[] =>
  verdicts.flatMap((verdict) => [verdict.check, (verdict as { id?: string }).id]);

/** The metrics of a run, each as `kind: name`, without the node that it belongs to. */
export const metricNames = ({ metrics }: RunResult): string[] =>
  (['counters', 'gauges', 'histograms', 'figures'] as const).flatMap((kind) =>
    (metrics[kind] ?? []).map(({ name }) => `${kind}: ${name}`),
  );

/** Fields whose keys are chosen by a scenario or a model, and are therefore not part of the format. */
const FREE_FORM = new Set(['params', 'facts', 'input', 'output', 'value', 'uses', 'inventory', 'schedule', 'limited']);

/** The path of every field in a JSON value, such as `verdicts[].witness.at`. */
export function fieldPaths(value: unknown, path = '', found = new Set<string>()): Set<string> {
  if (Array.isArray(value)) for (const item of value) fieldPaths(item, `${path}[]`, found);
  else if (typeof value === 'object' && value !== null) {
    for (const [key, item] of Object.entries(value)) {
      if (item === undefined) continue;
      const inner = path === '' ? key : `${path}.${key}`;
      found.add(inner);
      if (!FREE_FORM.has(key)) fieldPaths(item, inner, found);
    }
  }
  return found;
}

interface SchemaNode {
  readonly properties?: Record<string, SchemaNode>;
  readonly definitions?: Record<string, SchemaNode>;
  readonly enum?: readonly unknown[];
}

/** The keys and the enum values of a JSON Schema, by the path of the map or the field that accepts them. */
export function schemaNames(
  node: unknown,
  path = '',
  found = new Map<string, Set<string>>(),
): Map<string, Set<string>> {
  if (typeof node !== 'object' || node === null) return found;
  const { properties, definitions, enum: values = [], ...rest } = node as SchemaNode;
  for (const name of [...Object.keys(properties ?? {}), ...values.map(String)])
    found.set(path, (found.get(path) ?? new Set<string>()).add(name));
  for (const [key, inner] of Object.entries({ ...properties, ...definitions }))
    schemaNames(inner, `${path}/${key}`, found);
  for (const inner of Object.values(rest)) schemaNames(inner, path, found);
  return found;
}

/** The text of a string or a template, with `{}` for each placeholder. Other nodes have none. */
export function literalText(node): string | undefined {
  if (node.type === 'TemplateLiteral') return node.quasis.map(({ value }) => value.cooked).join('{}');
  return node.type === 'StringLiteral' ? node.value : undefined;
}
