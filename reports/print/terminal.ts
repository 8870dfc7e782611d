/** Prints the sections of a report for the terminal. */
import { printable } from '../../explain/base/printable.ts';
import type { Paint } from '../base/paint.ts';
import { markOfStatus, type Block, type Report, type Row, type Section } from '../model/report.ts';
import { warningsSuffix } from '../views/outcome.ts';

export const TERMINAL_MARKS = { held: ['✓', 'good'], violated: ['✗', 'bad'], undecided: ['?', 'warn'] } as const;

export const labelledLine = (label: string, text: string, paint: Paint, width = 8): string =>
  `    ${paint.dim(label.padEnd(width))} ${text}`;

function rowsOf(block: Block): readonly Row[] {
  const labelled = (lines: readonly string[]): Row[] =>
    lines.map((line, i) => [i === 0 ? (block.label ?? '') : '', line]);
  if (block.brief !== undefined) return labelled(block.brief);
  if ('rows' in block) return block.style === 'table' ? [] : block.rows;
  return labelled(block.style === 'code' && block.intro ? [`${block.intro}:`, ...block.lines] : block.lines);
}

function blockLines(block: Block, { kind }: Section, paint: Paint): readonly string[] {
  const hasLabels = Boolean(block.label) || block.style === 'rows' || block.style === 'steps';
  return rowsOf(block).map(([label, line]) => {
    if (kind === 'warnings') return paint.warn(`warning: ${printable(line)}`);
    const text = block.style === 'caveats' ? paint.warn(printable(line)) : printable(line);
    return hasLabels ? labelledLine(label, text, paint, kind === 'totals' ? 15 : 8) : `    ${text}`;
  });
}

export const sectionBody = (section: Section, paint: Paint): readonly string[] =>
  section.blocks.flatMap((block) => blockLines(block, section, paint));

export function sectionLines(section: Section, paint: Paint): readonly string[] {
  const { kind, title, remarks, mark } = section;
  if (remarks === undefined) return sectionBody(section, paint);
  const [sign, colour] = kind === 'known' ? (['- known', 'warn'] as const) : mark ? TERMINAL_MARKS[mark] : [];
  const heading = [paint.strong(printable(title)), ...remarks.map((text) => paint.dim(printable(text)))].join('  ');
  return [colour ? `${paint[colour](sign)} ${heading}` : heading, ...sectionBody(section, paint)];
}

/** The status comes last, where it stays on the screen. It has no mark, because scripts count those of findings. */
export function printTerminal({ outline, sections }: Report, paint: Paint): string {
  const { status } = outline;
  const [, colour] = TERMINAL_MARKS[markOfStatus(status)];
  const lines = sections.flatMap((section) => sectionLines(section, paint));
  return [...lines, paint[colour](`result: ${status.toUpperCase()}${warningsSuffix(outline)}`)].join('\n');
}
