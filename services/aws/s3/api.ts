/** Routes the requests of S3's REST API to its operations. */
import { plural } from '../../../sim/base/text.ts';
import {
  Unsupported,
  type Api,
  type ApiRequest,
  type ApiResponse,
  type Environment,
  type RequestHead,
} from '../http/api.ts';
import { formatXml } from '../http/xml.ts';
import * as buckets from './buckets.ts';
import { checkRequestTime } from './conditions.ts';
import { s3Error } from './errors.ts';
import { postObject } from './form-upload.ts';
import { listObjects, listUploads, listVersions } from './listing.ts';
import { abortUpload, completeUpload, copyPart, createUpload, listParts, uploadPart } from './multipart.ts';
import { getNotifications, notificationSender, putNotifications } from './notifications.ts';
import { percentDecoded, type Address, type Operation, type S3Request } from './operation.ts';
import { getAttributes, getObject, getTags } from './reads.ts';
import type { Signatures } from './signatures.ts';
import type { Store } from './store.ts';
import { copyObject, deleteObject, deleteObjects, putObject, setTags } from './writes.ts';

type Route = readonly [name: string, operation: Operation];

/** By method, level and subresource. COPY stands for a PUT that has a source. */
const ROUTES: Readonly<Record<string, Route>> = {
  'GET service': ['ListBuckets', buckets.listBuckets],
  'PUT bucket': ['CreateBucket', buckets.createBucket],
  'HEAD bucket': ['HeadBucket', buckets.headBucket],
  'DELETE bucket': ['DeleteBucket', buckets.deleteBucket],
  'GET bucket': ['ListObjects', listObjects],
  'POST bucket': ['PostObject', postObject],
  'POST bucket delete': ['DeleteObjects', deleteObjects],
  'GET bucket versions': ['ListObjectVersions', listVersions],
  'GET bucket uploads': ['ListMultipartUploads', listUploads],
  'GET bucket location': ['GetBucketLocation', buckets.getLocation],
  'GET bucket versioning': ['GetBucketVersioning', buckets.getVersioning],
  'PUT bucket versioning': ['PutBucketVersioning', buckets.putVersioning],
  'GET bucket notification': ['GetBucketNotificationConfiguration', getNotifications],
  'PUT bucket notification': ['PutBucketNotificationConfiguration', putNotifications],
  'PUT bucket acl': ['PutBucketAcl', buckets.putAcl],
  'PUT object acl': ['PutObjectAcl', buckets.putAcl],
  'GET object': ['GetObject', getObject],
  'HEAD object': ['HeadObject', getObject],
  'PUT object': ['PutObject', putObject],
  'COPY object': ['CopyObject', copyObject],
  'DELETE object': ['DeleteObject', deleteObject],
  'GET object attributes': ['GetObjectAttributes', getAttributes],
  'GET object tagging': ['GetObjectTagging', getTags],
  'PUT object tagging': ['PutObjectTagging', setTags],
  'DELETE object tagging': ['DeleteObjectTagging', setTags],
  'POST object uploads': ['CreateMultipartUpload', createUpload],
  'PUT object uploadId': ['UploadPart', uploadPart],
  'COPY object uploadId': ['UploadPartCopy', copyPart],
  'POST object uploadId': ['CompleteMultipartUpload', completeUpload],
  'DELETE object uploadId': ['AbortMultipartUpload', abortUpload],
  'GET object uploadId': ['ListParts', listParts],
};

/** The query parameters that select an operation, whether it is simulated or not. S3 ignores unknown parameters. */
const SUBRESOURCE = new RegExp(
  '^(abac|accelerate|acl|analytics|annotation|attributes|cors|delete|encryption|events|intelligent-tiering|inventory|' +
    'legal-hold|lifecycle|location|logging|metadata[A-Z]\\w+|metrics|notification|object-lock|ownershipControls|policy|' +
    'policyStatus|publicAccessBlock|renameObject|replication|requestPayment|restore|retention|select|session|tagging|' +
    'torrent|uploadId|uploads|versioning|versions|website)$',
);

const VERBS: Readonly<Record<string, string>> = { GET: 'Get', PUT: 'Put', DELETE: 'Delete' };

function routeOf({ method, query, headers }: RequestHead, { bucketName, key }: Address): Route {
  const level = bucketName === '' ? 'service' : key === '' ? 'bucket' : 'object';
  const resource = [...query.keys()].find((name) => SUBRESOURCE.test(name));
  const verb = method === 'PUT' && headers['x-amz-copy-source'] !== undefined ? 'COPY' : method;
  const route = ROUTES[`${verb} ${level}${resource === undefined ? '' : ` ${resource}`}`];
  if (route !== undefined) return route;
  const configuration = level === 'bucket' && resource !== undefined && buckets.CONFIGURATIONS[resource];
  if (configuration && VERBS[verb] !== undefined)
    return [VERBS[verb] + configuration[0], (request, bucket) => buckets.configure(request, bucket, resource)];
  const name = resource === undefined ? method : `${method} ?${resource}`;
  const fail = (): never => {
    throw name === method && method !== 'OPTIONS'
      ? s3Error('MethodNotAllowed')
      : new Unsupported(`the S3 request ${name}`);
  };
  return [name, fail];
}

/** The bucket is a subdomain of an S3 endpoint or of one of `domains`, or else the first segment of the path. */
function addressOf({ hostname, path }: RequestHead, domains: readonly string[]): Address {
  const domain = domains.find((one) => hostname.endsWith(`.${one}`));
  const subdomain = domains.includes(hostname)
    ? undefined
    : domain === undefined
      ? /^(.+)\.s3[.-]/.exec(hostname)?.[1]
      : hostname.slice(0, -domain.length - 1).replace(/(^|\.)s3(\.[a-z]+-[a-z-]+-\d)?$/, '');
  if (subdomain) return { bucketName: subdomain, key: path.slice(1) };
  const [, bucketName = '', key = ''] = /^\/([^/]*)\/?(.*)$/s.exec(path) ?? [];
  return { bucketName, key };
}

/** Returns the operation and the bucket of a request. */
export function s3OperationOf(request: RequestHead, domains: readonly string[]): readonly [string, string] {
  const address = addressOf(request, domains);
  return [routeOf(request, address)[0], address.bucketName];
}

/** A presigned URL carries headers in its query. Its checksum is that of an empty body, and S3 ignores it. */
function withQueryHeaders(request: ApiRequest): ApiRequest {
  const hoisted = [...request.query]
    .map(([name, value]) => [name.toLowerCase(), value] as const)
    .filter(([name]) => /^x-amz-(meta-|tagging|storage-class|copy-source|metadata-directive|server-side-)/.test(name));
  return hoisted.length === 0
    ? request
    : { ...request, headers: { ...Object.fromEntries(hoisted), ...request.headers } };
}

function describe(name: string, { query, headers, method, body }: ApiRequest, { bucketName, key }: Address): string {
  const isUpload = name === 'PutObject' || name === 'UploadPart';
  const details = [
    ...['prefix', 'partNumber', 'versionId'].map((one) => query.get(one) && `${one} ${query.get(one)}`),
    ...['range', 'if-match', 'if-none-match'].map((one) => headers[one] && `${one} ${headers[one]}`),
    method === 'PUT' && headers['x-amz-copy-source'] && `from ${headers['x-amz-copy-source']}`,
    isUpload && plural(Number(headers['x-amz-decoded-content-length'] ?? body.length), 'byte'),
  ].filter(Boolean);
  const readable = key.replaceAll(/(%[\da-f]{2})+/gi, (run) => Buffer.from(run.replaceAll('%', ''), 'hex').toString());
  const target = key === '' ? bucketName : `${bucketName}/${readable}`;
  return `${name} ${target}`.trimEnd() + (details.length === 0 ? '' : ` (${details.join(', ')})`);
}

const withId = (response: ApiResponse, { id }: ApiRequest): ApiResponse => ({
  ...response,
  headers: { 'x-amz-request-id': id, ...response.headers },
});

function perform(operation: Operation, request: S3Request): ReturnType<Operation> {
  if (request.bucketName === '' || operation === buckets.createBucket)
    return (operation as typeof buckets.createBucket)(request);
  const bucket = request.store.bucket(request.bucketName);
  buckets.checkLifecycle(bucket, request.startedAt);
  return operation(request, bucket);
}

/** `domains` are the server's own host names, longest first. */
export function s3Api(env: Environment, store: Store, domains: readonly string[], signatures: Signatures): Api {
  const sendNotifications = notificationSender(env.host, store);
  sendNotifications();
  return {
    decode(given) {
      const request = withQueryHeaders(given);
      const address = addressOf(request, domains);
      const [name, operation] = routeOf(request, address);
      return {
        text: () => describe(name, request, address),
        isBatch: operation === deleteObjects,
        async run(failsEntry) {
          const bucketName = percentDecoded(address.bucketName);
          const key = percentDecoded(address.key);
          checkRequestTime(given);
          signatures.checkRequest(given);
          const response = await perform(operation, {
            ...request,
            bucketName,
            key,
            env,
            store,
            signatures,
            failsEntry,
          });
          sendNotifications();
          return withId(response, request);
        },
      };
    },
    encodeError({ status, code, message, headers }, request) {
      const body = formatXml('Error', { Code: code, Message: message, Resource: request.path, RequestId: request.id });
      return withId({ status, headers: { 'content-type': 'application/xml', ...headers }, body }, request);
    },
    faults: {
      throttled: () => s3Error('SlowDown'),
      unavailable: () => s3Error('ServiceUnavailable'),
      internal: () => s3Error('InternalError'),
    },
  };
}
