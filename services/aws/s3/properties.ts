/** Reads the metadata and the tags of an object from a request. */
import { wordList } from '../../../sim/base/word-list.ts';
import { AwsError, Unsupported, type HeaderValues } from '../http/api.ts';
import { s3Error } from './errors.ts';
import type { Properties } from './store.ts';

export const METADATA = 'x-amz-meta-';
export const DEFAULT_CONTENT_TYPE = 'binary/octet-stream';
const MAX_METADATA_BYTES = 2_048;

/** The standard headers that are stored with an object. A query parameter can override each in a response. */
export const CONTENT_HEADERS: readonly string[] = wordList(`
  content-type content-encoding content-language content-disposition cache-control expires
`);
const STORED = /^x-amz-(meta-|storage-class$|website-redirect-location$|server-side-encryption(-aws-kms-key-id)?$)/;
const UNSUPPORTED = /^x-amz-(object-lock-|server-side-encryption-customer-|write-offset-bytes)/;

export function propertiesOf(given: HeaderValues): Properties {
  const headers: Record<string, string | undefined> = { 'content-type': DEFAULT_CONTENT_TYPE };
  let size = 0;
  for (const [name, value = ''] of Object.entries(given)) {
    if (UNSUPPORTED.test(name)) throw new Unsupported(`the S3 header ${name}`);
    if (CONTENT_HEADERS.includes(name) || STORED.test(name)) headers[name] = value;
    if (name.startsWith(METADATA)) size += name.length - METADATA.length + value.length;
  }
  if (size > MAX_METADATA_BYTES) throw s3Error('MetadataTooLarge');
  const encodings = headers['content-encoding']?.split(',').filter((one) => one.trim() !== 'aws-chunked');
  headers['content-encoding'] = encodings?.join(',').trim() || undefined;
  if (headers['x-amz-storage-class'] === 'STANDARD') delete headers['x-amz-storage-class'];
  return { headers, tags: tagsFrom([...new URLSearchParams(given['x-amz-tagging'] ?? '')]) };
}

export function tagsFrom(pairs: readonly (readonly [string, string])[], most = 10): ReadonlyMap<string, string> {
  if (pairs.length > most) throw new AwsError(400, 'BadRequest', `Tags cannot be greater than ${most}`);
  const tags = new Map(pairs);
  if (tags.size < pairs.length) throw s3Error('InvalidTag', 'Cannot provide multiple Tags with the same key');
  for (const [key, value] of tags) {
    const isValid = key.length <= 128 && value.length <= 256 && /^[\p{L}\p{N}\p{Z}_.:/=+@-]*$/u.test(key + value);
    if (key === '' || !isValid) throw s3Error('InvalidTag');
  }
  return tags;
}

export const storageClassOf = ({ headers }: Properties): string => headers['x-amz-storage-class'] ?? 'STANDARD';
