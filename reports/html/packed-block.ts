/**
 * Embeds data in a report as non-executable `<script>` elements that contain text or packed bytes.
 * `reports/page/unpack.ts` reads them.
 */
import { inScript, Markup, scriptJson } from '../base/markup.ts';
import { septetText } from '../packing/septets.ts';
import { encodeWords } from '../packing/word-codes.ts';

/** A gzip function, or undefined if the host has none. */
export type Compress = ((bytes: Uint8Array) => Uint8Array) | undefined;

export const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

const block = (id: string, encoding: string, content: string): Markup =>
  new Markup(`<script type="text/plain" id="${id}" data-encoding="${encoding}">${content}</script>\n`);

export const bytesBlock = (id: string, bytes: Uint8Array, compress: Compress): Markup =>
  compress === undefined
    ? block(id, 'septets', septetText(bytes))
    : block(id, 'gzip-septets', septetText(compress(bytes)));

/** Embeds a long script in fewer bytes than `bytesBlock`, and takes longer. */
export function scriptBlock(id: string, script: string, compress: Compress): Markup {
  const coded = compress && encodeWords(script);
  return compress && coded
    ? block(id, 'gzip-words-septets', septetText(compress(coded)))
    : bytesBlock(id, utf8(script), compress);
}

export const textBlock = (id: string, json: string, compress: Compress): Markup =>
  compress === undefined ? block(id, 'text', inScript(json)) : bytesBlock(id, utf8(json), compress);

/** Embeds uncompressed JSON, which other programs can also read. */
export const jsonBlock = (id: string, value: unknown): Markup =>
  new Markup(`<script type="application/json" id="${id}">${scriptJson(value)}</script>\n`);
