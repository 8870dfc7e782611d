/** Lists the names that a release exposes, in the form in which the folders of this directory store them. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { RunResult } from '../../sim/index.ts';
import { parseModule } from '../tidy/module.ts';

/** Reads a list of release 0.2.0. JSON is valid YAML, but the JSON parser is much faster. */
export function released<T>(file: string): T {
  const text = readFileSync(new URL(`0.2.0/${file}`, import.meta.url), 'utf8');
  return (file.endsWith('.json') ? JSON.parse(text) : parse(text)) as T;
}

/** The released names that are not among the current ones. */
export function missing(releasedNames: readonly string[], currentNames: Iterable<string | undefined>): string[] {
  const current = new Set(currentNames);
  return releasedNames.filter((name) => !current.has(name));
}

/** Every name that a source file exports, including types. */
export function exportedNames(file: URL): string[] {
  const { exports, program } = parseModule(file.pathname, readFileSync(file, 'utf8'));
  const statements = program['body'] as { type: string; source?: { value: string } }[];
  const reexported = statements
    .filter(({ type }) => type === 'ExportAllDeclaration')
    .flatMap(({ source }) => exportedNames(new URL(source?.value ?? '', file)));
  return [...exports.map(({ name }) => name), ...reexported];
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
