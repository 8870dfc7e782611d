/** Formats the regression test of a finding as source text that can be pasted into its scenario. */
import type { Finding } from '../../sim/search/results/summary.ts';
import type { RegressionTest } from '../../sim/search/shrinking/regression.ts';
import { exactTime } from '../../explain/base/quantity.ts';
import type { RegressionText } from '../base/regression-block.ts';

type Fields = Readonly<Record<string, unknown>>;

/** The fields of a fault that hold names, which stay as they are even if they look like durations. */
const NAMES: ReadonlySet<string> = new Set([
  'id',
  'node',
  'nodes',
  'from',
  'to',
  'groups',
  'pairs',
  'zone',
  'region',
  'key',
  'point',
  'messages',
]);

const isName = (field: string, parent: string): boolean =>
  parent === 'after' || parent === 'until' ? field !== 'since' && field !== 'delay' : NAMES.has(field);

function withReadableTimes(value: unknown, parent = ''): unknown {
  if (typeof value === 'string') return exactTime(value);
  if (Array.isArray(value)) return value.map((one) => withReadableTimes(one));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([field, one]) => [field, isName(field, parent) ? one : withReadableTimes(one, field)]),
  );
}

/** Prints a value in the flow syntax that TypeScript and YAML share. */
function literal(value: unknown, quote: (text: string) => string): string {
  if (typeof value === 'string') return quote(value);
  if (Array.isArray(value)) return `[${value.map((one) => literal(one, quote)).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).flatMap(([name, one]) =>
    one === undefined ? [] : `${name}: ${literal(one, quote)}`,
  );
  return `{ ${fields.join(', ')} }`;
}

const inCode = (text: string): string => (/^[ -&(-[\]-~]*$/.test(text) ? `'${text}'` : JSON.stringify(text));
const inYaml = (text: string): string =>
  /^(?:[a-z$][\w$./>-]*(?: [\w$./>-]+)*|-?[\d.]+(?:[mu]?s|m|x|%))$/i.test(text) && !/^(?:true|false|null)$/i.test(text)
    ? text
    : JSON.stringify(text);

const constructorName = (kind: unknown): string =>
  String(kind).replaceAll(/-(.)/g, (_dash, letter: string) => letter.toUpperCase());

const constructorCall = ({ kind, id, node, nodes, from, to, groups, at, after, ...rest }: Fields): string =>
  `${constructorName(kind)}(${literal({ id, node, nodes, from, to, groups, at, after, ...rest }, inCode)})`;

const soleName = (end: unknown): unknown => (Array.isArray(end) ? (end.length === 1 ? end[0] : undefined) : end);

/** Returns the fields of a fault in a YAML design, or undefined if it has one that a design may not be able to state. */
function designFields(fault: Fields): Fields | undefined {
  const { kind, id, at, after, for: length, until, stays, node, groups, from, to, ...own } = fault;
  const { probability, factor, extra, by, ...unknown } = own;
  const ends = [soleName(from), soleName(to)];
  const target = node ?? groups ?? (ends.includes(undefined) ? undefined : ends.join(' -> '));
  // The brown-out of a design has no factor.
  if (kind === 'brown-out' && (factor ?? 1) !== 1) return undefined;
  const amounts = [by, factor === undefined || kind === 'brown-out' ? undefined : `${String(factor)}x`, extra].filter(
    (one) => one !== undefined,
  );
  const percent = typeof probability === 'number' ? Number((probability * 100).toFixed(4)) : undefined;
  const isExact = percent === undefined || percent / 100 === probability;
  const isSimple =
    amounts.length < 2 && amounts.every((one) => typeof one === 'string') && Object.keys(unknown).length === 0;
  if (target === undefined || !isExact || !isSimple || kind === 'jitter') return undefined;
  return {
    [String(kind).replaceAll('-', ' ')]: target,
    id,
    at,
    after,
    for: length,
    until,
    permanent: stays && 'yes',
    by: amounts[0],
    probability: percent === undefined ? undefined : `${percent}%`,
  };
}

/** `isDesign` selects YAML. Faults that the file cannot hold, as in a Compose file, are JSON for `--faults`. */
export function regressionText(
  test: RegressionTest,
  isDesign = false,
  isCompose = false,
  isForTest = false,
): RegressionText {
  const { seed, params = {}, differsBecause } = test;
  const why = differsBecause === undefined ? '' : `${differsBecause}; instead, `;
  const faults = withReadableTimes(test.faults) as readonly Fields[];
  const flags = Object.entries(params).map(
    ([name, value]) => ` ${isForTest ? 'the parameter' : '--param'} ${name}=${String(value)}`,
  );
  const paste = `${why}to pin one failing run, paste into a copy of the scenario`;
  const running = flags.length === 0 ? '' : `, and run it with${flags.join(isForTest ? ' and' : '')}`;
  if (!isDesign && !isCompose) {
    const calls = faults.map((fault) => `  ${constructorCall(fault)},`);
    const list = calls.length === 0 ? ['faults: () => [],'] : ['faults: () => [', ...calls, '],'];
    const names = [...new Set(faults.map(({ kind }) => constructorName(kind)))];
    const imports = names.length === 0 ? '' : ` that imports { ${names.join(', ')} } from 'orrery'`;
    return {
      advice: paste + imports + running,
      lines: [...(seed === undefined ? [] : [`seed: ${inCode(seed)},`]), ...list],
    };
  }
  const entries = faults.map(designFields);
  if (isCompose || entries.includes(undefined)) {
    if (isForTest) return { advice: `${why}keep the repro, and pass its path as assertHolds.from`, lines: [] };
    const options = `${seed === undefined ? '' : ` --seed ${seed}`}${flags.join('')}`;
    return {
      advice: `${why}to pin one failing run, save these faults, and run it with${options} --faults <file>`,
      lines: [JSON.stringify(faults)],
    };
  }
  const items = entries.map((entry) => `  - ${literal(entry, inYaml)}`);
  return {
    advice: paste + running,
    lines: [
      ...(seed === undefined ? [] : [`seed: ${inYaml(seed)}`]),
      items.length === 0 ? 'faults: []' : 'faults:',
      ...items,
    ],
  };
}

export interface ScenarioFormat {
  readonly isDesign?: boolean;
  readonly isCompose?: boolean;
}

/** Returns the regression test of a finding, or the reason why it has none. Older search files have neither. */
export function regressionOf(
  { regression, noRegression, repro }: Finding,
  { isDesign, isCompose, isForTest }: ScenarioFormat & { readonly isForTest?: boolean } = {},
): RegressionText | undefined {
  if (regression !== undefined) return regressionText(regression, isDesign, isCompose, isForTest);
  if ((repro?.sequences ?? repro?.experiment ?? repro?.limited?.choices) !== undefined) return undefined;
  return noRegression === undefined ? undefined : { advice: `nothing to paste, because ${noRegression}`, lines: [] };
}
