/** Links the steps and events of custom nodes to the user's code. */
import { countAtMost } from '../../sim/base/binary-search.ts';
import type { Frame } from '../../sim/base/source-line.ts';
import type { RunResult, Scenario, TraceData } from '../../sim/index.ts';
import type { RunSources, SourceFile, StackFrame, Step } from '../../sim/run/report-step.ts';
import { untabbed } from '../base/printable.ts';
import { hasPrograms } from '../base/programs.ts';
import { headline } from '../facts/headline.ts';
import { readerOf } from '../facts/trace-reader.ts';
import type { Handlers } from '../trace/event-steps.ts';
import { overlaps } from '../trace/writers.ts';
import { citedFrames, distinctFrame, keyOf, type Stack } from './call-stack.ts';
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

/** Returns `store.ts`, with as many folders as distinguish the file from the others. */
function fileAmong(frame: Frame, frames: readonly Frame[]): string {
  const partsOf = ({ path, file }: Frame): string[] => (path ?? file).split(/[/\\]/);
  const own = partsOf(frame);
  const others = frames.map(partsOf).filter((parts) => parts.join('/') !== own.join('/'));
  const tail = (parts: readonly string[], length: number): string => parts.slice(-length).join('/');
  let length = 1;
  while (others.some((parts) => tail(parts, length) === tail(own, length))) length++;
  return tail(own, length);
}

/** Returns the culprit, or else the point of no return, or else the last step that wrote what the check read, or else the last. Apart from the culprit, steps in methods come first. */
function decidingStep(stacks: ReadonlyMap<Step, Stack>, result: RunResult, handlers: Handlers): Step | undefined {
  const { trace } = result;
  const check = headline(result).verdict?.check;
  const reads = trace?.checkReads?.find((one) => one.check === check)?.reads ?? [];
  const wroteRead = ({ row, node }: Step): boolean =>
    trace?.changes?.[row]?.some(({ path }) => reads.some((read) => read.node === node && overlaps(read.path, path))) ===
    true;
  const all = [...stacks.keys()];
  const ofClasses = all.filter((step) => stacks.get(step)?.hasMethod);
  // The other functions of a scenario with classes are its workload and its fakes.
  const steps = ofClasses.length > 0 ? ofClasses : all;
  const culprit = all.find(({ row }) => handlers.get(row)?.isCulprit);
  return culprit ?? steps.find(({ isDecisive }) => isDecisive) ?? steps.findLast(wroteRead) ?? steps.at(-1);
}

/** Returns the lines around the distinct one, and the other cited lines of its file. */
function excerptOf({ text }: SourceFile, distinct: number, cited: readonly number[]): Step['excerpt'] {
  const all = text.trimEnd().split('\n');
  if (distinct > all.length) return undefined;
  const isShown = (number: number): boolean => Math.abs(number - distinct) <= CONTEXT_LINES || cited.includes(number);
  const shown = all.flatMap((one, i) => (isShown(i + 1) ? { number: i + 1, text: untabbed(one).trimEnd() } : []));
  const indent = Math.min(...shown.filter((one) => one.text !== '').map((one) => one.text.search(/\S/)));
  return shown.map(({ number, text: own }) => ({
    number,
    text: own.slice(indent, indent + LONGEST_LINE),
    isMarked: cited.includes(number),
  }));
}

/** Steps whose rows are not among `handlers` have no handler. With `hasReport`, the same run finds the lines for `sourcesOf`. */
export function withHandlerLines(
  steps: readonly Step[],
  handlers: Handlers,
  result: RunResult,
  scenario: Scenario,
  { readSource: read, hasReport }: { readonly readSource?: SourceReader | undefined; readonly hasReport: boolean },
): readonly Step[] {
  const handled = steps.filter(({ kind, row }) => kind !== 'violation' && kind !== 'fault' && handlers.has(row));
  // The code of a restart is that which loads the state.
  const rowOf = ({ row }: Step): number => result.trace?.loadings?.[row] ?? row;
  const rows = handled.map(rowOf);
  const { trace } = result;
  const further = hasReport && read && trace && rows.length > 0 ? rowsToLocate(trace, steps) : [];
  const lines = RowLines.of(result, scenario, [...rows, ...further]);
  if (lines === undefined) return steps;
  const stacks = new Map<Step, Stack>();
  for (const step of handled) {
    const { send = rowOf(step), field } = handlers.get(step.row) ?? {};
    const stack = lines.stackOf(send, field);
    if (stack !== undefined) stacks.set(step, stack);
  }
  const all = [...stacks.values()];
  const allFrames = all.flatMap(({ frames }) => frames);
  const deciding = decidingStep(stacks, result, handlers);
  return steps.map((step) => {
    const own = stacks.get(step);
    if (own === undefined) return step;
    // Work that is not awaited is the mistake of its first caller.
    const distinct = handlers.get(step.row)?.send ? (own.path.at(-1) as Frame) : distinctFrame(own, all);
    const cited = citedFrames(own, distinct);
    const files = cited.map((frame) => fileAmong(frame, allFrames));
    const places = cited.map(({ line }, i) => (files[i] === files[i - 1] ? line : `${files[i]}:${line}`));
    const stack = own.frames.map((frame) => stackFrameOf(frame, fileAmong(frame, allFrames), distinct));
    const file = step === deciding && read ? maskedFile(distinct, lines, read) : undefined;
    const marked = cited.filter((frame) => locationOf(frame) === locationOf(distinct)).map(({ line }) => line);
    const excerpt = file && excerptOf(file, distinct.line, marked);
    return { ...step, source: places.join(' → '), stack, ...(excerpt && { excerpt }) };
  });
}

const stackFrameOf = (frame: Frame, file: string, distinct: Frame | undefined): StackFrame => ({
  file,
  line: frame.line,
  callee: frame.callee.replace(/^Object\.|\.?<anonymous>$/g, ''),
  ...(frame === distinct && { isDistinct: true }),
});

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
  const names = new Map<string, string | undefined>();
  const add = (file: SourceFile | undefined): string | undefined => {
    if (file === undefined) return undefined;
    if (files.reduce((sum, { text }) => sum + text.length, file.text.length) > MAX_CHARACTERS) return undefined;
    files.push(file);
    return file.name;
  };
  const stacks: StackFrame[][] = [];
  const indices = new Map<string, number>();
  /** `shown` is the frame at which the report opens the stack. */
  const indexOf = ({ frames }: Stack, shown: Frame | undefined): number =>
    indices.getOrInsertComputed(`${frames.map(keyOf).join()} ${frames.indexOf(shown as Frame)}`, () => {
      const own = frames.flatMap((frame) => {
        const name = names.getOrInsertComputed(locationOf(frame), () => add(maskedFile(frame, found, read)));
        return name === undefined ? [] : stackFrameOf(frame, name, shown);
      });
      return stacks.push(own) - 1;
    });
  const lines: Record<number, number> = {};
  const writes: Record<number, (readonly [string, number])[]> = {};
  // The files of the last rows come first, in case not all fit.
  for (const row of rows.toReversed()) {
    const fields = found.changedFields(row);
    const stack = found.stackOf(row, fields[0]);
    if (stack !== undefined) lines[row] = indexOf(stack, stack.path[0]);
    for (const field of fields) {
      const write = found.writeOf(row, field);
      if (write !== undefined) (writes[row] ??= []).push([String(field), indexOf(write, write.frames[0])]);
    }
  }
  // A restart has the line that has loaded its state.
  for (const [boot, row] of Object.entries(trace.loadings ?? {})) {
    const stack = writes[row]?.[0]?.[1];
    if (stack !== undefined) lines[Number(boot)] = lines[row] = stack;
  }
  return files.length === 0 ? undefined : { files, stacks, lines, writes };
}
