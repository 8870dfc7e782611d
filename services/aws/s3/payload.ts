/** Decodes and verifies the body of a request. */
import { md5, Unsupported, type ApiRequest, type HeaderValues } from '../http/api.ts';
import { parseXml, type XmlElement } from '../http/xml.ts';
import { ALGORITHMS, checksumOf, type Checksum } from './checksums.ts';
import { s3Error } from './errors.ts';
import { etagOf, type Content } from './store.ts';

/** The limit for the header of a chunk, and for all trailers together. */
const MAX_LINE_BYTES = 4_096;

/** Decodes the content encoding `aws-chunked`, signed or not. Returns undefined if it is malformed. */
export function decodeChunks(encoded: Buffer): { readonly body: Buffer; readonly trailers: HeaderValues } | undefined {
  const chunks: Buffer[] = [];
  let at = 0;
  for (;;) {
    const end = encoded.indexOf('\r\n', at);
    if (end < 0 || end - at > MAX_LINE_BYTES) return undefined;
    const size = Number(`0x${/^([\da-f]{1,16})(;|$)/i.exec(encoded.toString('latin1', at, end))?.[1]}`);
    at = end + 2;
    if (size === 0) break;
    if (!(at + size < encoded.length) || encoded.toString('latin1', at + size, at + size + 2) !== '\r\n')
      return undefined;
    chunks.push(encoded.subarray(at, at + size));
    at += size + 2;
  }
  if (encoded.length - at > MAX_LINE_BYTES) return undefined;
  const lines = encoded.toString('latin1', at).matchAll(/^([\w-]+):(.*)$/gm);
  const trailers = Object.fromEntries(
    [...lines].map(([, name = '', value = '']) => [name.toLowerCase(), value.trim()]),
  );
  return { body: Buffer.concat(chunks), trailers };
}

/** Returns the checksum that the headers specify, after comparing it with the body. */
export function verifiedChecksum(headers: HeaderValues, body: Buffer): Checksum | undefined {
  if (Object.keys(headers).some((name) => name.startsWith('x-amz-checksum-xxhash')))
    throw new Unsupported('an xxHash checksum in S3', 'use CRC32 or SHA-256');
  const [algorithm, second] = ALGORITHMS.filter((name) => headers[`x-amz-checksum-${name}`] !== undefined);
  if (algorithm === undefined) return undefined;
  if (second !== undefined) throw s3Error('InvalidRequest', 'Expecting a single x-amz-checksum- header.');
  const given = headers[`x-amz-checksum-${algorithm}`];
  const value = checksumOf(algorithm, body);
  if (given === value) return { algorithm, type: 'FULL_OBJECT', value };
  throw given?.length === value.length
    ? s3Error('BadDigest', `The ${algorithm.toUpperCase()} you specified did not match the calculated checksum.`)
    : s3Error('InvalidRequest', `Value for x-amz-checksum-${algorithm} header is invalid.`);
}

function decoded({ headers, body }: ApiRequest): { readonly body: Buffer; readonly trailers?: HeaderValues } {
  const isChunked =
    headers['x-amz-content-sha256']?.startsWith('STREAMING-') ?? headers['content-encoding']?.includes('aws-chunked');
  if (isChunked !== true) return { body };
  const length = headers['x-amz-decoded-content-length'];
  if (length === undefined) throw s3Error('MissingContentLength');
  const result = decodeChunks(body);
  if (result?.body.length !== Number(length)) throw s3Error('IncompleteBody');
  return result;
}

export function contentOf(request: ApiRequest): Content {
  const { body, trailers } = decoded(request);
  const digest = request.headers['content-md5'];
  if (digest !== undefined) {
    if (!/^[A-Za-z\d+/]{22}==$/.test(digest)) throw s3Error('InvalidDigest');
    if (Buffer.from(digest, 'base64').toString('hex') !== md5(body)) throw s3Error('BadDigest');
  }
  return { body, etag: etagOf(body), checksum: verifiedChecksum({ ...request.headers, ...trailers }, body) };
}

/** Returns the content of an object or a part, whose length must be known in advance. */
export function uploadedContent(request: ApiRequest): Content {
  const { headers } = request;
  if ((headers['content-length'] ?? headers['x-amz-decoded-content-length']) === undefined)
    throw s3Error(headers['transfer-encoding'] === undefined ? 'MissingContentLength' : 'NotImplemented');
  return contentOf(request);
}

export function documentOf(body: Buffer): XmlElement {
  const root = parseXml(body.toString());
  if (root === undefined) throw s3Error('MalformedXML');
  return root;
}
