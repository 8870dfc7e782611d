/** Links the steps and events of custom nodes to the user's code. */
import { countAtMost } from '../../sim/base/binary-search.ts';
import { valueAt } from '../../sim/base/collections.ts';
import type { Frame } from '../../sim/base/source-line.ts';
import type { RunResult, Scenario, TraceData } from '../../sim/index.ts';
import type { RunSources, SourceFile, SourcePlace, Step } from '../../sim/run/report-step.ts';
import { untabbed } from '../base/printable.ts';
import { hasPrograms } from '../base/programs.ts';
import { headline } from '../facts/headline.ts';
import { readerOf } from '../facts/trace-reader.ts';
import { WHOLE_RUN_EVENTS } from './repeat-run.ts';
import { RowLines } from './row-lines.ts';

/** Reads a file by the path or URL that a stack has. Returns undefined unless it belongs to the user's project. */
export type SourceReader = (location: string) => SourceFile | undefined;

/** The number of lines before and after the marked one in an excerpt. */
const CONTEXT_LINES = 2;
const LONGEST_LINE = 200;
/** An HTML report has the lines of this many changes of state, and of as many other rows. */
const MAX_ROWS = 1_000;
/** The total length of the files in an HTML report. */
const MAX_CHARACTERS = 400_000;

const locationOf = ({ path, location, file }: Frame): string =>
  path ?? (location.startsWith('file:') ? location : file);

/** Returns undefined if the line cannot be shown, as when masking a secret of several lines has moved it. */
function maskedFile(frame: Frame, lines: RowLines, read: SourceReader): SourceFile | undefined {
  const file = read(locationOf(frame));
  if (file === undefined) return undefined;
  const text = lines.masked(file.text);
  return text.split('\n').length === file.text.split('\n').length ? { name: file.name, text } : undefined;
}

/** Returns `store.ts:12`, with as many folders as distinguish the file from the others. */
function placeAmong(frame: Frame, frames: readonly Frame[]): string {
  const partsOf = ({ path, file }: Frame): string[] => (path ?? file).split(/[/\\]/);
  const own = partsOf(frame);
  const others = frames.map(partsOf).filter((parts) => parts.join('/') !== own.join('/'));
  const tail = (parts: readonly string[], length: number): string => parts.slice(-length).join('/');
  let length = 1;
  while (others.some((parts) => tail(parts, length) === tail(own, length))) length++;
  return `${tail(own, length)}:${frame.line}`;
}

/** Returns the point of no return, or else the last of the steps that wrote what the check read, or else the last one. */
function decidingStep(steps: readonly Step[], result: RunResult): Step | undefined {
  const { trace } = result;
  const check = headline(result).verdict?.check;
  const reads = trace?.checkReads?.find((one) => one.check === check)?.reads ?? [];
  const overlap = (a: readonly unknown[], b: readonly unknown[]): boolean =>
    a.every((key, i) => i >= b.length || String(key) === String(b[i]));
  const wroteRead = ({ row, node }: Step): boolean =>
    trace?.changes?.[row]?.some(({ path }) => reads.some((read) => read.node === node && overlap(read.path, path))) ===
    true;
  return steps.find(({ isDecisive }) => isDecisive) ?? steps.findLast(wroteRead) ?? steps.at(-1);
}

function excerptOf({ text }: SourceFile, line: number): Step['excerpt'] {
  const all = text.trimEnd().split('\n');
  if (line > all.length) return undefined;
  const first = Math.max(1, line - CONTEXT_LINES);
  const texts = all.slice(first - 1, line + CONTEXT_LINES).map((one) => untabbed(one).trimEnd());
  const indent = Math.min(...texts.filter((one) => one !== '').map((one) => one.search(/\S/)));
  return texts.map((one, i) => ({
    number: first + i,
    text: one.slice(indent, indent + LONGEST_LINE),
    isMarked: first + i === line,
  }));
}

/** `fields` has, by row, the top-level field of each handler's most relevant change. Other steps have no handler. */
export function withHandlerLines(
  steps: readonly Step[],
  fields: ReadonlyMap<number, unknown>,
  result: RunResult,
  scenario: Scenario,
  read?: SourceReader,
): readonly Step[] {
  const handled = steps.filter(({ kind, row }) => kind !== 'violation' && kind !== 'fault' && fields.has(row));
  const rows = handled.map(({ row }) => row);
  const lines = RowLines.of(result, scenario, rows);
  if (lines === undefined) return steps;
  const frames = new Map<Step, Frame>();
  for (const step of handled) {
    const frame = lines.lineOf(step.row, fields.get(step.row));
    if (frame !== undefined) frames.set(step, frame);
  }
  const deciding = decidingStep([...frames.keys()], result);
  return steps.map((step) => {
    const frame = frames.get(step);
    if (frame === undefined) return step;
    const file = step === deciding && read ? maskedFile(frame, lines, read) : undefined;
    const excerpt = file && excerptOf(file, frame.line);
    return { ...step, source: placeAmong(frame, [...frames.values()]), ...(excerpt && { excerpt }) };
  });
}

/** Returns the rows of custom nodes that a reader is likely to select: the steps, and the last rows up to the violation. */
function rowsToLocate(trace: TraceData, steps: readonly Step[]): number[] {
  const reader = readerOf(trace);
  const custom = new Set(trace.customNodes?.map((name) => trace.nodes.indexOf(name)));
  // A boot replaces the state, which no line of a handler does.
  const isHandled = (row: number): boolean => custom.has(trace.node[row - 1] as number) && reader.kind(row) !== 'boot';
  const changes: number[] = [];
  const others: number[] = [];
  const until = steps.find(({ kind }) => kind === 'violation')?.at ?? Infinity;
  for (let row = countAtMost(trace.at, until); row > 0; row--) {
    const rows = trace.changes?.[row] === undefined ? others : changes;
    if (rows.length < MAX_ROWS && isHandled(row)) rows.push(row);
  }
  const rows = new Set([
    ...steps.flatMap(({ row, lastRow = row }) => [row, lastRow]).filter(isHandled),
    ...changes,
    ...others,
  ]);
  return [...rows].sort((a, b) => a - b);
}

/** Returns the code for the HTML report of a recorded run. This costs a run, unless there are no custom nodes. */
export function sourcesOf(result: RunResult, scenario: Scenario, read: SourceReader): RunSources | undefined {
  const { trace, steps = [] } = result;
  if (!trace?.customNodes?.length || hasPrograms(result) || result.exercise !== undefined) return undefined;
  if (result.engine.events > WHOLE_RUN_EVENTS && steps.every(({ source }) => source === undefined)) return undefined;
  const rows = rowsToLocate(trace, steps);
  const found = RowLines.of(result, scenario, rows);
  if (found === undefined) return undefined;
  const files: SourceFile[] = [];
  const indices = new Map<string, number>();
  const add = (file: SourceFile | undefined): number =>
    file !== undefined && files.reduce((sum, { text }) => sum + text.length, file.text.length) <= MAX_CHARACTERS
      ? files.push(file) - 1
      : -1;
  const placeOf = (frame: Frame | undefined): SourcePlace | undefined => {
    if (frame === undefined) return undefined;
    const index = valueAt(indices, locationOf(frame), () => add(maskedFile(frame, found, read)));
    return index < 0 ? undefined : [index, frame.line];
  };
  const lines: Record<number, SourcePlace> = {};
  const writes: Record<number, (readonly [string, SourcePlace])[]> = {};
  // The files of the last rows come first, in case not all fit.
  for (const row of rows.toReversed()) {
    const fields = found.changedFields(row);
    const frames = [...fields, undefined].map((field) => found.lineOf(row, field));
    // A step's row has the line that the step cites.
    const cited = steps.find((step) => step.row === row && step.source !== undefined)?.source;
    const place = placeOf(frames.find((frame) => frame && cited?.endsWith(`:${frame.line}`)) ?? frames[0]);
    if (place !== undefined) lines[row] = place;
    for (const field of fields) {
      const write = placeOf(found.writeOf(row, field));
      if (write !== undefined) (writes[row] ??= []).push([String(field), write]);
    }
  }
  // A restart has the line that has loaded its state.
  for (const [boot, row] of Object.entries(trace.loadings ?? {})) {
    const place = writes[row]?.[0]?.[1];
    if (place !== undefined) lines[Number(boot)] = lines[row] = place;
  }
  return files.length === 0 ? undefined : { files, lines, writes };
}
