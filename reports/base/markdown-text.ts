import { printable } from './markup.ts';

/** Escapes the characters that would start an HTML tag, an entity or Markdown formatting. */
export const md = (text: string): string =>
  printable(text)
    .replace(/&(?=#?\w+;)/g, '&amp;')
    .replaceAll('<', '&lt;')
    .replace(/[\\`*_[\]#|~]/g, '\\$&');

export const code = (text: string): string => `<code>${md(text)}</code>`;
