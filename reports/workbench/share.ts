/** Encodes a design in a URL fragment, compressed and in base64url. */
import type { NamedDocument } from './messages.ts';

const KEY = '#design=';

/** The size limit of a shared design, in bytes. Decompression stops there. */
const MAX_BYTES = 1_000_000;

/** A share link that cannot be read. The message is for the user. */
class ShareLinkError extends Error {}

const DAMAGED = 'This share link is cut off or damaged. Ask the sender for the complete link, or for the YAML file.';

async function through(
  bytes: Uint8Array,
  stream: CompressionStream | DecompressionStream,
  limit = Infinity,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  const reader = new Blob([bytes as Uint8Array<ArrayBuffer>]).stream().pipeThrough<Uint8Array>(stream).getReader();
  let size = 0;
  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    size += read.value.length;
    if (size > limit) {
      await reader.cancel();
      throw new ShareLinkError(`The design in this share link is larger than the limit of ${limit / 1e6} MB.`);
    }
    chunks.push(read.value);
  }
  return new Uint8Array(await new Blob(chunks as Uint8Array<ArrayBuffer>[]).arrayBuffer());
}

/** FNV-1a. Raw deflate has no checksum, so a changed character could otherwise produce a different design. */
export function checksumOf(fields: readonly string[]): number {
  const text = JSON.stringify(fields);
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}

export async function encodeShareLink(document: NamedDocument): Promise<string> {
  const fields = [document.file, document.name, document.text];
  const json = new TextEncoder().encode(JSON.stringify([...fields, checksumOf(fields)]));
  const packed = await through(json, new CompressionStream('deflate-raw'));
  return KEY + packed.toBase64({ alphabet: 'base64url', omitPadding: true });
}

/** Whether the fragment of a URL is a share link, or the beginning of one. */
export const isShareLink = (hash: string): boolean => hash.startsWith(KEY) || (hash.length > 1 && KEY.startsWith(hash));

/** Returns the design in a share link, or undefined for any other fragment. Throws an error with a message for the user. */
export async function decodeShareLink(hash: string): Promise<NamedDocument | undefined> {
  if (!isShareLink(hash)) return undefined;
  try {
    return await decode(hash.slice(KEY.length));
  } catch (error) {
    throw error instanceof ShareLinkError ? error : new ShareLinkError(DAMAGED, { cause: error });
  }
}

async function decode(base64url: string): Promise<NamedDocument> {
  const packed = Uint8Array.fromBase64(base64url, { alphabet: 'base64url' });
  const bytes = await through(packed, new DecompressionStream('deflate-raw'), MAX_BYTES);
  const read: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  const [file, name, text, ...rest] = (Array.isArray(read) ? read : []) as unknown[];
  if (typeof file !== 'string' || typeof name !== 'string' || typeof text !== 'string')
    throw new ShareLinkError(DAMAGED);
  // Links of release 0.2.0 have no checksum.
  if (rest.length > 0 && rest[0] !== checksumOf([file, name, text])) throw new ShareLinkError(DAMAGED);
  return { file, name, text };
}
