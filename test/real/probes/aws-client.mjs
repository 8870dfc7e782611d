// A small client for S3 and SQS without retries. The first argument is the endpoint.
import { createHash, createHmac } from 'node:crypto';
import { request } from 'node:http';

const endpoint = new URL(process.argv[2]);
const ALGORITHM = 'AWS4-HMAC-SHA256';
const stamp = (age = 0) => new Date(Date.now() - age * 1_000).toISOString().replaceAll(/[-:]|\.\d+/g, '');
const scopeOf = (date, service = 's3') => `${date.slice(0, 8)}/us-east-1/${service}/aws4_request`;
const hmac = (key, text) => createHmac('sha256', key).update(text).digest();
const sign = (scope, text) => [...scope.split('/'), text].reduce(hmac, 'AWS4probe-secret').toString('hex');
const namesOf = (headers) => Object.keys(headers).sort();

function signatureOf(method, url, headers, date, service) {
  url.searchParams.sort();
  const names = namesOf(headers);
  const lines = [method, url.pathname, url.searchParams, ...names.map((name) => `${name}:${headers[name]}`)];
  const hash = createHash('sha256').update([...lines, '', names.join(';'), 'UNSIGNED-PAYLOAD'].join('\n'));
  return sign(scopeOf(date, service), [ALGORITHM, date, scopeOf(date, service), hash.digest('hex')].join('\n'));
}

export const send = (method, url, headers, body = '', signal = undefined) =>
  new Promise((resolve, reject) => {
    const options = {
      method,
      signal,
      agent: false,
      headers: { ...headers, 'content-length': Buffer.byteLength(body) },
    };
    request(new URL(url, endpoint), options, async (response) => {
      const text = Buffer.concat(await response.toArray()).toString();
      const all = (tag) => [...text.matchAll(new RegExp(`<${tag}>(.*?)</${tag}>`, 'g'))].map((match) => match[1]);
      resolve({ text, all, headers: response.headers, outcome: [response.statusCode, ...all('Code')].join(' ') });
    })
      .on('error', reject)
      .end(body);
  });

export function call(method, path, given, body, { service, age, signal } = {}) {
  const [url, date] = [new URL(path, endpoint), stamp(age)];
  const headers = { ...given, host: url.host, 'x-amz-date': date, 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' };
  const signature = signatureOf(method, url, headers, date, service);
  const authorization = `${ALGORITHM} Credential=probe/${scopeOf(date, service)}, SignedHeaders=${namesOf(headers).join(';')}, Signature=${signature}`;
  return send(method, url, { ...headers, authorization }, body, signal);
}

export function presign(method, path, given, age) {
  const [url, date, headers] = [new URL(path, endpoint), stamp(age), { ...given, host: endpoint.host }];
  const parameters = {
    Algorithm: ALGORITHM,
    Credential: `probe/${scopeOf(date)}`,
    Date: date,
    Expires: 300,
    SignedHeaders: namesOf(headers).join(';'),
  };
  for (const [name, value] of Object.entries(parameters)) url.searchParams.set(`X-Amz-${name}`, value);
  url.searchParams.set('X-Amz-Signature', signatureOf(method, url, headers, date));
  return url.href;
}

/** Uploads a form whose policy names `key`, with the signature of the policy for `signedKey`. */
export function postForm(bucket, key, signedKey) {
  const [date, expiration] = [stamp(), new Date(Date.now() + 300_000)];
  const common = { 'x-amz-algorithm': ALGORITHM, 'x-amz-credential': `probe/${scopeOf(date)}`, 'x-amz-date': date };
  const conditionsFor = (one) =>
    Object.entries({ ...common, bucket, key: one }).map(([name, value]) => ({ [name]: value }));
  const policyFor = (one) => btoa(JSON.stringify({ expiration, conditions: conditionsFor(one) }));
  const fields = {
    ...common,
    key,
    policy: policyFor(key),
    'x-amz-signature': sign(scopeOf(date), policyFor(signedKey)),
    file: 'text',
  };
  const parts = Object.entries(fields).map(
    ([name, value]) => `--cut\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n${value}\r\n`,
  );
  return send(
    'POST',
    `/${bucket}`,
    { 'content-type': 'multipart/form-data; boundary=cut' },
    `${parts.join('')}--cut--\r\n`,
  );
}

/** Uploads parts, and returns a function that completes the upload. */
export async function upload(path, bodies) {
  const url = `${path}?uploadId=${(await call('POST', `${path}?uploads`)).all('UploadId')}`;
  let parts = '';
  for (const [i, body] of bodies.entries()) {
    const { etag } = (await call('PUT', `${url}&partNumber=${i + 1}`, {}, body)).headers;
    parts += `<Part><PartNumber>${i + 1}</PartNumber><ETag>${etag}</ETag></Part>`;
  }
  return {
    url,
    complete: (headers) => call('POST', url, headers, `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`),
  };
}

export async function sqs(action, input, signal) {
  const headers = { 'content-type': 'application/x-amz-json-1.0', 'x-amz-target': `AmazonSQS.${action}` };
  const { text, outcome } = await call('POST', '/', headers, JSON.stringify(input), { service: 'sqs', signal });
  const result = text.startsWith('{') ? JSON.parse(text) : {};
  return { Messages: [], ...result, outcome: (result['__type'] ?? outcome).split(/[#. ]/).at(-1) };
}

/** Creates a queue, and returns a function that runs an action on it. */
export async function queue(QueueName, Attributes) {
  const { QueueUrl } = await sqs('CreateQueue', { QueueName, Attributes });
  return (action, input, signal) => sqs(action, { QueueUrl, ...input }, signal);
}

export const entries = (count, more) => ({
  Entries: Array.from({ length: count }, (_, n) => ({ Id: `${n}`, MessageBody: `${n}`, ...more })),
});

export const show = (label, value) => console.log(`${label}: ${value?.outcome ?? value}`);
