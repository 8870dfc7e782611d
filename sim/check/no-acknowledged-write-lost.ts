/**
 * Checks durability: every acknowledged write is present at the end of the run.
 *
 * The counts of distinct values must balance, as in Kingsbury's first Jepsen tests (2013): acknowledged = survivors −
 * unacknowledged survivors + lost. An unacknowledged survivor is fine, because its outcome was unknown. A survivor that
 * no client wrote is a violation. Leave time after the last fault for the system to settle.
 */
import { undecided } from '../base/diagnostics/undecided.ts';
import { clientText } from '../history/client-groups.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { instantText } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import { comparableJson } from '../base/values/comparable.ts';
import type { Check, CheckRun, RunView } from './core/check.ts';
import type { LossProbe } from './core/loss.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import { noneNamed } from './core/operation-names.ts';
import type { Verdict, Witness } from './core/verdict.ts';

export interface AcknowledgedWritesOptions {
  /**
   * Returns every value that the system still stores, including overwritten ones, as in a log or a set. Return
   * undefined if the values cannot be read.
   */
  readonly survivors: (view: RunView) => Iterable<unknown> | undefined;
  /**
   * The name of the write operation. Its input is the value, which must be unique.
   * @defaultValue `'write'`
   */
  readonly f?: string;
  /**
   * The title of the check.
   * @defaultValue `'no acknowledged write is lost'`
   */
  readonly name?: string;
}

const ACKNOWLEDGED_WRITES_OPTIONS: OptionFields<AcknowledgedWritesOptions> = {
  survivors: 'a function from the view of a run to the surviving values',
  f: true,
  name: true,
};

const SHOWN = 5;

const writesText = (count: number, kind: string): string => `${count} ${kind} write${count === 1 ? '' : 's'}`;

/**
 * Checks durability: every acknowledged write is still stored at the end of the run. It is undecided if the stored
 * values cannot be read.
 */
export function noAcknowledgedWriteLost(options: AcknowledgedWritesOptions): Check {
  checkOptions(options, ACKNOWLEDGED_WRITES_OPTIONS, 'noAcknowledgedWriteLost');
  const { survivors, f = 'write', name = 'no acknowledged write is lost' } = options;
  const verdict = (view: RunView): Verdict => {
    const base = { check: name, kind: 'history' } as const;
    const found = survivors(view);
    if (found === undefined)
      return {
        ...base,
        ...undecided('state-unreadable', 'no node is up at the end of the run, so the surviving values cannot be read'),
      };
    const surviving = new Set<string>();
    for (const value of found) surviving.add(comparableJson(value));
    const written = view.operations.filter((op) => op.f === f);
    const acknowledged = written.filter((op) => op.outcome === 'ok');
    // No operation has this name, so the stored values cannot be attributed. That is probably a mismatched name, not a
    // violation.
    if (written.length === 0 && view.operations.length > 0)
      return notEvaluated({ name, kind: 'history' }, noneNamed(f, 'f', view.operations));
    const lost = acknowledged.filter((op) => !surviving.has(comparableJson(op.input)));
    const facts = balance(surviving, written, acknowledged, lost);
    const { unacknowledgedPresent, fromNowhere } = facts;
    const also =
      unacknowledgedPresent === 0 ? '' : `; ${writesText(unacknowledgedPresent, 'unacknowledged')} took effect`;
    if (acknowledged.length === 0 && fromNowhere === 0)
      return notEvaluated({ name, kind: 'history' }, noneNamed(f, 'f', view.operations));
    if (lost.length === 0 && fromNowhere === 0)
      return {
        ...base,
        status: 'held',
        message: `${writesText(facts.acknowledged, 'acknowledged')}, none lost${also}`,
      };
    const witness = lost.length > 0 ? lossWitness(lost, facts, view) : strayWitness(facts, view);
    return { ...base, status: 'violated', message: `${witness.sentence}${also}`, witness };
  };
  return {
    name,
    kind: 'history',
    findsLosses: true,
    promise: `every acknowledged ${f} is present at the end`,
    begin: (view): CheckRun & LossProbe => ({
      finish: () => verdict(view),
      isStored: ({ input }) =>
        Array.from(survivors(view) ?? [], (value) => comparableJson(value)).includes(comparableJson(input)),
    }),
  };
}

interface Balance extends Readonly<Record<string, unknown>> {
  readonly total: number;
  readonly acknowledged: number;
  readonly survivors: number;
  readonly unacknowledgedPresent: number;
  readonly lost: number;
  readonly fromNowhere: number;
}

const distinct = (operations: readonly Operation[]): Set<string> =>
  new Set(operations.map((op) => comparableJson(op.input)));

function balance(
  surviving: ReadonlySet<string>,
  written: readonly Operation[],
  ok: readonly Operation[],
  lost: readonly Operation[],
): Balance {
  const attempted = distinct(written);
  const acknowledged = distinct(ok);
  const legitimate = [...surviving].filter((value) => attempted.has(value));
  return {
    total: attempted.size,
    acknowledged: acknowledged.size,
    survivors: legitimate.length,
    unacknowledgedPresent: legitimate.filter((value) => !acknowledged.has(value)).length,
    lost: distinct(lost).size,
    fromNowhere: surviving.size - legitimate.length,
  };
}

function lossWitness(lost: readonly Operation[], facts: Balance, view: RunView): Witness {
  const first = lost[0] as Operation;
  const by = first.node === undefined ? '' : ` by ${first.node}`;
  const sentence =
    `${lost.length} of ${facts.acknowledged} acknowledged writes are lost: ${clientText(first)} wrote ${comparableJson(first.input)}, ` +
    `acknowledged${by} at ${instantText(first.completedAt)}, and at ${instantText(view.end)} it is missing`;
  const shown = lost.slice(0, SHOWN);
  return {
    sentence,
    at: first.completedAt,
    operations: shown.map((op) => op.id),
    mandatory: shown.map((op) => op.id),
    nodes: [...new Set(shown.flatMap((op) => (op.node === undefined ? [] : [op.node])))],
    facts: { kind: 'lost', ...facts },
    lost: { operation: first.id, count: lost.length, acknowledged: facts.acknowledged },
  };
}

const strayWitness = (facts: Balance, view: RunView): Witness => ({
  sentence: `${facts.fromNowhere} values are present at the end that no client wrote`,
  at: view.end,
  operations: [],
  facts: { kind: 'from-nowhere', ...facts },
});
