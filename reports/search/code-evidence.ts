/** The evidence of a search of custom nodes: the user's code that it has run, and what it has not run or tried. */
import { grouped } from '../../explain/base/quantity.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import type { CodeRegion, FileCoverage } from '../../sim/search/coverage/line-coverage.ts';
import type { SearchSummary } from '../../sim/search/results/summary.ts';
import { listBlock, plainSection, untested, type Block, type Section } from '../model/report.ts';
import { gapLine } from './gap-texts.ts';
import type { SearchEntry } from './search-entry.ts';

/** The width of a list in one line of the terminal, in characters. */
const LINE_WIDTH = 96;
/** The number of lines that a page shows before and after those that never ran. */
const CONTEXT_LINES = 3;

const OPTION_TEXTS: Readonly<Record<string, string>> = {
  synchronous: 'fakes that throw or call back at once (synchronous: true)',
  clockSteps: 'steps of the wall clock (clockSteps)',
};
const CLIENT_CRASHES = 'crashes of clients (nemesis.limits.roles)';

/** An entry of a row. The entries of a group share its prefix. */
interface Item {
  readonly prefix: string;
  readonly text: string;
  /** If not all entries fit, the terminal shows the largest. */
  readonly size: number;
}

const rangeOf = ({ from, to }: CodeRegion): string => (from === to ? `${from}` : `${from}–${to}`);

const regionItems = (files: readonly FileCoverage[], isWhole: boolean): readonly Item[] =>
  files.flatMap(({ file, neverRan }) =>
    neverRan
      .filter(({ lines }) => lines > 0 === isWhole)
      .map((region) => ({ prefix: `${file}:`, text: `${rangeOf(region)} (${region.name})`, size: region.lines })),
  );

const idleHandlers = ({ coverage: { handlers = {} } }: SearchSummary): readonly { role: string; message: string }[] =>
  Object.entries(handlers).flatMap(([role, runs]) =>
    Object.keys(runs).flatMap((message) => (runs[message] === 0 ? { role, message } : [])),
  );

const unsetOptions = ({ coverage }: SearchSummary): readonly (readonly [option: string, text: string])[] =>
  Object.entries(OPTION_TEXTS).filter(([option]) => coverage.unsetOptions?.[option] !== undefined);

const joined = (items: readonly Item[]): string =>
  items
    .map(({ prefix, text }, i) =>
      prefix === items[i - 1]?.prefix ? `, ${text}` : `${i > 0 ? '; ' : ''}${prefix}${text}`,
    )
    .join('');

/** Returns a row that takes about this many lines in the terminal. Documents have all its entries. */
function row(label: string, items: readonly Item[], lines = 1): Block {
  if (items.length === 0) return listBlock(label, []);
  const bySize = items.toSorted((a, b) => b.size - a.size);
  const textOf = (count: number): string => {
    const shown = new Set(bySize.slice(0, count));
    const rest = count < items.length ? `, and ${items.length - count} more in the search report` : '';
    return joined(items.filter((item) => shown.has(item))) + rest;
  };
  const room = lines * LINE_WIDTH;
  let count = joined(items).length <= room ? items.length : 1;
  while (count < items.length && textOf(count + 1).length <= room) count++;
  return listBlock(label, joined(items), [textOf(count)]);
}

function ranBlock(files: readonly FileCoverage[]): Block {
  if (files.length === 0) return listBlock('ran', []);
  const total = files.reduce((sum, { lines }) => sum + lines, 0);
  const missed = files.flatMap(({ neverRan }) => neverRan).reduce((sum, { lines }) => sum + lines, 0);
  const share = `${grouped(total - missed)} of ${grouped(total)} lines in`;
  const names = files.map(({ file }) => file);
  const text = `${share} ${[names.slice(0, -1).join(', '), names.at(-1)].filter(Boolean).join(' and ')}`;
  return listBlock('ran', text, [text.length <= LINE_WIDTH ? text : `${share} ${names.length} files`]);
}

/** Returns the rows with which a passing search ends. They take at most six lines. */
export function evidenceBlocks(summary: SearchSummary): readonly Block[] {
  const { files = [] } = summary.coverage;
  const handlers = idleHandlers(summary).map(({ role, message }) => ({ prefix: `${role}: `, text: message, size: 0 }));
  const untried = [
    ...unsetOptions(summary).map(([, text]) => text),
    ...(summary.restrictions?.sparesClients ? [CLIENT_CRASHES] : []),
    ...gapLine(summary, 'custom nodes'),
  ];
  return [
    ranBlock(files),
    row('never ran', regionItems(files, true), 2),
    row('ran in part', regionItems(files, false)),
    row('got no message', handlers),
    row(
      'not tried',
      untried.map((text) => ({ prefix: '', text, size: 0 })),
    ),
  ];
}

export const untestedCode = (summary: SearchSummary): readonly Warning[] => [
  ...(summary.coverage.files ?? []).flatMap(({ file, neverRan }) =>
    neverRan.map((region) => {
      const place = `${file}:${rangeOf(region)}`;
      const [code, text] = region.lines > 0 ? ['never-ran', 'never ran'] : ['ran-in-part', 'ran only in part'];
      return untested(code, place, `${place} (${region.name}) ${text}`);
    }),
  ),
  ...idleHandlers(summary).map(({ role, message }) =>
    untested('no-message', `${role}: ${message}`, `the handler ${message} of ${role} got no message`),
  ),
  ...unsetOptions(summary).map(([option, text]) => untested('option-not-set', option, `not tried: ${text}`)),
];

/** Shows the source around the code that never ran. */
export function sourceSection({ summary, sources = {} }: SearchEntry): Section {
  const blocks = (summary.coverage.files ?? []).flatMap(({ file, neverRan }): Block[] => {
    const texts = Object.hasOwn(sources, file) ? (sources[file] as string).split(/\r?\n/) : [];
    const rows = texts.flatMap((text, i) => {
      const number = i + 1;
      const near = (by: number): CodeRegion[] =>
        neverRan.filter(({ from, to }) => from - by <= number && number <= to + by);
      if (near(CONTEXT_LINES).length === 0) return [];
      const [region] = near(0).sort((a, b) => b.lines - a.lines);
      // The mark of a line that has run in part starts where its region does.
      return { number, text, markedFrom: region && (region.lines > 0 ? 0 : region.span[1]) };
    });
    return [{ style: 'source', label: file, rows, brief: [] }];
  });
  return { ...plainSection('Code that never ran', ...blocks), isOpen: true };
}
