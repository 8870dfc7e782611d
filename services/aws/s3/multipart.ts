/** Multipart uploads. */
import { AwsError, md5, type ApiResponse } from '../http/api.ts';
import { elementsAt, textAt, type XmlElement } from '../http/xml.ts';
import { checksumField, checksumFields, checksumHeaders, checksumOf, type Checksum } from './checksums.ts';
import { conditionally, unquoted } from './conditions.ts';
import { s3Error } from './errors.ts';
import { integerIn, isoTime, OWNER, partNumberOf, versionHeaders, xmlResponse, type S3Request } from './operation.ts';
import { documentOf, uploadedContent, verifiedChecksum } from './payload.ts';
import { propertiesOf, storageClassOf } from './properties.ts';
import { etagOf, type Bucket, type Content, type ObjectData, type Upload, type Version } from './store.ts';
import { algorithmOf, checkKey, computedChecksum, create, sourceOf } from './writes.ts';

/** The minimum size of every part but the last. */
const MIN_PART_BYTES = 5 << 20;

function uploadOf({ query, key }: S3Request, { uploads }: Bucket): Upload {
  const upload = uploads.get(query.get('uploadId') ?? '');
  if (upload?.key !== key) throw s3Error('NoSuchUpload');
  return upload;
}

export function createUpload(request: S3Request, bucket: Bucket): ApiResponse {
  const { key, headers, env } = request;
  checkKey(key);
  const algorithm = algorithmOf(request);
  const isWhole = algorithm === 'crc64nvme' || headers['x-amz-checksum-type'] === 'FULL_OBJECT';
  const checksum: Upload['checksum'] = algorithm
    ? { algorithm, type: isWhole ? 'FULL_OBJECT' : 'COMPOSITE' }
    : undefined;
  const id = bucket.nextId();
  bucket.uploads.set(id, { ...propertiesOf(headers), id, key, initiated: env.now(), checksum, parts: new Map() });
  request.store.isWritten = true;
  return xmlResponse(
    'InitiateMultipartUploadResult',
    { Bucket: bucket.name, Key: key, UploadId: id },
    { 'x-amz-checksum-algorithm': algorithm?.toUpperCase(), 'x-amz-checksum-type': checksum?.type },
  );
}

export function uploadPart(request: S3Request, bucket: Bucket): ApiResponse {
  const number = partNumberOf(request);
  const upload = uploadOf(request, bucket);
  const content = uploadedContent(request);
  const expected = upload.checksum?.algorithm;
  const actual = content.checksum?.algorithm ?? 'null';
  if (upload.checksum?.type === 'COMPOSITE' && actual !== expected)
    throw s3Error(
      'InvalidRequest',
      `Checksum Type mismatch occurred, expected checksum Type: ${expected}, actual checksum Type: ${actual}`,
    );
  upload.parts.set(number, { ...content, modified: request.env.now() });
  const headers = { etag: content.etag, ...checksumHeaders(content.checksum), 'x-amz-checksum-type': undefined };
  return { status: 200, headers };
}

export function copyPart(request: S3Request, bucket: Bucket): ApiResponse {
  const number = partNumberOf(request);
  const upload = uploadOf(request, bucket);
  const source = sourceOf(request);
  let { body } = source.data;
  const range = request.headers['x-amz-copy-source-range'];
  if (range !== undefined) {
    const [first = NaN, last = NaN] = /^bytes=(\d+)-(\d+)$/.exec(range)?.slice(1).map(Number) ?? [];
    if (!(first <= last && last < body.length))
      throw s3Error('InvalidArgument', `Range specified is not valid for source object of size: ${body.length}`);
    body = body.subarray(first, last + 1);
  }
  const etag = etagOf(body);
  const checksum = computedChecksum(upload.checksum?.algorithm, body);
  const modified = request.env.now();
  upload.parts.set(number, { body, etag, checksum, modified });
  const fields = { LastModified: isoTime(modified), ETag: etag, ...checksumFields(checksum) };
  return xmlResponse('CopyPartResult', fields, source.headers);
}

function chosenParts(upload: Upload, listed: readonly XmlElement[]): readonly Content[] {
  const numbers = listed.map((part) => Number(textAt(part, 'PartNumber')));
  if (numbers.length === 0 || !numbers.every(Number.isInteger)) throw s3Error('MalformedXML');
  if (numbers.some((number, i) => number <= (numbers[i - 1] ?? -1))) throw s3Error('InvalidPartOrder');
  const parts = listed.map((element, i) => {
    const part = upload.parts.get(numbers[i] as number);
    if (part === undefined || unquoted(part.etag) !== unquoted(textAt(element, 'ETag') ?? ''))
      throw s3Error('InvalidPart');
    const given = part.checksum && textAt(element, checksumField(part.checksum.algorithm));
    if (given !== undefined && given !== part.checksum?.value) throw s3Error('InvalidPart');
    if (given === undefined && upload.checksum?.type === 'COMPOSITE')
      throw s3Error('InvalidRequest', 'The complete request must include the checksum for each part.');
    return part;
  });
  if (parts.slice(0, -1).some(({ body }) => body.length < MIN_PART_BYTES)) throw s3Error('EntityTooSmall');
  return parts;
}

function checksumOfParts(
  request: S3Request,
  { checksum }: Upload,
  parts: readonly Content[],
  body: Buffer,
): Checksum | undefined {
  if (checksum?.type !== 'COMPOSITE')
    return verifiedChecksum(request.headers, body) ?? computedChecksum(checksum?.algorithm, body);
  const digests = Buffer.concat(parts.map((part) => Buffer.from(part.checksum?.value ?? '', 'base64')));
  return { ...checksum, value: `${checksumOf(checksum.algorithm, digests)}-${parts.length}` };
}

export function completeUpload(request: S3Request, bucket: Bucket): ApiResponse | Promise<ApiResponse> {
  const completed = (version: Version): ApiResponse => {
    const { etag, checksum } = version.data as ObjectData;
    const fields = { Location: request.origin + request.path, Bucket: bucket.name, Key: request.key, ETag: etag };
    const all = { ...fields, ...checksumFields(checksum), ChecksumType: checksum?.type };
    return xmlResponse('CompleteMultipartUploadResult', all, versionHeaders(bucket, version));
  };
  // A retry succeeds for as long as the object exists.
  const id = request.query.get('uploadId');
  const earlier = bucket.versions.get(request.key)?.findLast(({ data }) => data?.upload?.id === id);
  if (earlier !== undefined) return completed(earlier);
  const upload = uploadOf(request, bucket);
  const parts = chosenParts(upload, elementsAt(documentOf(request.body), 'Part'));
  const body = Buffer.concat(parts.map((part) => part.body));
  if (Number(request.headers['x-amz-mp-object-size'] ?? body.length) !== body.length)
    throw s3Error('InvalidRequest', `The provided 'x-amz-mp-object-size' does not match the size ${body.length}.`);
  const digests = Buffer.from(parts.map(({ etag }) => unquoted(etag)).join(''), 'hex');
  const data = {
    body,
    etag: `"${md5(digests)}-${parts.length}"`,
    checksum: checksumOfParts(request, upload, parts, body),
    headers: upload.headers,
    tags: upload.tags,
    upload: { id: upload.id, sizes: parts.map((part) => part.body.length) },
  };
  return conditionally(request, bucket, () => {
    bucket.uploads.delete(uploadOf(request, bucket).id);
    return completed(create(request, bucket, 'CompleteMultipartUpload', data));
  }).catch((error: unknown) => {
    // After a conflict, the client must start a new upload.
    if (error instanceof AwsError && error.status === 409 && bucket.uploads.delete(upload.id))
      bucket.aborted.set(upload.id, upload.key);
    throw error;
  });
}

/** As in AWS, a retry succeeds. */
export function abortUpload(request: S3Request, bucket: Bucket): ApiResponse {
  const id = request.query.get('uploadId') ?? '';
  if (bucket.aborted.get(id) !== request.key) bucket.uploads.delete(uploadOf(request, bucket).id);
  bucket.aborted.set(id, request.key);
  return { status: 204 };
}

export function listParts(request: S3Request, bucket: Bucket): ApiResponse {
  const upload = uploadOf(request, bucket);
  const after = integerIn(request, 'part-number-marker', 0);
  const most = Math.min(1_000, integerIn(request, 'max-parts', 1_000));
  const later = [...upload.parts].filter(([number]) => number > after).sort(([a], [b]) => a - b);
  const page = later.slice(0, most);
  return xmlResponse('ListPartsResult', {
    Bucket: bucket.name,
    Key: upload.key,
    UploadId: upload.id,
    Initiator: OWNER,
    Owner: OWNER,
    StorageClass: storageClassOf(upload),
    PartNumberMarker: after,
    NextPartNumberMarker: page.at(-1)?.[0] ?? 0,
    MaxParts: most,
    IsTruncated: later.length > most,
    Part: page.map(([PartNumber, { modified, etag, body, checksum }]) => ({
      PartNumber,
      LastModified: isoTime(modified),
      ETag: etag,
      Size: body.length,
      ...checksumFields(checksum),
    })),
  });
}
