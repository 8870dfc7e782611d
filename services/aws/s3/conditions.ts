/** Conditional reads and writes, and the expiry of requests. */
import { SECOND, type ApiRequest } from '../http/api.ts';
import { s3Error } from './errors.ts';
import { dateOf, type S3Request } from './operation.ts';
import type { Bucket, StoredVersion } from './store.ts';

/** A conditional write takes from one to three times this long, so that concurrent writes can overlap. */
const COMMIT_TIME = 5_000;
const MAX_SKEW = 900 * SECOND;
const MAX_EXPIRES = 604_800;

export const unquoted = (etag: string): string => etag.trim().replaceAll(/^(W\/)?"|"$/g, '');

const matches = (list: string, { data }: StoredVersion): boolean =>
  list.split(',').some((etag) => ['*', unquoted(data.etag)].includes(unquoted(etag)));

/**
 * Evaluates the preconditions of a read, or with a `prefix` those of the source of a copy. Returns false if the client
 * already has this version.
 */
export function isModified({ headers, env }: S3Request, version: StoredVersion, prefix = ''): boolean {
  const match = headers[`${prefix}if-match`];
  const noneMatch = headers[`${prefix}if-none-match`];
  const time = (name: string): number => Date.parse(headers[prefix + name] ?? '');
  const modified = dateOf(version.modified).getTime();
  if (match === undefined ? modified > time('if-unmodified-since') : !matches(match, version))
    throw s3Error('PreconditionFailed');
  if (noneMatch !== undefined) return !matches(noneMatch, version);
  const since = time('if-modified-since');
  return !(modified <= since && since * 1_000 <= env.now());
}

export function checkIfMatch(etag: string | undefined, current: StoredVersion | undefined): void {
  if (etag === undefined) return;
  if (current === undefined) throw s3Error('NoSuchKey');
  if (!matches(etag, current)) throw s3Error('PreconditionFailed');
}

/**
 * Runs `commit` if the preconditions of a write hold. If another write to the key completes while this one is under way,
 * it fails with 409, or with the error of a precondition that no longer holds.
 */
export async function conditionally<T>(request: S3Request, bucket: Bucket, commit: () => T): Promise<T> {
  const { headers, key, env, store } = request;
  const match = headers['if-match'];
  const noneMatch = headers['if-none-match'];
  if (match === undefined && noneMatch === undefined) return commit();
  if (noneMatch !== undefined && noneMatch !== '*') throw s3Error('NotImplemented');
  const check = (): void => {
    checkIfMatch(match, bucket.current(key));
    if (noneMatch !== undefined && bucket.current(key) !== undefined) throw s3Error('PreconditionFailed');
  };
  check();
  const before = bucket.current(key);
  await new Promise<void>((resolve) => env.host.after(COMMIT_TIME * (1 + 2 * env.host.random()), resolve));
  if (store.bucket(bucket.name) !== bucket) throw s3Error('NoSuchBucket');
  if (bucket.current(key) === before && (bucket.changedAt.get(key) ?? 0) <= request.startedAt) return commit();
  if (env.host.random() < 0.5) check();
  throw s3Error('ConditionalRequestConflict');
}

const signedAt = (text = ''): number =>
  Date.parse(text.replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/, '$1-$2-$3T$4:$5:$6Z')) * 1_000;

export function checkRequestTime({ query, headers, startedAt }: ApiRequest): void {
  const expires = query.get('X-Amz-Expires');
  let end = query.has('Signature') ? Number(query.get('Expires')) * SECOND : Infinity;
  if (expires !== undefined) {
    const start = signedAt(query.get('X-Amz-Date'));
    if (!/^\d+$/.test(expires) || Number(expires) > MAX_EXPIRES || Number.isNaN(start))
      throw s3Error('AuthorizationQueryParametersError');
    if (start > startedAt + MAX_SKEW) throw s3Error('AccessDenied', 'Request is not valid yet');
    end = start + Number(expires) * SECOND;
  }
  if (startedAt > end) throw s3Error('AccessDenied', 'Request has expired');
  if (Math.abs(signedAt(headers['x-amz-date']) - startedAt) > MAX_SKEW) throw s3Error('RequestTimeTooSkewed');
}
