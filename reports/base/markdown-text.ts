import { printable } from './markup.ts';

/** Plain text, except for what would begin a tag, an entity or a mark of Markdown itself. */
export const md = (text: string): string =>
  printable(text)
    .replace(/&(?=#?\w+;)/g, '&amp;')
    .replaceAll('<', '&lt;')
    .replace(/[\\`*_[\]#|~]/g, '\\$&');

export const code = (text: string): string => `<code>${md(text)}</code>`;
