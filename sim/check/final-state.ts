/** Checks on the state of actors and services at the end of a run. */
import { ConfigError, SimulationError } from '../base/errors.ts';
import { requireSynchronous } from '../base/synchronous.ts';
import { truncate } from '../base/text.ts';
import { unevaluated } from '../base/diagnostics/undecided.ts';
import type { Check, CheckRun, PredicateResult, RunView } from './core/check.ts';
import { watchInputs } from './core/constant-inputs.ts';
import type { Verdict } from './core/verdict.ts';

/** A handle throws this if it cannot read its service's state. */
export class StateUnavailable extends SimulationError {
  constructor(reason: string) {
    super('programs', reason);
  }
}

interface Read {
  readonly whyEmpty: string | undefined;
  readonly key: string | undefined;
}

/** The calls of `reportRead` during the current predicate. */
let reads: Read[] | undefined;

/**
 * A handle calls this for each read. `whyEmpty` says why the read proves nothing, such as `no client has written to
 * cache`. A check whose reads all prove nothing does not hold. Reports show the last writes to `key`.
 */
export const reportRead = (whyEmpty?: string, key?: string): void => void reads?.push({ whyEmpty, key });

type Predicate = (view: RunView) => PredicateResult | readonly unknown[];

/**
 * Checks the state when the run ends. `predicate` reads actors through its view, and services through their handles. It
 * returns true or the reason for the violation, or else the list of offending rows, which is empty if the check holds.
 * The check is undecided if it found no data to evaluate.
 * @example finalState('the stock is not negative', () => Number(cache.get('stock')) >= 0)
 * @example finalState('no order is charged twice', () => db.query('SELECT order_id FROM charges GROUP BY 1 HAVING count(*) > 1'))
 */
export function finalState(name: string, predicate: Predicate): Check {
  if (typeof name !== 'string' || name === '') throw new ConfigError('finalState: name', name, 'a non-empty string');
  if (typeof predicate !== 'function')
    throw new ConfigError(`finalState: ${name}`, predicate, 'a function that returns true, a reason or offending rows');
  return {
    name,
    kind: 'always',
    comparesNodes: true,
    promise: `at the end: ${name}`,
    begin(view): CheckRun {
      watchInputs(view, name, predicate);
      return { finish: () => ({ check: name, kind: 'always', ...evaluate(name, predicate, view) }) };
    },
  };
}

type Outcome = Omit<Verdict, 'check' | 'kind'>;
type Evidence = Exclude<PredicateResult, boolean | string>;

const MAX_KEYS = 8;

function evaluate(name: string, predicate: Predicate, view: RunView): Outcome {
  const own: Read[] = (reads = []);
  try {
    const evidence = evidenceOf(name, predicate(view));
    if (evidence !== undefined) {
      // Repeating a query could change a service.
      if (own.length === 0) view.recordReads?.(name, predicate, true);
      const keysRead = [...new Set(own.flatMap(({ key }) => key ?? []))].slice(0, MAX_KEYS);
      const facts = { ...(keysRead.length > 0 && { keysRead }), ...evidence.facts };
      const witness = { ...evidence, facts, at: view.now, operations: [], isFinalState: true as const };
      return { status: 'violated', message: evidence.sentence, witness };
    }
    const why = own[0]?.whyEmpty;
    if (why !== undefined && own.every(({ whyEmpty }) => whyEmpty !== undefined)) return unevaluated(why);
    return { status: 'held', message: 'held at the end of the run' };
  } catch (error) {
    if (error instanceof StateUnavailable) return unevaluated(error.message);
    throw error;
  } finally {
    reads = undefined;
  }
}

/** Returns undefined if the check holds. */
function evidenceOf(name: string, answer: ReturnType<Predicate>): Evidence | undefined {
  const where = `the check “${name}”`;
  if (answer === true) return undefined;
  if (answer === false) return { sentence: `“${name}” does not hold at the end of the run` };
  if (typeof answer === 'string') return { sentence: answer };
  if (Array.isArray(answer)) return answer.length === 0 ? undefined : offendingRows(answer);
  requireSynchronous(answer, where, 'handles do not need await');
  if (typeof (answer as Partial<Evidence> | undefined)?.sentence !== 'string')
    throw new ConfigError(where, answer, 'true, false, a string, a list of rows, or an object with a sentence');
  return answer as Evidence;
}

const MAX_ROWS = 50;
const ROWS_IN_SENTENCE = 3;
const MAX_ROW_TEXT = 120;

function offendingRows(all: readonly unknown[]): Evidence {
  const rows = all.slice(0, MAX_ROWS).map(plainRow);
  const areValues = all.every((one) => typeof one !== 'object' || one === null || Array.isArray(one));
  const texts = rows.slice(0, ROWS_IN_SENTENCE).map((row) => {
    const cells = Object.entries(row).map(([column, value]) => `${column} = ${JSON.stringify(value)}`);
    const text = areValues ? JSON.stringify(row['value']) : cells.join(', ');
    return truncate(text, MAX_ROW_TEXT, MAX_ROW_TEXT);
  });
  const count = `${all.length} offending ${areValues ? 'value' : 'row'}${all.length === 1 ? '' : 's'}`;
  const shown = all.length > texts.length ? [...texts, '…'] : texts;
  const sentence = `${count} at the end of the run: ${shown.join(areValues ? ', ' : '; ')}`;
  return { sentence, facts: { rows, rowCount: all.length } };
}

/** Returns a row as JSON data. Anything but an object with fields becomes a row with the one column `value`. */
function plainRow(row: unknown): Readonly<Record<string, unknown>> {
  const plain: unknown = JSON.parse(JSON.stringify(row ?? null, plainValue) ?? 'null');
  return typeof plain === 'object' && plain !== null && !Array.isArray(plain) ? { ...plain } : { value: plain };
}

const hexOf = (byte: number): string => byte.toString(16).padStart(2, '0');

function plainValue(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  const original = this[key];
  if (original instanceof Uint8Array) return `\\x${Array.from(original, hexOf).join('')}`;
  return typeof value === 'bigint' ? String(value) : value;
}
