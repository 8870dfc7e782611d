/** Injects every fault and applies every action of the registries to every component type. */
import { isDeepStrictEqual } from 'node:util';
import { parse, stringify } from 'yaml';
import { parseDesign, scenarioOf } from '../../../design/index.ts';
import type { Field } from '../../../design/core/field.ts';
import { ACTION_TYPES } from '../../../design/framework/actions.ts';
import { COMPONENT_TYPES } from '../../../design/language/component-types.ts';
import { FAULT_TYPES, type FaultType } from '../../../design/language/fault-types.ts';
import { runWarnings } from '../../../reports/summary/warnings.ts';
import { run, type RunResult } from '../../../sim/index.ts';
import { SMALL_DESIGNS } from '../small-designs.ts';
import { acceptingKeys } from '../../../harness/load/accepting.ts';
import { acceptingAll } from '../../support/run-design.ts';

type Entry = Record<string, unknown>;

interface EffectCase {
  readonly type: string;
  readonly name: string;
  readonly section: 'faults' | 'actions';
  entry(target: string, at: string): Entry;
}

/** A required field gets each of these values that it accepts, unless it has its own. */
const VALUES: Record<string, readonly unknown[]> = {
  by: ['5x', '300ms'],
  every: ['400ms'],
  ppm: [400_000],
  'bytes per second': ['1kB/s'],
  probability: ['60%'],
  share: ['90%'],
  'error rate': ['60%'],
  from: ['east'],
};
const ACTION_VALUES: Record<string, readonly unknown[]> = {
  'set limit': ['2/s', '5/s'],
  scale: [0, 1, 2, 3],
  'shift traffic': ['west'],
};

function combinations(fields: readonly Field[], usual: readonly unknown[] = ['200ms']): readonly Entry[] {
  let all: Entry[] = [{}];
  for (const { name, type } of fields.filter(({ isRequired }) => isRequired)) {
    const values = (VALUES[name] ?? usual).filter((value) => type.parse(value) !== undefined);
    if (values.length === 0) throw new Error(`add a value for the field "${name}"`);
    all = all.flatMap((entry) => values.map((value) => ({ ...entry, [name]: value })));
  }
  return all;
}

/** The target is alone in the zone and the region `here`. */
const TARGETS: Record<FaultType['target'], readonly ((name: string) => unknown)[]> = {
  nodes: [(name) => name],
  together: [(name) => name],
  clients: [(name) => name],
  link: [(name) => `* -> ${name}`, (name) => `${name} -> *`],
  sides: [(name) => [[name], ['*']]],
  pairs: [(name) => [[name, '$neighbour']]],
  zone: [() => 'here'],
  region: [() => 'here'],
};

const EFFECT_CASES: readonly EffectCase[] = COMPONENT_TYPES.flatMap(({ key: type, actions = [] }) => [
  ...FAULT_TYPES.flatMap(({ name, target, fields, isInstant }) =>
    TARGETS[target].flatMap((targetOf) =>
      combinations(fields).map((values): EffectCase => ({
        type,
        name,
        section: 'faults',
        entry: (on, at) => ({ [name]: targetOf(on), at, ...(isInstant ? {} : { for: '1s' }), ...values }),
      })),
    ),
  ),
  ...ACTION_TYPES.flatMap((action) =>
    combinations(action.fields, ACTION_VALUES[action.name])
      .slice(0, actions.some((one) => one.type === action) ? undefined : 1)
      .map((values): EffectCase => ({
        type,
        name: action.name,
        section: 'actions',
        entry: (on, at) => ({ [action.name]: on, at, ...values }),
      })),
  ),
]);

/** Fields that make a type depend on its timers within a short run. */
const SENSITIVE: Record<string, Entry> = {
  cache: { ttl: '500ms' },
  cdn: { ttl: '500ms' },
  database: { replicas: 1 },
  limiter: { rate: '5/s' },
  'dns name': { 'health check': { every: '200ms', timeout: '100ms' }, 'fail back': { after: '2s' } },
  'card provider': { 'settlement interval': '500ms' },
};

const HOSTS = Object.values(SMALL_DESIGNS).map((text) => ({
  text,
  parts: parseDesign(text, 'host').design.components,
}));

/** Returns a design with a component of this type. `round` selects among the candidates, and sets the load. */
function hostOf({ type, name: fault }: EffectCase, round: number) {
  const candidates = HOSTS.flatMap(({ text, parts }) =>
    parts.filter(({ is }) => is === type).map((part) => ({ text, parts, part })),
  );
  const { text, parts, part } = candidates[round % candidates.length]!;
  const design = {
    ...parse(text.replaceAll(' 10/s', ` ${10 + 3 * (round % 4)}/s, keys: 3`)),
    duration: '4s',
    faults: undefined,
  };
  Object.assign(design.components[part.name], SENSITIVE[type]);
  // The CDN would answer the repeated reads that the cache is meant to get.
  if (type === 'cache') Object.assign(design.components.users, { calls: 'api', reads: '90%', rate: '30/s' });
  if (fault === 'zone outage') design.components[part.name].zones = ['here'];
  if (fault === 'region outage') design.components[part.name].region = 'here';
  const names = (one: typeof part) => [...one.calls.map(({ to }) => to), ...Object.values(one.values)];
  const neighbour = parts.find((one) => names(one).includes(part.name) || names(part).includes(one.name)) ?? parts[0]!;
  return {
    design,
    target: part.name,
    neighbour: neighbour.name,
    others: part.calls.length > 0 ? part.calls.map(({ to }) => to) : neighbour.name,
  };
}

/** The requests, the ledger and the metrics of the components. It omits all records of the fault or the action itself. */
function measurements({ operations, metrics, verdicts, traffic, ledger }: RunResult): unknown {
  const own = <T extends { scope: string }>(all: readonly T[]) =>
    all.filter(({ scope }) => scope !== 'operator.actions');
  return {
    operations: operations.map((op) => [op.client, op.key, op.outcome, op.output, op.invokedAt, op.completedAt]),
    counters: own(metrics.counters),
    gauges: own(metrics.gauges),
    histograms: own(metrics.histograms),
    links: traffic?.links.filter(({ from, to }) => ![from, to].includes('operator.actions')),
    verdicts: verdicts.map(({ status }) => status),
    ledger,
  };
}

const baselines = new Map<string, unknown>();

type Outcome = 'shown' | 'unnoticed' | { readonly error: string };

function outcomeOf(design: Entry, section: EffectCase['section'], entry: Entry, seed: string): Outcome {
  const { design: parsed, problems, warnings: stated } = parseDesign(textWith(design, section, entry), 'design');
  const error = problems[0]?.message;
  if (error !== undefined)
    return /generates no load|has type|has no replica|each key has/.test(error) ? 'shown' : { error };
  const options = { seed, traffic: true };
  const runOf = (one: typeof parsed) => run(acceptingKeys(acceptingAll(scenarioOf(one)), ['fault-missed']), options);
  const result = runOf(parsed);
  // An action can add nodes, so its baseline has the same action in the last microsecond.
  const plain = section === 'faults' ? stringify(design) : textWith(design, section, { ...entry, at: '3999.999ms' });
  const key = `${seed} ${plain}`;
  if (!baselines.has(key)) baselines.set(key, measurements(runOf(parseDesign(plain, 'design').design)));
  const warnings = [
    ...runWarnings(result).filter(
      ({ subject, message }) => subject?.startsWith(ID) || message.includes(`${section}.0`),
    ),
    ...stated.filter(({ path }) => path.startsWith(`${section}.0`)),
  ];
  if (isDeepStrictEqual(measurements(result), baselines.get(key))) return warnings.length > 0 ? 'shown' : 'unnoticed';
  const denial = warnings.find(({ message }) => /had no effect($|, so)|has no effect/.test(message));
  return denial === undefined ? 'shown' : { error: `it changed a measurement, despite "${denial.message}"` };
}

const ID = 'tested';

const textWith = (design: Entry, section: EffectCase['section'], entry: Entry): string =>
  stringify({
    ...design,
    [section]: [section === 'faults' ? { ...entry, id: ID } : entry, ...((design[section] ?? []) as Entry[])],
  });

/**
 * Returns the failure of a case with its YAML, or undefined if it has an effect, a warning or a reason to be rejected.
 * A healthy design can tolerate a fault, as when it bends a timeout that never expires, so harsher ones are tried next.
 */
function effectFailure(one: EffectCase, round: number): string | undefined {
  const { design, target, neighbour, others } = hostOf(one, round);
  const at = 1600 + 130 * (round % 5);
  const entry = JSON.parse(JSON.stringify(one.entry(target, `${at}ms`)).replace('$neighbour', neighbour));
  const longer = { ...entry, ...('for' in entry && { at: '1s', for: '2900ms' }) };
  const stronger = one.name.startsWith('clock') && 'by' in entry ? { ...longer, at: '2s', by: '48h' } : longer;
  const endless = { ...entry, for: undefined };
  const attempts = [
    [design, entry],
    [design, stronger],
    ...(stronger.by === '48h' ? [[design, { ...stronger, by: '-48h' }]] : []),
    [{ ...design, faults: [{ clog: `${target} -> *`, at: `${at - 200}ms`, for: '1500ms' }] }, stronger],
    [{ ...design, faults: [{ pause: others, at: `${at - 200}ms`, for: '1500ms' }] }, stronger],
    [{ ...design, duration: '15s', faults: [{ clog: `${target} -> *`, at: '2s', for: '7s' }] }, endless],
    [{ ...design, duration: '15s', faults: [{ crash: [others].flat()[0], at: '4s', for: '2s' }] }, endless],
  ];
  const fail = (why: string, text: string) => `${one.type}, ${one.name}, seed ${round}: ${why}\n${text}`;
  for (const [host, tested] of one.section === 'faults' ? attempts : attempts.slice(0, 1)) {
    const outcome = outcomeOf(host, one.section, tested, String(round));
    if (outcome === 'shown') return undefined;
    if (outcome !== 'unnoticed') return fail(outcome.error, textWith(host, one.section, tested));
  }
  return fail('it changed no measurement, and there is no warning', textWith(design, one.section, entry));
}

/** A prime that is larger than the number of cases, so that its multiples visit each case once per round. */
const STRIDE = 100_003;

/** Tests `designs` cases, spread over the types and faults. Further rounds repeat them with other seeds, loads and times. */
export const effectFailures = (designs: number): readonly string[] =>
  Array.from({ length: designs }).flatMap(
    (_, n) =>
      effectFailure(EFFECT_CASES[(n * STRIDE) % EFFECT_CASES.length]!, Math.floor(n / EFFECT_CASES.length)) ?? [],
  );
