/** Creates the small files that requests upload. */
import { snakeCase } from '../../../sim/base/text.ts';
import type { Fields } from './api.ts';

export class Upload {
  readonly name: string;
  readonly type: string;
  readonly bytes: Buffer;

  constructor(name: string, type: string, bytes: Buffer) {
    this.name = name;
    this.type = type;
    this.bytes = bytes;
  }

  toJSON(): string {
    return this.bytes.toString('base64');
  }
}

/** An image of one pixel. */
const PNG = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGMwTpsJAAICATNWh+JUAAAAAElFTkSuQmCC';

function blankPdf(): string {
  const objects = ['/Catalog/Pages 2 0 R', '/Pages/Kids[3 0 R]/Count 1', '/Page/Parent 2 0 R/MediaBox[0 0 72 72]'];
  let text = '%PDF-1.4\n';
  let table = 'xref\n0 4\n0000000000 65535 f \n';
  for (const [at, object] of objects.entries()) {
    table += `${String(text.length).padStart(10, '0')} 00000 n \n`;
    text += `${at + 1} 0 obj\n<</Type${object}>>\nendobj\n`;
  }
  return `${text}${table}trailer\n<</Size 4/Root 1 0 R>>\nstartxref\n${text.length}\n%%EOF\n`;
}

function csvOf(row: Fields): string {
  const quote = (cell: unknown): string =>
    String(cell).replace(/^.*[",\r\n].*$/s, (all) => `"${all.replaceAll('"', '""')}"`);
  return [Object.keys(row), Object.values(row)].map((cells) => `${cells.map(quote).join(',')}\n`).join('');
}

interface Format {
  readonly extension: string;
  readonly type: string;
  /** The words that suggest it without naming it. */
  readonly words?: RegExp;
  readonly content: (row: () => Fields) => string | Buffer;
}

const FORMATS: readonly Format[] = [
  {
    extension: 'png',
    type: 'image/png',
    words: /_(image|photo|picture|avatar|logo)s?_/,
    content: () => Buffer.from(PNG, 'base64'),
  },
  { extension: 'csv', type: 'text/csv', words: /_imports?_/, content: (row) => csvOf(row()) },
  { extension: 'pdf', type: 'application/pdf', words: /_(document|invoice|contract|resume|cv)s?_/, content: blankPdf },
  { extension: 'json', type: 'application/json', content: (row) => JSON.stringify([row()]) },
  { extension: 'txt', type: 'text/plain', content: () => 'Some words\n' },
];

/**
 * Uses a `declared` media type, or else guesses the format from `hints`, the most specific first. Each `attempt` moves
 * a guess on to the next format. `row` returns the record of a file with data.
 */
export function uploadFor(declared: string, hints: readonly string[], attempt: number, row: () => Fields): Upload {
  const texts = [declared, ...hints].map((hint) => `_${snakeCase(hint)}_`);
  const [likely = 0] = [
    ...texts.map((text) => FORMATS.findIndex(({ extension }) => text.includes(`_${extension}_`))),
    ...texts.map((text) => FORMATS.findIndex(({ words }) => words?.test(text))),
  ].filter((at) => at >= 0);
  const { extension, type, content } =
    FORMATS.find((one) => declared.replace(/image\//g, 'image/png').includes(one.type)) ??
    FORMATS[(likely + attempt) % FORMATS.length]!;
  return new Upload(`file.${extension}`, type, Buffer.from(content(row)));
}
