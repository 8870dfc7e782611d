/** Reads a file as a secret scanner cannot: with the data that an HTML report embeds. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { septetBytes } from '../../reports/packing/septets.ts';
import { unpackTrace } from '../../reports/packing/trace-columns.ts';

export function contentOf(path) {
  const text = readFileSync(path, 'utf8');
  const blocks = Object.fromEntries(
    [...text.matchAll(/id="([\w-]+)" data-encoding="gzip-septets">([^]*?)<\/script>/g)].map(([, id, packed]) => [
      id,
      gunzipSync(septetBytes(packed)),
    ]),
  );
  const columns = blocks['trace-columns'];
  const details = columns ? unpackTrace({ columns, texts: String(blocks['trace-texts']) }).detail.values() : [];
  return [text, ...Object.values(blocks), ...details].join('\n');
}
