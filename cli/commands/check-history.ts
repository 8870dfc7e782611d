/** `orrery check-history`: checks recorded histories from any source against a consistency model. */
import { Chalk } from 'chalk';
import type { checkHistoryOptions } from '../args/check-history-options.ts';
import type { ArgumentsOf } from '../args/shared-options.ts';
import { ConfigError, SimulationError } from '../../sim/base/errors.ts';
import { canonicalJson } from '../../sim/base/values/json.ts';
import { autoDetectingReader, HISTORY_FORMATS, type HistoryFormat } from '../../sim/history/read/history-format.ts';
import type { Operation } from '../../sim/history/operation.ts';
import type { RecordedHistory } from '../../sim/history/read/recorded.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { historyText, summaryText, tallyOf, type CheckedHistory } from './check-history-text.ts';
import { linesOf } from '../host/text-lines.ts';
import type { Terminal } from '../host/terminal.ts';
import { historyFiles } from '../load/history-files.ts';
import {
  assumedInitial,
  historyModel,
  inferredModel,
  normaliseOperations,
  verifyModelName,
  type HistoryModel,
  type HistoryVerdict,
  type Settings,
} from '../load/history-models.ts';
import { impliedInitial, retypedValue } from '../load/implied-values.ts';
import { checkWithKnownOrder, strongestDecidable } from './check-history-order.ts';

export type CheckHistoryArguments = ArgumentsOf<typeof checkHistoryOptions>;

export async function checkHistories(args: CheckHistoryArguments, terminal: Terminal): Promise<ExitCode> {
  const settings = settingsOf(args);
  if (args.model !== undefined) verifyModelName(args.model);
  const format = formatNamed(args.format);
  const files = historyFiles(args.files);
  const paint = new Chalk({ level: terminal.colour ? 1 : 0 });
  const evaluated: CheckedHistory[] = [];
  let unreadable = 0;
  for (const file of files) {
    let one: CheckedHistory;
    try {
      one = await evaluate(file, format, args.model, settings);
    } catch (error) {
      // With several files, the others are still checked. With a single file, the error ends the command.
      if (files.length === 1 || !(error instanceof ConfigError || error instanceof SimulationError)) throw error;
      terminal.err(`orrery: ${error.message}`);
      unreadable++;
      continue;
    }
    evaluated.push(one);
    if (!args.json) terminal.out(historyText(one, paint));
  }
  const tally = tallyOf(evaluated, unreadable);
  if (args.json)
    terminal.out(JSON.stringify({ schemaVersion: 1, summary: tally, histories: evaluated.map(jsonOf) }, null, 2));
  else if (files.length > 1) terminal.out(summaryText(tally, paint));
  if (unreadable > 0) return ExitCode.usage;
  // A violation takes precedence over an undecided verdict.
  if (tally.violated > 0) return ExitCode.violated;
  return tally.undecided > 0 ? ExitCode.undecided : ExitCode.asExpected;
}

function settingsOf({ budget, initial }: CheckHistoryArguments): Settings {
  if (budget !== undefined && (!Number.isSafeInteger(budget) || budget < 1))
    throw new ConfigError('--budget', budget, 'an integer of at least 1');
  const steps = budget === undefined ? {} : { budget };
  if (initial === undefined) return steps;
  try {
    return { ...steps, initial: JSON.parse(initial) as unknown };
  } catch {
    throw new ConfigError('--initial', initial, 'JSON, such as 0, null, [] or "\\"text\\""');
  }
}

function formatNamed(name: string | undefined): HistoryFormat | undefined {
  const format = HISTORY_FORMATS.find((known) => known === name);
  if (name !== undefined && format === undefined)
    throw new ConfigError('--format', name, `one of ${HISTORY_FORMATS.join(', ')}`);
  return format;
}

async function evaluate(
  file: string,
  given: HistoryFormat | undefined,
  named: string | undefined,
  settings: Settings,
): Promise<CheckedHistory> {
  const name = file === '-' ? 'stdin' : file;
  const reader = autoDetectingReader(name, given);
  for await (const lines of linesOf(file)) for (const line of lines) reader.line(line);
  const history = reader.end();
  const format = reader.format as HistoryFormat;
  const chosen = named ?? strongestDecidable(inferredModel(format, history.operations, name), history);
  const model = await historyModel(chosen, settings);
  const operations = normaliseOperations(model, history.operations);
  verifyNames({ ...history, operations }, model, chosen, name);
  const check: Check = (own) =>
    checkWithKnownOrder(history, chosen, async (other, timed) => {
      const one = await historyModel(other, own);
      return decidedAt(name, history, () => one.decide(normaliseOperations(one, timed)));
    });
  const found = await check(settings);
  const isVacuous = found.status === 'held' && !operations.some(({ outcome }) => outcome === 'ok');
  const result = isVacuous
    ? { ...found, status: 'undecided' as const, message: 'nothing to check: no operation succeeded' }
    : found.status === 'violated'
      ? await withReasons(found, chosen, settings, operations, check)
      : found;
  return { file: name, format, model: chosen, inferred: named === undefined, history, result };
}

/** Checks the history with the chosen model. */
type Check = (settings: Settings) => Promise<HistoryVerdict>;

/** Runs `decide`. The field of a model's error has an operation id, so this adds the operation's file and line. */
function decidedAt(name: string, { lines }: RecordedHistory, decide: () => HistoryVerdict): HistoryVerdict {
  try {
    return decide();
  } catch (error) {
    const id = error instanceof ConfigError ? /^operation (\d+):/.exec(error.field)?.[1] : undefined;
    if (id !== undefined)
      (error as ConfigError).message = `${name}:${lines[Number(id)]}: ${(error as ConfigError).message}`;
    throw error;
  }
}

/** Adds a hint to a violation that may be caused by how the file was interpreted. */
async function withReasons(
  found: HistoryVerdict,
  model: string,
  settings: Settings,
  operations: readonly Operation[],
  check: Check,
): Promise<HistoryVerdict> {
  const retyped = retypedValue(operations);
  if (retyped === undefined) return withInitialValueHint(found, model, settings, operations, check);
  const [read, written] = [retyped.read, retyped.written].map(canonicalJson);
  return {
    ...found,
    message: `${found.message}. ${read} was read where ${written} was written; a string does not equal a number`,
  };
}

/** Adds a hint about `--initial` to a violation that is caused by the model's default initial value. */
async function withInitialValueHint(
  found: HistoryVerdict,
  model: string,
  settings: Settings,
  operations: readonly Operation[],
  check: Check,
): Promise<HistoryVerdict> {
  const implied =
    settings.initial === undefined && assumedInitial(model) !== undefined ? impliedInitial(operations) : undefined;
  if (implied === undefined) return found;
  const value = canonicalJson(implied.value);
  if (value === assumedInitial(model)) return found;
  let other: HistoryVerdict;
  try {
    other = await check({ ...settings, initial: implied.value });
  } catch (error) {
    if (error instanceof ConfigError) return found;
    throw error;
  }
  if (implied.isCertain ? other.message === found.message : other.status !== 'held') return found;
  const option = `--initial ${typeof implied.value === 'number' ? value : `'${value}'`}`;
  const message = `${found.message}. The initial value was assumed to be ${assumedInitial(model)}; if it was ${value}, as the reads suggest, pass ${option}`;
  return { ...found, message };
}

/**
 * Rejects an operation that the model does not define. The model is probably wrong, and ignoring the operation would
 * look like a pass.
 */
function verifyNames(
  { operations, lines }: RecordedHistory,
  { operations: known }: HistoryModel,
  model: string,
  file: string,
): void {
  const unknown = operations.find(({ f }) => !known.includes(f));
  if (unknown === undefined) return;
  const expected = `one of ${known.join(', ')} (the operations of the model ${model})`;
  throw new ConfigError(`${file}:${lines[unknown.id]}: f`, unknown.f, expected);
}

function jsonOf({ file, format, model, inferred, history, result }: CheckedHistory): Readonly<Record<string, unknown>> {
  const { status, message, steps, key, witness } = result;
  const shown = witness?.operations.map((id) => ({ ...history.operations[id], line: history.lines[id] }));
  const operations = history.operations.length;
  const { notes } = history;
  return { file, format, model, inferred, operations, notes, status, message, steps, key, witness, shown };
}
