/** Highlights a YAML design: keys, comments, errors, and the lines of the selected component and the active faults. */
import type { Problem } from '../../design/index.ts';
import { Markup } from '../base/markup.ts';

/** A range of lines, inclusive and starting at 1. */
export interface Lines {
  readonly line: number;
  readonly until: number;
}

export interface Marks {
  readonly problems: readonly Problem[];
  /** The lines of the selected component. */
  readonly part?: Lines | undefined;
  /** The lines of the active faults. */
  readonly faults: readonly Lines[];
}

/** Escapes only the markup characters, so that the text stays aligned with the textarea. */
const escaped = (text: string): string => text.replace(/[&<>]/g, (letter) => `&#${letter.charCodeAt(0)};`);

const REMARK = /^(.*?)((?:^|\s)#.*)?$/s;
const KEY = /([^\s{},#:][^{},#:]*)(:)(?=\s|$)/g;

function coloured(text: string): string {
  const [, code = '', remark = ''] = REMARK.exec(text) ?? [];
  return `${escaped(code).replace(KEY, '<b>$1$2</b>')}${remark === '' ? '' : `<i>${escaped(remark)}</i>`}`;
}

function lineMarkup(text: string, wrong: readonly Problem[]): string {
  if (wrong.length === 0) return coloured(text);
  let done = 0;
  let markup = '';
  for (const { column, length } of wrong) {
    const from = Math.max(done, Math.min(column - 1, text.length));
    const until = Math.max(from, Math.min(text.length, column - 1 + Math.max(1, length)));
    markup += `${escaped(text.slice(done, from))}<u>${escaped(text.slice(from, until)) || ' '}</u>`;
    done = until;
  }
  return markup + escaped(text.slice(done));
}

export function highlighted(text: string, { problems, part, faults }: Marks): Markup {
  const holds = (lines: Lines | undefined, line: number): boolean =>
    lines !== undefined && lines.line <= line && line <= lines.until;
  const lines = text.split('\n').map((content, i) => {
    const line = i + 1;
    const classes = [
      'line',
      holds(part, line) ? 'of-part' : '',
      faults.some((fault) => holds(fault, line)) ? 'of-fault' : '',
    ];
    const wrong = problems.filter((problem) => problem.line === line);
    return `<div class="${classes.join(' ').trim()}">${lineMarkup(content, wrong) || '<br>'}</div>`;
  });
  return new Markup(lines.join(''));
}
