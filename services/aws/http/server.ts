/** The HTTP server of S3 and SQS. It collects each request, passes it to its API, and applies faults. */
import type * as Http from 'node:http';
import type * as Https from 'node:https';
import type * as Net from 'node:net';
import type * as Tls from 'node:tls';
import { testAuthority, type IssuedCertificate } from '../../../programs/os/tls/authority.ts';
import { AwsError, DEFAULT_REGION, Unsupported, uuidOf } from './api.ts';
import type { Api, ApiCall, ApiRequest, ApiResponse, Environment, HeaderValues } from './api.ts';
import { asHost } from '../../../programs/os/base/as-host.ts';

const MAX_BODY_BYTES = 256 << 20;
/** S3 closes a connection that has been idle for about this many milliseconds. */
const KEEP_ALIVE = 20_000;
/** The health checks of MinIO, LocalStack and ElasticMQ. */
const HEALTH = /^\/(minio\/health\/(live|ready|cluster)|_localstack\/health|health)$/;

export interface Apis {
  readonly s3?: Api | undefined;
  readonly sqs?: Api | undefined;
}

function requestListener(env: Environment, apis: Apis): Http.RequestListener {
  let count = 0;
  const services = Object.fromEntries(Object.entries(apis).flatMap(([name, api]) => (api ? [[name, 'running']] : [])));
  return (incoming, outgoing) => {
    const startedAt = env.now();
    const chunks: Buffer[] = [];
    let size = 0;
    incoming.on('data', (chunk: Buffer) => {
      if ((size += chunk.length) <= MAX_BODY_BYTES) return void chunks.push(chunk);
      env.host.gap('a request of more than 256 MiB is not simulated: use smaller objects in the scenario');
      incoming.destroy();
    });
    incoming.on('end', () => {
      const request = requestOf(
        incoming,
        Buffer.concat(chunks.splice(0)),
        startedAt,
        uuidOf(`${startedAt}/${count++}`),
      );
      const send = (response: ApiResponse): void => write(outgoing, response, env.now());
      if (request.service === undefined && request.method === 'GET' && HEALTH.test(request.path))
        send({ status: 200, headers: { 'content-type': 'application/json' }, body: JSON.stringify({ services }) });
      else void respond(env, apis, request, env.host.sessionOf(incoming.socket)).then(send);
    });
  };
}

function requestOf(incoming: Http.IncomingMessage, body: Buffer, startedAt: number, id: string): ApiRequest {
  const { method = '', url = '', socket } = incoming;
  const headers = incoming.headers as HeaderValues;
  const { host = '', authorization } = headers;
  const [path = ''] = url.split('?', 1);
  const query = new Map(new URLSearchParams(url.slice(path.length)));
  const credential = authorization ?? query.get('X-Amz-Credential') ?? '';
  const [, region = DEFAULT_REGION, service] = /\/\d{8}\/([\w-]+)\/([\w-]+)\/aws4_request/.exec(credential) ?? [];
  return {
    method,
    path,
    query,
    headers,
    body,
    region,
    service,
    id,
    startedAt,
    origin: `${'encrypted' in socket ? 'https' : 'http'}://${host}`,
    hostname: host.replace(/\.?(:\d*)?$/, '').toLowerCase(),
    isClosed: () => !socket.writable,
  };
}

/** Returns the service that a request is meant for, by its signature or else by its form. */
function serviceOf({ service, headers, query, path, body }: ApiRequest, { s3 }: Apis): string {
  if (service !== undefined) return service;
  const isForm = headers['content-type']?.startsWith('application/x-www-form-urlencoded') === true;
  const isQueuePath = /^\/((\d{12}|queue)\/[^/]+)?$/.test(path);
  const hasAction = isQueuePath && (query.has('Action') || (isForm && body.includes('Action=')));
  return s3 === undefined || hasAction || headers['x-amz-target'] !== undefined ? 'sqs' : 's3';
}

async function respond(env: Environment, apis: Apis, request: ApiRequest, session: string): Promise<ApiResponse> {
  const service = serviceOf(request, apis);
  const api = service === 's3' || service === 'sqs' ? apis[service] : undefined;
  if (api === undefined) {
    const advice =
      service === 's3' || service === 'sqs' ? 'use aws() for both S3 and SQS' : 'use a stub for that client';
    const message = `${env.host.name} does not simulate the AWS service ${service}: ${advice}`;
    env.host.gap(message);
    return { status: 501, body: message };
  }
  const call = api.decode(request);
  const report = env.host.request(session, call.text);
  const fault = env.fault();
  try {
    const response = await runUnder(fault, call, api, env, (reason) => report.waits(reason));
    report.ends(response.summary ?? (() => String(response.status)), false, response.rare);
    return response;
  } catch (caught) {
    if (!(caught instanceof AwsError)) throw caught;
    if (caught instanceof Unsupported) env.host.gap(caught.message);
    const { status, code } = caught;
    report.ends(() => `${status} ${code}${caught.cause ?? ''}`, status >= 500 || fault === 'rejected');
    return api.encodeError(caught, request);
  }
}

async function runUnder(
  fault: ReturnType<Environment['fault']>,
  call: ApiCall,
  { faults }: Api,
  env: Environment,
  waits: (reason: string) => void,
): Promise<ApiResponse> {
  const { host } = env;
  if (fault === 'rejected') {
    if (call.isBatch && host.random() < 0.5) return call.run(() => host.random() < 0.5, waits);
    throw host.random() < 0.75 ? faults.throttled() : faults.unavailable();
  }
  let hasWaited = false;
  const response = await call.run(
    () => false,
    (reason) => {
      hasWaited = true;
      waits(reason);
    },
  );
  // A fault can start or end during a long poll, so the time of the response decides.
  if ((hasWaited ? env.fault() : fault) !== 'failed') return response;
  const result = response.summary?.() ?? response.status;
  throw Object.assign(faults.internal(), { cause: `, although it took effect (${result})` });
}

function write(outgoing: Http.ServerResponse, { status, headers = {}, body = '' }: ApiResponse, now: number): void {
  outgoing.setHeader('date', new Date(now / 1_000).toUTCString());
  if (status !== 204 && status !== 304) outgoing.setHeader('content-length', Buffer.byteLength(body));
  for (const [name, value] of Object.entries(headers)) {
    if (value === undefined || !/^[\w!#$%&'*+.^`|~-]+$/.test(name)) continue;
    // As in S3, a value that HTTP cannot carry is encoded as in RFC 2047.
    const isPlain = /^[\t -~\x80-\xff]*$/.test(value);
    outgoing.setHeader(name, isPlain ? value : `=?UTF-8?B?${Buffer.from(value).toString('base64')}?=`);
  }
  outgoing.statusCode = status;
  outgoing.end(typeof body === 'string' ? Buffer.from(body) : body);
}

/** One certificate serves all buckets of a domain. A wildcard is valid only in a name with three labels or more. */
const certificateFor = (name: string): IssuedCertificate =>
  asHost(() => testAuthority().issue(/^[ -~]+$/.test(name) ? name.replace(/^[^.]+(?=\..+\.)/, '*') : 'invalid'));

/** Serves HTTPS on port 443 and HTTP on the other ports. Each protocol is loaded when its first client connects. */
export function listen(env: Environment, apis: Apis, ports: readonly number[]): void {
  const { host } = env;
  const listener = requestListener(env, apis);
  const options = { keepAliveTimeout: KEEP_ALIVE };
  let plain: Http.Server | undefined;
  let secure: Https.Server | undefined;
  const createSecure = (): Https.Server => {
    const { createSecureContext } = host.require<typeof Tls>('tls');
    const SNICallback: Tls.TlsOptions['SNICallback'] = (name, done) =>
      done(null, createSecureContext(certificateFor(name)));
    const { cert, key } = certificateFor(host.name);
    return host.require<typeof Https>('https').createServer({ ...options, cert, key, SNICallback }, listener);
  };
  const serverAt = (port: number): Net.Server =>
    port === 443
      ? (secure ??= createSecure())
      : (plain ??= host.require<typeof Http>('http').createServer(options, listener));
  for (const port of ports) {
    host
      .require<typeof Net>('net')
      .createServer({ allowHalfOpen: port !== 443, noDelay: true }, (socket) =>
        serverAt(port).emit('connection', socket),
      )
      .listen(port);
  }
}
