/** Builds the body of a step's request. */
import { isRecord } from '../../../sim/base/objects.ts';
import { uploadFor } from '../openapi/uploads.ts';
import { stringifyExactly } from './large-integers.ts';
import type { HttpRequestStep, HttpStepFile } from './options.ts';
import { fill, fillText, textOf, type Values } from './template.ts';

const BOUNDARY = '----OrreryStepBoundary';

const quoted = (text: string): string => `"${text.replace(/["\r\n]/g, encodeURIComponent)}"`;

function partOf(name: string, value: unknown, values: Values): Buffer[] {
  const head = `--${BOUNDARY}\r\nContent-Disposition: form-data; name=${quoted(fillText(name, values))}`;
  if (!isRecord(value)) return [Buffer.from(`${head}\r\n\r\n${fillText(textOf(value), values)}\r\n`)];
  const { filename, type, text } = value as unknown as HttpStepFile;
  const sample = uploadFor(type ?? '', [filename], 0, () => ({ name: 'sample' }));
  // A browser sends a file without a name and content if the user has chosen none.
  const content = text !== undefined || filename === '' ? Buffer.from(fillText(text ?? '', values)) : sample.bytes;
  const rest = `; filename=${quoted(fillText(filename, values))}\r\nContent-Type: ${type ?? sample.type}\r\n\r\n`;
  return [Buffer.from(head + rest), content, Buffer.from('\r\n')];
}

export function bodyOf(
  { body, form, multipart }: HttpRequestStep,
  values: Values,
): { readonly type?: string; readonly body?: string | Uint8Array } {
  if (typeof body === 'string') return { body: fillText(body, values) };
  if (body !== undefined) return { type: 'application/json', body: stringifyExactly(fill(body, values)) };
  if (form !== undefined) {
    const fields = Object.entries(form).map(([name, value]): [string, string] => [
      name,
      fillText(textOf(value), values),
    ]);
    return { type: 'application/x-www-form-urlencoded', body: String(new URLSearchParams(fields)) };
  }
  if (multipart === undefined) return {};
  const parts = Object.entries(multipart).flatMap(([name, value]) =>
    [value].flat().flatMap((one) => partOf(name, one, values)),
  );
  return {
    type: `multipart/form-data; boundary=${BOUNDARY}`,
    body: Buffer.concat([...parts, Buffer.from(`--${BOUNDARY}--\r\n`)]),
  };
}
