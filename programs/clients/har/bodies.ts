/** Parses the body of a recorded request. */
import { parseExactly } from '../sessions/large-integers.ts';
import type { HttpStepFile } from '../sessions/options.ts';
import { parseJson } from '../../../sim/base/values/json-text.ts';

export type Body =
  | { readonly kind: 'json'; readonly data: unknown }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'form'; readonly fields: readonly (readonly [string, string])[] }
  | { readonly kind: 'multipart'; readonly fields: readonly (readonly [string, string | HttpStepFile])[] };

/** An item of `postData.params`. */
export interface Parameter {
  readonly name: string;
  readonly value?: string | undefined;
  readonly fileName?: string | undefined;
  readonly contentType?: string | undefined;
}

const MAX_DEPTH = 100;

/** Chromium does not pass a form with a file on to Playwright, so only its content type is recorded. */
export const GUESSED_UPLOAD = [['file', { filename: 'file.png' }]] as const;

/** Recorders leave out binary content or mangle it. */
// oxlint-disable-next-line no-control-regex
const isText = (text: string): boolean => !/[\0-\x08\uFFFD]/.test(text);

function partOf({ value = '', fileName, contentType = 'application/octet-stream' }: Parameter): string | HttpStepFile {
  if (fileName === undefined) return value;
  const hasText =
    value !== '' && value !== '(binary)' && isText(value) && !/^(image\/(?!svg)|.*pdf$)/.test(contentType);
  return { filename: fileName, type: contentType, ...(hasText && { text: value }) };
}

function parametersIn(multipart: string): Parameter[] {
  const boundary = /^--\S+/.exec(multipart)?.[0];
  return (boundary === undefined ? [] : multipart.split(boundary)).flatMap((part) => {
    const gap = /\r?\n\r?\n/.exec(part);
    const head = part.slice(0, gap?.index);
    const name = /[; ]name="([^"]*)"/.exec(head)?.[1];
    if (name === undefined) return [];
    const value = gap === null ? '' : part.slice(gap.index + gap[0].length).replace(/\r?\n$/, '');
    const fileName = /filename="([^"]*)"/.exec(head)?.[1];
    return { name, value, fileName, contentType: /^content-type: *(\S+)/im.exec(head)?.[1] };
  });
}

const isShallow = (value: unknown, depth = 0): boolean =>
  typeof value !== 'object' ||
  (depth < MAX_DEPTH && Object.values(value ?? {}).every((one) => isShallow(one, depth + 1)));

/** `text` is preferred, because browsers differ in whether they decode `parameters`. */
export function bodyOf(type: string, text: string, parameters: readonly Parameter[]): Body | undefined {
  if (/^multipart\/form-data/i.test(type)) {
    const own = parametersIn(text);
    const fields = (own.length > 0 ? own : parameters).map((one) => [one.name, partOf(one)] as const);
    return { kind: 'multipart', fields: fields.length > 0 ? fields : GUESSED_UPLOAD };
  }
  // Some clients send JSON with the type of a form or of plain text.
  const data = /^\s*[[{]/.test(text) ? parseJson(text, parseExactly) : undefined;
  if (data !== undefined && isShallow(data)) return { kind: 'json', data };
  if (/x-www-form-urlencoded/i.test(type) && (text !== '' || parameters.length > 0)) {
    const encoded =
      text || parameters.map(({ name, value = '' }) => `${name}=${value.replaceAll('&', '%26')}`).join('&');
    return { kind: 'form', fields: [...new URLSearchParams(encoded)] };
  }
  return text !== '' && isText(text) ? { kind: 'text', text } : undefined;
}
