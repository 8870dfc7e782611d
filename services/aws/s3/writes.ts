/** The operations that write, copy, tag and delete objects. */
import { plural } from '../../../sim/base/text.ts';
import { AwsError, type ApiResponse, type HeaderValues } from '../http/api.ts';
import { elementsAt, textAt, type XmlFields } from '../http/xml.ts';
import { ALGORITHMS, checksumFields, checksumHeaders, checksumOf, type Checksum } from './checksums.ts';
import { checkIfMatch, conditionally, isModified } from './conditions.ts';
import { s3Error } from './errors.ts';
import { notify } from './notifications.ts';
import { isoTime, percentDecoded, versionHeaders, xmlResponse, type S3Request } from './operation.ts';
import { contentOf, documentOf, uploadedContent } from './payload.ts';
import { propertiesOf, tagsFrom } from './properties.ts';
import { addressed, checkNotArchived, checkVersionId, versionOf } from './reads.ts';
import { etagOf, MAX_KEY_BYTES, type Bucket, type ObjectData, type StoredVersion, type Version } from './store.ts';

const MAX_DELETES = 1_000;
const DEFAULT_CHECKSUM = 'crc64nvme';

function changed(request: S3Request, bucket: Bucket, event: string, version: Version): Version {
  request.store.isWritten = true;
  bucket.changedAt.set(version.key, request.env.now());
  notify(request, bucket, event, version);
  return version;
}

export function checkKey(key: string): void {
  if (Buffer.byteLength(key) > MAX_KEY_BYTES) throw s3Error('KeyTooLongError');
}

/** Stores an object under the request's key. `event` is the last part of the event's name. */
export function create(request: S3Request, bucket: Bucket, event: string, data: ObjectData): Version {
  checkKey(request.key);
  const checksum = data.checksum ?? computedChecksum(DEFAULT_CHECKSUM, data.body);
  return changed(
    request,
    bucket,
    `ObjectCreated:${event}`,
    bucket.add(request.key, { ...data, checksum }, request.env.now()),
  );
}

export function createdResponse(bucket: Bucket, version: Version): ApiResponse {
  const { etag, checksum, headers } = version.data as ObjectData;
  const encryption = { 'x-amz-server-side-encryption': headers['x-amz-server-side-encryption'] ?? 'AES256' };
  return {
    status: 200,
    headers: { etag, ...encryption, ...checksumHeaders(checksum), ...versionHeaders(bucket, version) },
    summary: () => `ETag ${etag.slice(1, 9)}`,
  };
}

export function putObject(request: S3Request, bucket: Bucket): Promise<ApiResponse> {
  const data = { ...propertiesOf(request.headers), ...uploadedContent(request) };
  return conditionally(request, bucket, () => createdResponse(bucket, create(request, bucket, 'Put', data)));
}

/** Returns the source of a copy, with the response header that names its version. */
export function sourceOf(
  request: S3Request,
): StoredVersion & { readonly from: Bucket; readonly headers: HeaderValues } {
  const [path = '', id] = (request.headers['x-amz-copy-source'] ?? '').split('?versionId=');
  // S3 reads a plus sign as a space, so the key of an event notification is a valid source.
  const [, name, key] = /^\/?([^/]+)\/(.+)$/s.exec(percentDecoded(path.replaceAll('+', ' '))) ?? [];
  if (name === undefined || key === undefined)
    throw s3Error('InvalidArgument', 'Copy Source must mention the source bucket and key: sourcebucket/sourcekey');
  const from = request.store.bucket(name);
  const version = versionOf(from, key, id);
  if (!isModified(request, version, 'x-amz-copy-source-')) throw s3Error('PreconditionFailed');
  checkNotArchived(version.data);
  return { ...version, from, headers: { 'x-amz-copy-source-version-id': from.versioning && version.id } };
}

export function algorithmOf({ headers }: S3Request): string | undefined {
  const algorithm = headers['x-amz-checksum-algorithm']?.toLowerCase();
  if (algorithm === undefined || ALGORITHMS.includes(algorithm)) return algorithm;
  throw s3Error('InvalidRequest', 'Checksum algorithm provided is unsupported.');
}

export const computedChecksum = (algorithm: string | undefined, body: Buffer): Checksum | undefined =>
  algorithm === undefined ? undefined : { algorithm, type: 'FULL_OBJECT', value: checksumOf(algorithm, body) };

export function copyObject(request: S3Request, bucket: Bucket): Promise<ApiResponse> {
  const source = sourceOf(request);
  const replaces = (what: string): boolean => {
    const directive = request.headers[`x-amz-${what}-directive`] ?? 'COPY';
    if (directive === 'COPY' || directive === 'REPLACE') return directive === 'REPLACE';
    throw s3Error('InvalidArgument', `Unknown ${what} directive.`);
  };
  const own = propertiesOf(request.headers);
  const isSetting = ([name]: readonly [string, unknown]): boolean => /^x-amz-(?!meta-)/.test(name);
  const settings = Object.entries(own.headers).filter(isSetting);
  const isToItself = source.from === bucket && source.serial === bucket.current(request.key)?.serial;
  const isUnchanged = !replaces('metadata') && settings.length === 0 && !request.headers['x-amz-storage-class'];
  if (isToItself && isUnchanged && !request.headers['x-amz-copy-source']?.includes('?versionId='))
    throw s3Error('InvalidRequest', 'This copy request is illegal because it is trying to copy an object to itself.');
  const { body, headers, tags, checksum } = source.data;
  const kept = Object.entries(headers).filter((header) => !isSetting(header));
  const data = {
    body,
    etag: etagOf(body),
    checksum: computedChecksum(algorithmOf(request) ?? checksum?.algorithm, body),
    headers: replaces('metadata') ? own.headers : Object.fromEntries([...kept, ...settings]),
    tags: replaces('tagging') ? own.tags : tags,
  };
  return conditionally(request, bucket, () => {
    const version = create(request, bucket, 'Copy', data);
    const fields = { LastModified: isoTime(version.modified), ETag: data.etag, ...checksumFields(data.checksum) };
    return xmlResponse('CopyObjectResult', fields, { ...source.headers, ...versionHeaders(bucket, version) });
  });
}

/** Returns the version that was removed, or the delete marker that was added. */
function remove(request: S3Request, bucket: Bucket, key: string, id?: string, etag?: string): Version | undefined {
  if (id !== undefined) checkVersionId(id);
  checkIfMatch(etag, bucket.current(key));
  if (id === undefined && bucket.versioning !== undefined)
    return changed(request, bucket, 'ObjectRemoved:DeleteMarkerCreated', bucket.add(key, undefined, request.env.now()));
  const removed = bucket.remove(key, id ?? 'null');
  return removed && changed(request, bucket, 'ObjectRemoved:Delete', removed);
}

export function deleteObject(request: S3Request, bucket: Bucket): ApiResponse {
  const version = remove(request, bucket, request.key, request.query.get('versionId'), request.headers['if-match']);
  return { status: 204, headers: version ? versionHeaders(bucket, version) : {} };
}

export function deleteObjects(request: S3Request, bucket: Bucket): ApiResponse {
  const root = documentOf(contentOf(request).body);
  const objects = elementsAt(root, 'Object');
  if (objects.length === 0 || objects.length > MAX_DELETES || objects.some((one) => !textAt(one, 'Key')))
    throw s3Error('MalformedXML');
  const deleted: XmlFields[] = [];
  const errors: XmlFields[] = [];
  for (const object of objects) {
    const [Key = '', VersionId, etag] = ['Key', 'VersionId', 'ETag'].map((name) => textAt(object, name));
    try {
      if (request.failsEntry()) throw s3Error('InternalError');
      const version = remove(request, bucket, Key, VersionId, etag);
      const isMarker = version !== undefined && version.data === undefined;
      deleted.push({ Key, VersionId, ...(isMarker && { DeleteMarker: true, DeleteMarkerVersionId: version.id }) });
    } catch (error) {
      if (!(error instanceof AwsError)) throw error;
      errors.push({ Key, VersionId, Code: error.code, Message: error.message });
    }
  }
  return {
    ...xmlResponse('DeleteResult', { Deleted: textAt(root, 'Quiet') === 'true' ? [] : deleted, Error: errors }),
    summary: () => `${plural(deleted.length, 'key')} deleted, ${errors.length} failed`,
  };
}

export const tagsIn = (body: Buffer, most?: number): ReadonlyMap<string, string> =>
  tagsFrom(
    elementsAt(documentOf(body), 'TagSet', 'Tag').map((tag) => [textAt(tag, 'Key') ?? '', textAt(tag, 'Value') ?? '']),
    most,
  );

/** Serves PUT and DELETE. */
export function setTags(request: S3Request, bucket: Bucket): ApiResponse {
  const version = addressed(request, bucket);
  const isPut = request.method === 'PUT';
  bucket.beforeChange?.(version.key);
  version.data.tags = isPut ? tagsIn(contentOf(request).body) : new Map();
  request.store.isWritten = true;
  notify(request, bucket, `ObjectTagging:${isPut ? 'Put' : 'Delete'}`, version);
  return { status: isPut ? 200 : 204, headers: versionHeaders(bucket, version) };
}
