/**
 * Cache coherence: once all is quiet, a read must return what it returns after its cache has been emptied. Both
 * responses come through the cache, so that a flag such as `cached: true` makes no difference.
 */
import type { Micros } from '../../sim/index.ts';
import type { DifferingCell } from '../../sim/world/clients/experiment.ts';
import type { SequenceStep } from '../clients/exploration/to-steps.ts';
import type { Exchange } from '../clients/sessions/exchange.ts';
import { SECOND } from '../clients/sessions/session.ts';
import type { Task } from '../clients/sessions/task.ts';
import { textOf } from '../clients/sessions/template.ts';
import type { GatedCall } from '../calls/gate-types.ts';
import { footprintOf, tableOf } from './calls.ts';
import { callOf, evidenceOf, excerpt, requestOf, type Finding } from './findings.ts';
import { preempt } from './interleave.ts';
import { isOk, type Acted, type Execution, type Lab } from './lab.ts';
import { cellsOf } from './outcomes.ts';
import type { Case } from './plan.ts';
import { excuseOf, SHORT_LIFE } from './rules.ts';
import { shapeOf, withGivenNames } from './scripts.ts';
import { parseJson } from '../../sim/base/values/json-text.ts';

const MAX_KEYS = 6;
const MAX_FIELDS = 5;

const REMEDIES = {
  'missing invalidation': 'Delete the entry after every commit that changes its source, or give it a short expiry.',
  'stale fill':
    "A reader stored what it had read before the write. Put the row's version into the key, or give the entry a short expiry.",
  'early invalidation':
    'Delete the entry after the commit and not before it, and put a version into the key or give it a short expiry.',
  'incomplete key': 'Put the user, and every other input of the response, into the key.',
  'cache writes out of order': 'Delete the entry instead of setting it, or set it only if its version is newer.',
};

/** A read, with its calls. */
export interface Reading {
  readonly exchange: Exchange | undefined;
  readonly calls: readonly GatedCall[];
}

export function* reading(lab: Lab, step: SequenceStep, instance = 0): Task<Reading> {
  const from = lab.gate.calls.length;
  const exchange = yield* lab.send(step, instance, true);
  yield* lab.settle(lab.quietAfter(step));
  return { exchange, calls: lab.gate.calls.slice(from).filter((call) => lab.isWork(call)) };
}

export const keysReadBy = (lab: Lab, { calls }: Reading): string[] => [
  ...new Set(calls.filter((call) => lab.isToKeys(call)).flatMap(({ access }) => access.reads)),
];

/** Returns the time that was left of the key, or undefined if it did not exist. */
export const evict = (lab: Lab, key: string): Micros | undefined =>
  lab.stores.flatMap((store) => store.evict?.([key]) ?? [])[0];

export const cacheKeysOf = (lab: Lab, read: Reading): string[] =>
  keysReadBy(lab, read).filter((key) => !lab.habits.notCaches.includes(tableOf(key)));

const fieldsOf = ({ exchange }: Reading): ReadonlyMap<string, unknown> =>
  cellsOf(isOk(exchange) ? { '': parseJson(exchange?.body ?? '') ?? exchange?.body } : { status: exchange?.status });

function differingFields(a: Reading, b: Reading): string[] {
  const x = fieldsOf(a);
  const y = fieldsOf(b);
  return [...new Set([...x.keys(), ...y.keys()])].filter((path) => x.get(path) !== y.get(path));
}

interface Staleness {
  /** The pattern of the key, or the program's memory. */
  readonly cache: string;
  readonly timeLeft: Micros;
  readonly cached: Reading;
  readonly cells: readonly DifferingCell[];
}

/** Empties the caches of a read one at a time, until the response changes in a field that is otherwise stable. */
function* stalenessOf(lab: Lab, { script, cachedIn, isSpread }: Case): Task<Staleness | undefined> {
  const read = (): Task<Reading> => reading(lab, script.read as SequenceStep, Number(isSpread === true));
  const refilled = function* (): Task<readonly [Reading, Reading]> {
    if (cachedIn !== undefined) yield* lab.restart(cachedIn);
    return [yield* read(), yield* read()];
  };
  const first = yield* read();
  const cached = yield* read();
  const keys = cachedIn === undefined ? [...new Set([first, cached].flatMap((one) => cacheKeysOf(lab, one)))] : [''];
  for (let n = 0; n < Math.min(keys.length, MAX_KEYS); n++) {
    const key = keys[n] as string;
    const timeLeft = cachedIn === undefined ? evict(lab, key) : Infinity;
    if (timeLeft === undefined) continue;
    const [cold, fresh] = yield* refilled();
    if (cachedIn === undefined) keys.push(...cacheKeysOf(lab, cold).filter((one) => !keys.includes(one)));
    if (!isOk(fresh.exchange) && fresh.exchange?.status !== 404) return undefined;
    const moving = differingFields(first, cached);
    const changed = differingFields(cached, fresh).filter((path) => !moving.includes(path));
    if (changed.length === 0) continue;
    yield* lab.sleep(1.1 * SECOND);
    for (const one of keys.slice(0, n + 1)) evict(lab, one);
    const unstable = differingFields(fresh, (yield* refilled())[1]);
    const shown = (one: Reading, path: string): string => excerpt(textOf(fieldsOf(one).get(path)) || 'absent');
    const cells = changed
      .filter((path) => !unstable.includes(path))
      .slice(0, MAX_FIELDS)
      .map((path) => ({
        table: withGivenNames(cached.exchange?.request.route ?? ''),
        row: '',
        column: path || 'the body',
        actual: shown(cached, path),
        expected: [shown(fresh, path)],
      }));
    if (cells.length > 0)
      return { cache: cachedIn === undefined ? tableOf(key) : `the memory of ${cachedIn}`, timeLeft, cached, cells };
  }
  return undefined;
}

export interface CacheExecution extends Execution {
  readonly finding: Finding | undefined;
}

export function* checkCache(lab: Lab, one: Case): Task<CacheExecution> {
  const { script, at, isCold, cachedIn, isSpread } = one;
  const execution = yield* lab.execute(
    function* (): Task<Acted & { readonly warmUp: Reading }> {
      const read = (): Task<Reading> => reading(lab, script.read as SequenceStep, Number(isSpread === true));
      let warmUp = yield* read();
      // The preparation may have filled the cache, and left it stale.
      const isFilled = script.setup.some((step) => shapeOf(step) === shapeOf(script.read as SequenceStep));
      if (isFilled && cachedIn !== undefined) yield* lab.restart(cachedIn);
      for (const key of isCold === true || isFilled ? cacheKeysOf(lab, warmUp) : []) evict(lab, key);
      if (isFilled && isCold !== true) warmUp = yield* read();
      lab.gate.calls.length = 0;
      if (at !== undefined) return { ...(yield* preempt(lab, one)), warmUp };
      return { exchanges: [yield* lab.send(script.a)], warmUp };
    },
    lab.quietAfter(script.a, script.b),
  );
  if (!execution.exchanges.every(isOk) || (at !== undefined && execution.caught === undefined))
    return { ...execution, finding: undefined };
  // The expiry of an entry in a program's memory shows only by waiting.
  if (cachedIn !== undefined) yield* lab.sleep(SHORT_LIFE + SECOND);
  const staleness = yield* stalenessOf(lab, one);
  return { ...execution, finding: staleness && describe(lab, one, execution, execution.warmUp, staleness) };
}

function diagnose({ script, at, isCold }: Case, { caught, exchanges: [first] }: Execution): keyof typeof REMEDIES {
  if (at === undefined) return isCold === true ? 'incomplete key' : 'missing invalidation';
  if (isCold === true) return 'stale fill';
  if ((caught?.at ?? 0) > (first?.end ?? Infinity) - 1000) return 'missing invalidation';
  return JSON.stringify(script.b) === JSON.stringify(script.read) ? 'early invalidation' : 'cache writes out of order';
}

function describe(
  lab: Lab,
  one: Case,
  execution: Execution,
  warmUp: Reading,
  { cache, timeLeft, cached, cells }: Staleness,
): Finding {
  const { script, at } = one;
  const { table: route, column, actual, expected } = cells[0] as DifferingCell;
  const [a, b] = script.routes;
  const diagnosis = diagnose(one, execution);
  const order = at === undefined ? `after ${a}${one.isCold ? ' by another user' : ''}` : `after ${b} during ${a}`;
  const life = Number.isFinite(timeLeft) ? `for ${Math.round(timeLeft / SECOND)} s` : 'without expiry';
  const evidence = evidenceOf(one, execution);
  const reads = (list: readonly (Exchange | undefined)[]): typeof evidence.requests =>
    list.flatMap((exchange) => (exchange === undefined ? [] : requestOf(exchange, script.read?.user)));
  const isBrief = timeLeft <= SHORT_LIFE && diagnosis !== 'incomplete key';
  const touch = execution.calls.find((call) => lab.isToKeys(call) && footprintOf([call]).writes.has(cache));
  // The setting `ignore` would also hide a table of this name.
  const isIgnorable = isBrief && !execution.changes.some(({ kind, table }) => kind !== 'keys' && table === cache);
  const isMisplaced = diagnosis === 'early invalidation' || diagnosis === 'cache writes out of order';
  return {
    data: [cache],
    ...(isMisplaced && touch && { culprits: [callOf(touch)] }),
    violation: { code: diagnosis === 'stale fill' ? 'stale-fill' : 'stale-cache', subject: a, data: cache },
    sentence: `${route} is stale ${order}, ${life}: ${column} is ${actual} in the cache, and ${expected[0]} in its source`,
    excuse: isBrief ? excuseOf([{ name: 'short-expiry', reason: 'the entry expires within ten minutes' }]) : undefined,
    evidence: {
      ...evidence,
      requests: [
        ...reads(at === undefined ? [warmUp.exchange] : []),
        ...evidence.requests,
        ...reads([cached.exchange]),
      ],
      expectedStatuses: [],
      cells,
      diagnosis,
      remedy: REMEDIES[diagnosis],
      ignore: isIgnorable ? [cache] : [],
    },
  };
}
