/**
 * Formats the verdict on a recorded history: the message, the conflicting operations and the reasons for the conflict.
 */
import type { ChalkInstance } from 'chalk';
import { canonicalJson } from '../../sim/base/values/json.ts';
import type { Witness } from '../../sim/check/core/verdict.ts';
import type { Operation } from '../../sim/history/operation.ts';
import type { HistoryFormat } from '../../sim/history/read/history-format.ts';
import type { RecordedHistory } from '../../sim/history/read/recorded.ts';
import type { HistoryVerdict } from '../load/history-models.ts';

export interface CheckedHistory {
  readonly file: string;
  readonly format: HistoryFormat;
  readonly model: string;
  /** Whether the model was inferred from the format and the operations. */
  readonly inferred: boolean;
  readonly history: RecordedHistory;
  readonly result: HistoryVerdict;
}

/** The maximum number of operations, and of reasons, to print. The JSON output has all of them. */
const MAX_SHOWN = 40;

const MARKS = { held: '✓', violated: '✗', undecided: '?' } as const;

export function historyText(evaluated: CheckedHistory, paint: ChalkInstance): string {
  const { file, result, history } = evaluated;
  const model = evaluated.inferred ? `${evaluated.model} (inferred)` : evaluated.model;
  const { status, message, steps, witness } = result;
  const colour = { held: paint.green, violated: paint.red, undecided: paint.yellow }[status];
  const searched = steps === 0 ? '' : `  ${steps} search steps`;
  const head = `${colour(MARKS[status])} ${paint.bold(file)}  ${model}  ${status}  ${history.operations.length} operations${searched}`;
  const notes = history.notes.map((note) => paint.dim(`    ${note}`));
  if (status === 'held') return [head, ...notes].join('\n');
  const rows = witness === undefined ? [] : witnessRows(witness, history);
  return [head, `    ${message}`, ...notes, ...rows.map((row) => paint.dim(`    ${row}`))].join('\n');
}

export interface Tally {
  readonly histories: number;
  readonly held: number;
  readonly violated: number;
  readonly undecided: number;
  /** The number of files that could not be read as a history. */
  readonly unreadable: number;
}

export function tallyOf(evaluated: readonly CheckedHistory[], unreadable: number): Tally {
  const count = { held: 0, violated: 0, undecided: 0 };
  for (const { result } of evaluated) count[result.status]++;
  return { histories: evaluated.length, ...count, unreadable };
}

/** Returns the summary line for all files. */
export function summaryText({ histories, held, violated, undecided, unreadable }: Tally, paint: ChalkInstance): string {
  const noun = histories === 1 ? 'history' : 'histories';
  const rest = [
    ...(undecided > 0 ? [paint.yellow(`${undecided} undecided`)] : []),
    ...(unreadable > 0 ? [paint.red(`${unreadable} unreadable`)] : []),
  ];
  const summary = [paint.green(`${held} held`), paint.red(`${violated} violated`), ...rest];
  return `${histories} ${noun}: ${summary.join(', ')}`;
}

function witnessRows(witness: Witness, { operations, lines }: RecordedHistory): string[] {
  const mandatory = new Set(witness.mandatory ?? witness.operations);
  const rows = witness.operations.map((id) => {
    const operation = operations[id] as Operation;
    const sure = mandatory.has(id) || operation.outcome === 'fail' ? '' : '  (may not have taken effect)';
    return `${`#${id}`.padEnd(5)} line ${String(lines[id]).padEnd(5)} ${describe(operation)}${sure}`;
  });
  const reasons = (witness.edges ?? []).map(({ before, after, reason }) => `#${before} before #${after}: ${reason}`);
  return [...firstRows(rows, 'operations'), ...firstRows(reasons, 'reasons')];
}

function firstRows(rows: readonly string[], what: string): string[] {
  const left = rows.length - MAX_SHOWN;
  return left <= 0 ? [...rows] : [...rows.slice(0, MAX_SHOWN), `… and ${left} more ${what}; use --json to see all`];
}

function describe({ client, f, key, input, output, outcome }: Operation): string {
  const what = [client, f, key, input === undefined ? '' : canonicalJson(input)]
    .filter((word) => word !== '')
    .join(' ');
  return `${what}${output === undefined ? '' : ` → ${canonicalJson(output)}`}  ${outcome}`;
}
