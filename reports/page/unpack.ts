/** Decodes the bytes embedded in an element, and decompresses them if necessary. */
import { septetBytes } from '../packing/septets.ts';
import { decodeWords } from '../packing/word-codes.ts';

export async function bytesOf({ textContent, dataset }: HTMLElement): Promise<Uint8Array> {
  const bytes = septetBytes(textContent ?? '');
  if (!dataset['encoding']?.startsWith('gzip')) return bytes;
  const stream = new Blob([bytes as BlobPart]).stream().pipeThrough(new DecompressionStream('gzip'));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

export async function textOf(element: HTMLElement): Promise<string> {
  if (element.dataset['encoding'] === 'text') return element.textContent ?? '';
  const bytes = await bytesOf(element);
  return element.dataset['encoding'] === 'gzip-words-septets' ? decodeWords(bytes) : new TextDecoder().decode(bytes);
}
