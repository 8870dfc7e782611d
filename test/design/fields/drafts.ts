/** Designs as plain objects that tests can combine and edit, and the values that a run of one measures. */
import { parse, stringify } from 'yaml';
import { defineComponent, machinesOf, parseDesign, scenarioOf, type Design } from '../../../design/index.ts';
import { serverNode } from '../../../models/server/index.ts';
import { run } from '../../../sim/index.ts';
import { acceptingKeys } from '../../../harness/load/accepting.ts';

export type Draft = Readonly<Record<string, unknown>>;
export type Path = readonly string[];

export const isMap = (value: unknown): value is Draft =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const TOP_LEVEL = new Set(['duration', 'faults', 'actions', 'checks', 'network', 'uses']);

/** Reads the entries of a YAML flow map. A key that is not a top-level key names a component. */
export function draft(entries: string): Draft {
  const all = Object.entries(parse(`{ ${entries} }`));
  return {
    components: Object.fromEntries(all.filter(([key]) => !TOP_LEVEL.has(key))),
    ...Object.fromEntries(all.filter(([key]) => TOP_LEVEL.has(key))),
  };
}

/** Merges maps recursively. Other values replace earlier ones, and `null` removes an entry. */
export function merged(...drafts: readonly Draft[]): Draft {
  const all: Record<string, unknown> = {};
  for (const [key, value] of drafts.flatMap((one) => Object.entries(one))) {
    if (value === null) delete all[key];
    else all[key] = isMap(value) ? merged(isMap(all[key]) ? all[key] : {}, value) : value;
  }
  return all;
}

export const valueAt = (design: Draft, path: Path): unknown =>
  path.reduce<unknown>((outer, key) => (outer as Draft | undefined)?.[key], design);

/** Sets one entry, or removes it if `value` is null. */
export function withValue(outer: unknown, [key, ...rest]: Path, value: unknown): Draft {
  if (key === undefined) return value as Draft;
  if (Array.isArray(outer))
    return outer.with(Number(key), withValue(outer[Number(key)], rest, value)).filter((one) => one !== null) as never;
  const map = isMap(outer) ? outer : {};
  return merged({ ...map, [key]: withValue(map[key], rest, value) });
}

export const yamlOf = (design: Draft): string =>
  stringify({ question: 'x', duration: '3s', ...design }, { aliasDuplicateObjects: false });

export const parsed = (design: Draft) => parseDesign(yamlOf(design), 'design');

const custom = defineComponent(({ calls, options }) => serverNode({ calls, ...(options as object) }));

export function runOf(design: Draft, prepare = (valid: Design): Design => valid) {
  const { design: valid, problems } = parsed(design);
  if (problems.length > 0) throw new Error(problems.map(({ path, message }) => `${path}: ${message}`).join('; '));
  const scenario = acceptingKeys(scenarioOf(prepare(valid), { custom }), ['ineffective-setting']);
  return { result: run(scenario, { seed: scenario.seed }), machines: machinesOf(valid) };
}

/** Returns each measurement as text. The digest, gauges and histograms are left out, because they can differ although the system behaves the same. */
export function measure(design: Draft, node?: string): Readonly<Record<string, string>> {
  const { result, machines } = runOf(design);
  const { counters, figures, marks } = result.metrics;
  if (node !== undefined)
    return {
      counters: JSON.stringify(counters.filter(({ scope }) => scope === node).map(({ name, value }) => [name, value])),
    };
  const values = {
    operations: result.operations,
    network: result.network,
    healedAt: result.healedAt,
    counters,
    figures,
    marks,
    verdicts: result.verdicts.map(({ status }) => status),
    machines: machines.map(({ up, cost }) => [up, cost]),
  };
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, JSON.stringify(value)]));
}

/** Returns the names of the measurements that differ. */
export const differences = (one: ReturnType<typeof measure>, other: typeof one): readonly string[] =>
  Object.keys(one).filter((name) => one[name] !== other[name]);
