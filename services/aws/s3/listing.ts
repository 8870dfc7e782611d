/** Lists the objects, versions and uploads of a bucket, by prefix and delimiter, a page at a time. */
import { partitionPoint } from '../../../sim/base/binary-search.ts';
import { appendTo } from '../../../sim/base/collections.ts';
import { plural } from '../../../sim/base/text.ts';
import type { ApiResponse } from '../http/api.ts';
import type { XmlFields } from '../http/xml.ts';
import { s3Error } from './errors.ts';
import { integerIn, isoTime, OWNER, percentEncoded, xmlResponse, type S3Request } from './operation.ts';
import { storageClassOf } from './properties.ts';
import { compareKeys, serialOf, type Bucket, type Upload, type Version } from './store.ts';

const MAX_PAGE = 1_000;

interface Item {
  readonly key: string;
  readonly id: string;
}

interface Selection {
  readonly prefix: string;
  readonly delimiter: string;
  /** The key or common prefix at which the previous page ended. */
  readonly after: string;
  readonly most: number;
}

interface Page<T> {
  readonly items: readonly T[];
  readonly prefixes: readonly string[];
  /** The last entry, if more follow. */
  readonly next: { readonly key: string; readonly id?: string } | undefined;
}

/** `itemsOf` returns the entries of a key. For the key `after`, it must return only those that are still to come. */
export function pageOf<T extends Item>(
  keys: readonly string[],
  { prefix, delimiter, after, most }: Selection,
  itemsOf: (key: string) => readonly T[],
): Page<T> {
  const items: T[] = [];
  const prefixes: string[] = [];
  let last: Page<T>['next'];
  let at = partitionPoint(keys, (key) => compareKeys(key, prefix) < 0 || compareKeys(key, after) < 0);
  while (keys[at]?.startsWith(prefix) === true) {
    const key = keys[at++] as string;
    const found = itemsOf(key);
    const cut = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length);
    if (cut < 0) {
      for (const item of found) {
        if (items.length + prefixes.length === most) return { items, prefixes, next: last };
        items.push((last = item));
      }
    } else if (found.length > 0) {
      const common = key.slice(0, cut + delimiter.length);
      at = partitionPoint(keys, (other) => compareKeys(other, common) <= 0 || other.startsWith(common));
      if (compareKeys(common, after) <= 0) continue;
      if (items.length + prefixes.length === most) return { items, prefixes, next: last };
      prefixes.push(common);
      last = { key: common };
    }
  }
  return { items, prefixes, next: undefined };
}

interface Listing<T> extends Page<T> {
  /** Applies the request's `encoding-type` to a key. */
  encode(text: string | undefined): string | undefined;
  respond(root: string, fields: XmlFields): ApiResponse;
}

function list<T extends Item>(
  request: S3Request,
  limit: 'Keys' | 'Uploads',
  after: string,
  keys: readonly string[],
  itemsOf: (key: string) => readonly T[],
): Listing<T> {
  const [prefix = '', delimiter = '', encoding] = ['prefix', 'delimiter', 'encoding-type'].map((name) =>
    request.query.get(name),
  );
  if (encoding !== undefined && encoding !== 'url')
    throw s3Error('InvalidArgument', 'Invalid Encoding Method specified in Request');
  const most = integerIn(request, `max-${limit.toLowerCase()}`, MAX_PAGE);
  const pageUpTo = (size: number): Page<T> => pageOf(keys, { prefix, delimiter, after, most: size }, itemsOf);
  const full = pageUpTo(Math.min(most, MAX_PAGE));
  const size = full.items.length + full.prefixes.length;
  const isShort = size > 1 && request.env.occurs('shortPage');
  const page = isShort ? pageUpTo(1 + Math.floor(request.env.host.random() * (size - 1))) : full;
  const encode: Listing<T>['encode'] = (text) =>
    encoding && text ? percentEncoded(text).replaceAll('%20', '+') : text;
  const respond: Listing<T>['respond'] = (root, fields) => ({
    ...xmlResponse(root, {
      [limit === 'Keys' ? 'Name' : 'Bucket']: request.bucketName,
      Prefix: encode(prefix),
      Delimiter: encode(delimiter) || undefined,
      [`Max${limit}`]: most,
      EncodingType: encoding,
      IsTruncated: page.next !== undefined,
      ...fields,
      CommonPrefixes: page.prefixes.map((common) => ({ Prefix: encode(common) })),
    }),
    summary: () => plural(page.items.length + page.prefixes.length, 'result') + (page.next ? ', truncated' : ''),
    rare: isShort ? 'a short page, with IsTruncated set' : undefined,
  });
  return { ...page, encode, respond };
}

const fieldsOf = ({ modified, data }: Version): XmlFields => ({
  LastModified: isoTime(modified),
  ...(data && { ETag: data.etag, Size: data.body.length, StorageClass: storageClassOf(data) }),
});

const tokenOf = (key: string): string => `1${Buffer.from(key).toString('base64')}`;

/** Serves both versions of ListObjects. */
export function listObjects(request: S3Request, bucket: Bucket): ApiResponse {
  const { query } = request;
  const isV2 = query.get('list-type') === '2';
  const token = isV2 ? query.get('continuation-token') : undefined;
  const start = query.get(isV2 ? 'start-after' : 'marker');
  const after = token ? Buffer.from(token.slice(1), 'base64').toString() : (start ?? '');
  if (token && token !== tokenOf(after))
    throw s3Error('InvalidArgument', 'The continuation token provided is incorrect');
  const { items, prefixes, next, encode, respond } = list(request, 'Keys', after, bucket.keys, (key) => {
    const current = bucket.current(key);
    return current === undefined || key === after ? [] : [current];
  });
  const Owner = !isV2 || query.get('fetch-owner') === 'true' ? OWNER : undefined;
  const position = isV2
    ? {
        KeyCount: items.length + prefixes.length,
        StartAfter: encode(start),
        ContinuationToken: token,
        NextContinuationToken: next && tokenOf(next.key),
      }
    : { Marker: encode(after), NextMarker: query.get('delimiter') ? encode(next?.key) : undefined };
  const Contents = items.map((version) => ({ Key: encode(version.key), ...fieldsOf(version), Owner }));
  return respond('ListBucketResult', { ...position, Contents });
}

export function listVersions(request: S3Request, bucket: Bucket): ApiResponse {
  const after = request.query.get('key-marker') ?? '';
  const marker = request.query.get('version-id-marker') ?? '';
  const { items, next, encode, respond } = list(request, 'Keys', after, bucket.keys, (key) => {
    const versions = bucket.versions.get(key)?.toReversed() ?? [];
    if (key !== after) return versions;
    const last = versions.find(({ id }) => id === marker)?.serial ?? serialOf(marker);
    return versions.filter(({ serial }) => serial < last);
  });
  const entryOf = (version: Version): XmlFields => ({
    Key: encode(version.key),
    VersionId: version.id,
    IsLatest: bucket.versions.get(version.key)?.at(-1) === version,
    ...fieldsOf(version),
    Owner: OWNER,
  });
  return respond('ListVersionsResult', {
    KeyMarker: encode(after),
    VersionIdMarker: marker,
    NextKeyMarker: encode(next?.key),
    NextVersionIdMarker: next?.id,
    Version: items.filter(({ data }) => data !== undefined).map(entryOf),
    DeleteMarker: items.filter(({ data }) => data === undefined).map(entryOf),
  });
}

export function listUploads(request: S3Request, bucket: Bucket): ApiResponse {
  const after = request.query.get('key-marker') ?? '';
  const marker = request.query.get('upload-id-marker') ?? '';
  const byKey = new Map<string, Upload[]>();
  for (const upload of bucket.uploads.values()) {
    if (upload.key === after && (marker === '' || upload.id <= marker)) continue;
    appendTo(byKey, upload.key, upload);
  }
  const keys = [...byKey.keys()].sort(compareKeys);
  const { items, next, encode, respond } = list(request, 'Uploads', after, keys, (key) => byKey.get(key) ?? []);
  return respond('ListMultipartUploadsResult', {
    KeyMarker: encode(after),
    UploadIdMarker: marker,
    NextKeyMarker: encode(next?.key) ?? '',
    NextUploadIdMarker: next?.id ?? '',
    Upload: items.map((upload) => ({
      Key: encode(upload.key),
      UploadId: upload.id,
      Initiator: OWNER,
      Owner: OWNER,
      StorageClass: storageClassOf(upload),
      Initiated: isoTime(upload.initiated),
    })),
  });
}
