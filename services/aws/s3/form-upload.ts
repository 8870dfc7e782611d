/** Uploads from HTML forms, as `createPresignedPost` prepares them. */
import type { ApiResponse, HeaderValues } from '../http/api.ts';
import { s3Error } from './errors.ts';
import { percentEncoded, xmlResponse, type S3Request } from './operation.ts';
import { verifiedChecksum } from './payload.ts';
import { propertiesOf } from './properties.ts';
import { etagOf, type Bucket } from './store.ts';
import { create, createdResponse, tagsIn } from './writes.ts';

/** The limit for all that precedes the file. */
const MAX_FIELD_BYTES = 20_480;

interface Form {
  /** The fields before the file, by their names in lower case. */
  readonly fields: HeaderValues;
  readonly file: Buffer;
  readonly filename: string;
}

/** Parses `multipart/form-data` up to the field `file`. Returns undefined if it is malformed or has no such field. */
export function parseForm(body: Buffer, contentType: string): Form | undefined {
  const boundary = /boundary="?([^";]{1,70})/.exec(contentType)?.[1];
  if (boundary === undefined) return undefined;
  const fields: [string, string][] = [];
  for (let at = body.indexOf(`--${boundary}`); at >= 0;) {
    const start = body.indexOf('\r\n\r\n', at) + 4;
    const end = body.indexOf(`\r\n--${boundary}`, start);
    if (start < 4 || start > MAX_FIELD_BYTES || end < 0) return undefined;
    const head = body.toString('utf8', at, start);
    const name = /; ?name="?([^";\r]*)/.exec(head)?.[1]?.toLowerCase() ?? '';
    if (name === 'file') {
      const filename = /; ?filename="([^"]*)/.exec(head)?.[1] ?? '';
      return { fields: Object.fromEntries(fields), file: body.subarray(start, end), filename };
    }
    fields.push([name, body.toString('utf8', start, end)]);
    at = end + 2;
  }
  return undefined;
}

function policyOf(encoded: string): { readonly expiration: string; readonly conditions: readonly unknown[] } {
  try {
    const { expiration, conditions } = JSON.parse(Buffer.from(encoded, 'base64').toString()) as Record<string, unknown>;
    if (typeof expiration === 'string' && Array.isArray(conditions)) return { expiration, conditions };
  } catch {
    // Reported below.
  }
  throw s3Error('InvalidPolicyDocument');
}

function checkPolicy({ fields, file }: Form, { bucketName, startedAt }: S3Request): void {
  if (fields['policy'] === undefined) return;
  const denied = (why: string): Error => s3Error('AccessDenied', `Invalid according to Policy: ${why}`);
  const { expiration, conditions } = policyOf(fields['policy']);
  if (Date.parse(expiration) * 1_000 < startedAt) throw denied('Policy expired.');
  const unchecked = new Set(Object.keys(fields));
  const rules = conditions.flatMap((one): unknown[][] =>
    Array.isArray(one) ? [one] : Object.entries(one ?? {}).map(([name, value]) => ['eq', `$${name}`, value]),
  );
  for (const rule of rules) {
    const [operator, first = '', second = ''] = rule.map(String);
    if (operator === 'content-length-range') {
      if (file.length < Number(first)) throw s3Error('EntityTooSmall');
      if (file.length > Number(second)) throw s3Error('EntityTooLarge');
      continue;
    }
    const name = first.slice(1).toLowerCase();
    const value = name === 'bucket' ? bucketName : String(fields[name] ?? '');
    unchecked.delete(name);
    if (operator === 'starts-with' ? !value.startsWith(second) : value !== second)
      throw denied(`Policy Condition failed: ${JSON.stringify(rule)}`);
  }
  const extra = [...unchecked].find((name) => !/^(policy|(x-amz-)?signature|awsaccesskeyid|x-ignore-.*)$/.test(name));
  if (extra !== undefined) throw denied(`Extra input fields: ${extra}`);
}

export function postObject(request: S3Request, bucket: Bucket): ApiResponse {
  const form = parseForm(request.body, request.headers['content-type'] ?? '');
  if (form === undefined) throw s3Error('MalformedPOSTRequest');
  const { fields, file: body, filename } = form;
  const key = fields['key']?.replaceAll('${filename}', () => filename);
  if (!key) throw s3Error('InvalidArgument', "Bucket POST must contain a field named 'key'.");
  request.signatures.checkForm(fields);
  checkPolicy({ ...form, fields: { ...fields, key } }, request);
  const data = { ...propertiesOf(fields), body, etag: etagOf(body), checksum: verifiedChecksum(fields, body) };
  if (fields['tagging'] !== undefined) data.tags = tagsIn(Buffer.from(fields['tagging']));
  const created = createdResponse(bucket, create({ ...request, key }, bucket, 'Post', data));
  const location = `${request.origin}${request.path.replace(/\/$/, '')}/${percentEncoded(key)}`;
  const headers = { ...created.headers, location };
  const redirect = fields['success_action_redirect'];
  if (redirect) {
    const query = new URLSearchParams({ bucket: bucket.name, key, etag: data.etag });
    return {
      status: 303,
      headers: { ...headers, location: `${redirect}${redirect.includes('?') ? '&' : '?'}${query}` },
    };
  }
  const status = fields['success_action_status'];
  if (status !== '201') return { ...created, headers, status: status === '200' ? 200 : 204 };
  const result = { Location: location, Bucket: bucket.name, Key: key, ETag: data.etag };
  return { ...xmlResponse('PostResponse', result, headers), status: 201 };
}
