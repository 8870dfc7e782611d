/** The operations on buckets and their configuration. */
import { AwsError, DEFAULT_REGION, SECOND, Unsupported, type ApiResponse } from '../http/api.ts';
import { textAt } from '../http/xml.ts';
import { s3Error } from './errors.ts';
import { integerIn, isoTime, OWNER, xmlResponse, type S3Request } from './operation.ts';
import { contentOf, documentOf } from './payload.ts';
import { addressed } from './reads.ts';
import { Bucket, compareKeys, isBucketName } from './store.ts';
import { tagsIn } from './writes.ts';

const DAY = 86_400 * SECOND;

/** The configurations that are stored and have no effect: each with its name in operations, and its error if unset. */
export const CONFIGURATIONS: Readonly<Record<string, readonly [name: string, missing: string]>> = {
  cors: ['BucketCors', 'NoSuchCORSConfiguration'],
  encryption: ['BucketEncryption', 'ServerSideEncryptionConfigurationNotFoundError'],
  lifecycle: ['BucketLifecycleConfiguration', 'NoSuchLifecycleConfiguration'],
  ownershipControls: ['BucketOwnershipControls', 'OwnershipControlsNotFoundError'],
  policy: ['BucketPolicy', 'NoSuchBucketPolicy'],
  publicAccessBlock: ['PublicAccessBlock', 'NoSuchPublicAccessBlockConfiguration'],
  tagging: ['BucketTagging', 'NoSuchTagSet'],
  website: ['BucketWebsite', 'NoSuchWebsiteConfiguration'],
};

export function configure(request: S3Request, { configurations }: Bucket, name: string): ApiResponse {
  const isPolicy = name === 'policy';
  if (request.method === 'GET') {
    const body = configurations.get(name);
    if (body !== undefined)
      return { status: 200, headers: { 'content-type': `application/${isPolicy ? 'json' : 'xml'}` }, body };
    throw new AwsError(404, CONFIGURATIONS[name]?.[1] as string, `The bucket has no ${name} configuration`);
  }
  if (request.method === 'DELETE') {
    configurations.delete(name);
    return { status: 204 };
  }
  const { body } = contentOf(request);
  if (name === 'tagging') tagsIn(body, 50);
  else if (!isPolicy) documentOf(body);
  configurations.set(name, body);
  return { status: isPolicy || name === 'tagging' ? 204 : 200 };
}

/** Lifecycle rules count in days, so they cannot matter in a shorter run. */
export function checkLifecycle({ configurations, created }: Bucket, now: number): void {
  if (configurations.has('lifecycle') && now - created > DAY)
    throw new Unsupported('the effect of S3 lifecycle rules', 'keep the run shorter than a day');
}

export function listBuckets(request: S3Request): ApiResponse {
  const prefix = request.query.get('prefix');
  const after = request.query.get('continuation-token') ?? '';
  const all = [...request.store.buckets.values()]
    .filter(({ name }) => name.startsWith(prefix ?? '') && name > after)
    .sort((a, b) => compareKeys(a.name, b.name));
  const page = all.slice(0, integerIn(request, 'max-buckets', all.length));
  return xmlResponse('ListAllMyBucketsResult', {
    Owner: OWNER,
    Buckets: { Bucket: page.map(({ name, created }) => ({ Name: name, CreationDate: isoTime(created) })) },
    Prefix: prefix,
    ContinuationToken: page.length < all.length ? page.at(-1)?.name : undefined,
  });
}

export function createBucket({ store, bucketName, region, origin, headers, env }: S3Request): ApiResponse {
  if (!isBucketName(bucketName)) throw s3Error('InvalidBucketName');
  if (headers['x-amz-bucket-object-lock-enabled'] === 'true') throw new Unsupported('S3 Object Lock');
  if (!store.buckets.has(bucketName)) store.buckets.set(bucketName, new Bucket(bucketName, env.now()));
  // AWS accepts a repeated request only in its oldest region, and MinIO never does.
  else if (region !== DEFAULT_REGION || origin.endsWith(':9000')) throw s3Error('BucketAlreadyOwnedByYou');
  return { status: 200, headers: { location: `/${bucketName}` } };
}

export function deleteBucket({ store }: S3Request, { name, keys }: Bucket): ApiResponse {
  if (keys.length > 0) throw s3Error('BucketNotEmpty');
  store.buckets.delete(name);
  return { status: 204 };
}

export const headBucket = ({ region }: S3Request): ApiResponse => ({
  status: 200,
  headers: { 'x-amz-bucket-region': region },
});

export const getLocation = ({ region }: S3Request): ApiResponse =>
  xmlResponse('LocationConstraint', region === DEFAULT_REGION ? '' : region);

export const getVersioning = (_request: S3Request, { versioning }: Bucket): ApiResponse =>
  xmlResponse('VersioningConfiguration', { Status: versioning });

export function putVersioning(request: S3Request, bucket: Bucket): ApiResponse {
  const status = textAt(documentOf(contentOf(request).body), 'Status');
  if (status !== 'Enabled' && status !== 'Suspended') throw s3Error('MalformedXML');
  bucket.versioning = status;
  return { status: 200 };
}

/** Every request is allowed, so an ACL is accepted and has no effect. */
export function putAcl(request: S3Request, bucket: Bucket): ApiResponse {
  if (request.key !== '') addressed(request, bucket);
  return { status: 200 };
}
