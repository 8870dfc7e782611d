/** The text of a document as lines of markup: keys, remarks, what is wrong, and which lines are meant. */
import type { Problem } from '../../design/index.ts';
import { Markup } from '../base/markup.ts';

/** First and last line, from 1. */
export interface Lines {
  readonly line: number;
  readonly until: number;
}

export interface Marks {
  readonly problems: readonly Problem[];
  /** Of the part that is selected. */
  readonly part?: Lines | undefined;
  /** Of the faults that are in force. */
  readonly faults: readonly Lines[];
}

/** Only what could end the text or begin markup; letters keep their places below those of the text field. */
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
