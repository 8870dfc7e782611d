/** Reads the embedded trace and data from the report. */
import { type PageTrace, unpackTrace } from '../packing/trace-columns.ts';
import { withRequestLabels } from './request-labels.ts';
import { bytesOf, textOf } from './unpack.ts';

/** Reads embedded JSON, which may be compressed. Returns undefined if the element does not exist. */
export async function readJson<T>(id: string): Promise<T | undefined> {
  const found = document.getElementById(id);
  return found === null ? undefined : (JSON.parse(await textOf(found)) as T);
}

export async function readTrace(): Promise<PageTrace | undefined> {
  const columns = document.getElementById('trace-columns');
  const texts = document.getElementById('trace-texts');
  if (columns === null || texts === null) return undefined;
  const [bytes, json] = await Promise.all([bytesOf(columns), textOf(texts)]);
  return withRequestLabels(unpackTrace({ columns: bytes, texts: json }));
}
