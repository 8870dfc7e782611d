/** The operations that read an object. */
import { plural } from '../../../sim/base/text.ts';
import { AwsError, type ApiResponse } from '../http/api.ts';
import { checksumFields, checksumHeaders } from './checksums.ts';
import { isModified, unquoted } from './conditions.ts';
import { s3Error } from './errors.ts';
import { dateOf, partNumberOf, versionHeaders, xmlResponse, type S3Request } from './operation.ts';
import { CONTENT_HEADERS, storageClassOf } from './properties.ts';
import type { Bucket, ObjectData, StoredVersion } from './store.ts';

export function checkVersionId(id: string): void {
  if (!/^(null|[\da-f]{32})$/.test(id)) throw s3Error('InvalidArgument', 'Invalid version id specified');
}

/** Returns a version of an object, by default the latest. */
export function versionOf(bucket: Bucket, key: string, id: string | undefined): StoredVersion {
  if (id !== undefined) checkVersionId(id);
  const version = bucket.versions.get(key)?.findLast((one) => id === undefined || one.id === id);
  if (version === undefined) throw s3Error(id === undefined ? 'NoSuchKey' : 'NoSuchVersion');
  if (version.data !== undefined) return version as StoredVersion;
  throw s3Error(id === undefined ? 'NoSuchKey' : 'MethodNotAllowed', undefined, versionHeaders(bucket, version));
}

export const addressed = ({ key, query }: S3Request, bucket: Bucket): StoredVersion =>
  versionOf(bucket, key, query.get('versionId'));

export function checkNotArchived(data: ObjectData): void {
  if (['GLACIER', 'DEEP_ARCHIVE'].includes(storageClassOf(data)))
    throw new AwsError(403, 'InvalidObjectState', "The operation is not valid for the object's storage class");
}

type Range = readonly [start: number, end: number];

/** Returns undefined for the whole object. S3 ignores a header that is malformed or has several ranges. */
function rangeOf(header: string | undefined, size: number): Range | undefined {
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/.exec(header ?? '') ?? [];
  if (first === '' ? last === '' || size === 0 : last !== '' && Number(last) < Number(first)) return undefined;
  const start = first === '' ? Math.max(0, size - Number(last)) : Number(first);
  if (start >= size) throw s3Error('InvalidRange', undefined, { 'content-range': `bytes */${size}` });
  return [start, first === '' || last === '' ? size : Math.min(size, Number(last) + 1)];
}

function partRange(request: S3Request, { body, upload }: ObjectData): Range | undefined {
  if (request.headers['range'] !== undefined)
    throw s3Error('InvalidRequest', 'Cannot specify both Range header and partNumber query parameter');
  const number = partNumberOf(request);
  const sizes = upload?.sizes ?? [body.length];
  if (number > sizes.length) throw s3Error('InvalidPartNumber');
  const start = sizes.slice(0, number - 1).reduce((sum, size) => sum + size, 0);
  return body.length === 0 ? undefined : [start, start + (sizes[number - 1] as number)];
}

/** Serves GET and HEAD. */
export function getObject(request: S3Request, bucket: Bucket): ApiResponse {
  const { query, headers, method } = request;
  const version = addressed(request, bucket);
  const { data } = version;
  const validators = {
    ...versionHeaders(bucket, version),
    etag: data.etag,
    'last-modified': dateOf(version.modified).toUTCString(),
  };
  if (!isModified(request, version)) return { status: 304, headers: validators };
  if (method === 'GET') checkNotArchived(data);
  const isPart = query.has('partNumber');
  const range = isPart ? partRange(request, data) : rangeOf(headers['range'], data.body.length);
  const body = data.body.subarray(...(range ?? []));
  const hasChecksum = headers['x-amz-checksum-mode'] === 'ENABLED' && body.length === data.body.length;
  const all = {
    'x-amz-server-side-encryption': 'AES256',
    ...data.headers,
    ...Object.fromEntries(CONTENT_HEADERS.map((name) => [name, query.get(`response-${name}`) ?? data.headers[name]])),
    ...validators,
    ...(hasChecksum ? checksumHeaders(data.checksum) : {}),
    'accept-ranges': 'bytes',
    'content-range': range && `bytes ${range[0]}-${range[1] - 1}/${data.body.length}`,
    'x-amz-mp-parts-count': isPart ? data.upload?.sizes.length.toString() : undefined,
    'x-amz-tagging-count': data.tags.size > 0 ? String(data.tags.size) : undefined,
  };
  const summary = (): string => `${plural(body.length, 'byte')}, ETag ${data.etag.slice(1, 9)}`;
  return { status: range ? 206 : 200, headers: all, body, summary };
}

export function getAttributes(request: S3Request, bucket: Bucket): ApiResponse {
  const version = addressed(request, bucket);
  const { etag, checksum, upload, body } = version.data;
  const wanted = request.headers['x-amz-object-attributes']?.split(',').map((name) => name.trim());
  const fields = Object.entries({
    ETag: unquoted(etag),
    Checksum: checksum && {
      ...checksumFields({ ...checksum, value: checksum.value.replace(/-\d+$/, '') }),
      ChecksumType: checksum.type,
    },
    ObjectParts: upload && { PartsCount: upload.sizes.length },
    StorageClass: storageClassOf(version.data),
    ObjectSize: body.length,
  }).filter(([name]) => wanted?.includes(name));
  const headers = { ...versionHeaders(bucket, version), 'last-modified': dateOf(version.modified).toUTCString() };
  return xmlResponse('GetObjectAttributesResponse', Object.fromEntries(fields), headers);
}

export function getTags(request: S3Request, bucket: Bucket): ApiResponse {
  const version = addressed(request, bucket);
  const Tag = [...version.data.tags].map(([Key, Value]) => ({ Key, Value }));
  return xmlResponse('Tagging', { TagSet: { Tag } }, versionHeaders(bucket, version));
}
