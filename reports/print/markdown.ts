/** Prints a report as Markdown. */
import { printable } from '../../explain/base/printable.ts';
import { documentSections, type Block, type Report, type Section, type StepRow } from '../model/report.ts';
import { warningsSuffix } from '../views/outcome.ts';

/** Escapes the characters that would start an HTML tag, an entity or Markdown formatting. */
export const md = (text: string): string =>
  printable(text)
    .replace(/&(?=#?\w+;)/g, '&amp;')
    .replaceAll('<', '&lt;')
    .replace(/[\\`*_[\]#|~]/g, '\\$&');

/** Formats a code block whose fence is longer than any run of backticks in it. */
function codeBlock(lines: readonly string[], language = 'text'): string {
  const text = lines.map(printable).join('\n');
  const fence = '`'.repeat((text.match(/`+/g) ?? []).reduce((most, run) => Math.max(most, run.length), 2) + 1);
  return `${fence}${language}\n${text}\n${fence}`;
}

/** Formats a code span whose delimiter is longer than any run of backticks in the text. */
export function code(text: string): string {
  const shown = printable(text);
  const fence = '`'.repeat(Math.max(0, ...[...shown.matchAll(/`+/g)].map(([run]) => run.length)) + 1);
  const padding = shown === '' || /^[ `]|[ `]$/.test(shown) ? ' ' : '';
  return `${fence}${padding}${shown}${padding}${fence}`;
}

const tableRow = (cells: readonly string[]): string => `| ${cells.map(md).join(' | ')} |`;

const stepLines = ({ time, text, source, changes }: StepRow, i: number): readonly string[] => [
  `${i + 1}. ${time}: ${md(text)}${source === undefined ? '' : ` ${code(source)}`}`,
  ...changes.map((change) => `    - ${code(change)}`),
];

function blockText(block: Block): string {
  const label = block.label ? `${block.label}: ` : '';
  switch (block.style) {
    case 'text':
      return block.lines.map(md).join('\n\n');
    case 'code':
      return `${block.intro ? `${md(label + block.intro)}:\n\n` : ''}${codeBlock(block.lines, block.language)}`;
    case 'source': {
      const lines = block.rows.map(
        ({ number, text, markedFrom }) => `${markedFrom === undefined ? ' ' : '>'} ${number} | ${text}`,
      );
      return `${md(block.label ?? '')}\n\n${codeBlock(lines)}`;
    }
    case 'rows':
      return codeBlock(block.rows.map(([name, text]) => `${name.padEnd(8)} ${text}`));
    case 'steps':
      return block.rows.flatMap(stepLines).join('\n');
    case 'table':
      return [block.heads, block.heads.map(() => '---'), ...block.rows].map(tableRow).join('\n');
    default:
      return block.lines.map((line) => `- ${label}${block.style === 'literals' ? code(line) : md(line)}`).join('\n');
  }
}

function sectionText({ kind, title, remarks = [], blocks }: Section): string {
  const heading = `## ${kind === 'known' ? 'Known: ' : ''}${md(title)}`;
  return [heading, md(remarks.join(' · ')), ...blocks.map(blockText)].filter(Boolean).join('\n\n');
}

export function printMarkdown(report: Report): string {
  const parts = [
    `# ${md(report.title)}`,
    `**${report.outline.status.toUpperCase()}**${warningsSuffix(report.outline)}`,
    ...documentSections(report).map(sectionText),
  ];
  // Adjacent lists become one.
  return `${parts.join('\n\n').replaceAll(/^(- .*)\n(?=\n- )/gm, '$1')}\n`;
}
