/** The HTTP load generator. It uses Node's own client on its machine. */
import type * as Http from 'node:http';
import { checkOptions, ConfigError, type Invocation, type OptionFields } from '../sim/index.ts';
import type { World } from '../sim/internal.ts';
import { checkHar, readRecording, recordedSettings, useRecording, type Recording } from './clients/har/recording.ts';
import { byMethod, byStatus, type HttpAnswer, type HttpCall } from './clients/history/http-calls.ts';
import { neverArrived, type Ending } from './os/base/recorder.ts';
import type { Thread } from './node/runtime/thread.ts';
import { ExperimentEngine } from './differential/engine.ts';
import { ExploringEngine } from './clients/exploration/exploring-engine.ts';
import { guarded } from './clients/load/generator.ts';
import { SessionEngine } from './clients/sessions/engine.ts';
import type { HttpSessionOptions } from './clients/sessions/options.ts';
import { SESSION_OPTIONS, sessionSettings, type ClientSettings } from './clients/sessions/settings.ts';
import { HttpAgents, valueOf } from './clients/load/http-client.ts';
import {
  checkFunctions,
  checkTls,
  generatorFrom,
  headersOf,
  LOAD_OPTIONS,
  mixOf,
  scheduleOf,
  targetsOf,
} from './clients/load/options.ts';
import type { Call, LoadGenerator, LoadOptions, LoadRequests, LoadTlsOptions } from './clients/load/options.ts';
import { logPlainExchange } from './clients/sessions/plain-exchanges.ts';
import { RouteNames } from './clients/load/route-names.ts';
import { maskingErrors } from '../sim/secrets/credentials.ts';
import { credentialMasker } from '../sim/secrets/registry.ts';

/** A request of `httpLoad`. */
export interface HttpLoadRequest {
  /**
   * The HTTP method.
   * @defaultValue `'POST'` for a request with a body, and otherwise `'GET'`.
   */
  readonly method?: string;
  /**
   * The path and query, resolved against `url` as a link is.
   * @defaultValue Those of `url`.
   */
  readonly path?: string;
  /** The request headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /** The request body. A string or bytes are sent as they are, and any other value as JSON. */
  readonly body?: unknown;
}

export interface HttpLoadOptions extends LoadOptions, HttpLoadRequest, HttpSessionOptions {
  /**
   * The URL to request, such as `http://api:3000/items`. Requests rotate through a list of URLs. If the host has several
   * instances, each request goes to a random one, or to the next if that one accepts no connection.
   */
  readonly url: string | URL | readonly (string | URL)[];
  /**
   * The requests to send. Each takes the fields that it lacks, and further headers, from these options.
   * @defaultValue The one request that these options describe.
   */
  readonly requests?: LoadRequests<HttpLoadRequest>;
  /**
   * The statuses that count as success. Any other status below 500 is a failure, and 5xx has an unknown outcome.
   * @defaultValue All statuses below 400.
   */
  readonly okStatuses?: readonly number[];
  /**
   * Whether to reuse connections. Otherwise each request opens its own.
   * @defaultValue `true`
   */
  readonly keepAlive?: boolean;
  /** The settings for `https:` URLs. */
  readonly tls?: LoadTlsOptions;
  /**
   * Maps a request to its operation in the history. Its `endpoint` replaces the inferred route, such as `GET /items/:id`.
   * @defaultValue By method and path, as in `httpCalls`.
   */
  readonly operation?: (call: HttpCall) => Invocation;
  /**
   * Maps a response to the outcome and output of its operation. It replaces `okStatuses`.
   * @defaultValue By status. The output is the body.
   */
  readonly ending?: (answer: HttpAnswer, call: HttpCall) => readonly [ending: Ending, output?: unknown];
}

const REQUEST: OptionFields<HttpLoadRequest> = { method: true, path: true, headers: true, body: true };

const OPTIONS: OptionFields<HttpLoadOptions> = {
  url: "a URL such as 'http://api:3000/items'",
  ...LOAD_OPTIONS,
  ...REQUEST,
  ...SESSION_OPTIONS,
  requests: true,
  okStatuses: true,
  keepAlive: true,
  tls: true,
  operation: true,
  ending: true,
};

interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer | undefined;
}

/**
 * Creates a machine that sends HTTP requests and records them, so that the run summary, the SLO checks and the dashboard
 * apply. Search injects no faults into it. With `openapi`, `har`, `login` or `steps`, its users run sessions.
 * @example machines(world, { api: { main: 'server.js' }, users: httpLoad({ url: 'http://api:3000/', rate: '100/s' }) })
 * @throws ConfigError if an option is invalid.
 */
export function httpLoad(options: HttpLoadOptions): LoadGenerator {
  return maskingErrors(options, () => loadFrom(options));
}

function loadFrom(options: HttpLoadOptions): LoadGenerator {
  checkOptions(options, OPTIONS, 'httpLoad');
  const { keepAlive = true, operation = byMethod, ending = endingBy(options.okStatuses) } = options;
  checkFunctions({ operation, ending }, 'httpLoad');
  if (typeof keepAlive !== 'boolean') throw new ConfigError('httpLoad.keepAlive', keepAlive, 'true or false');
  const tls = checkTls(options.tls ?? {}, 'httpLoad.tls');
  const targets = targetsOf(options.url, 'httpLoad.url', "a URL such as 'http://api:3000/items'", (text) =>
    /^https?:\/\//i.test(text) && URL.canParse(text) ? new URL(text) : undefined,
  );
  const agent = { keepAlive, ...tls };
  const headers = headersOf(options.headers, 'httpLoad.headers');
  const sessions = sessionLoad(options, {
    targets,
    headers,
    agent,
    hasThink: options.think !== undefined,
    folder: '.',
  });
  if (sessions !== undefined) return sessions;
  const shared = requestFrom({}, options, 'httpLoad');
  const select = mixOf<HttpLoadRequest, Request>(options.requests ?? [{}], 'httpLoad.requests', (request, where) =>
    options.requests === undefined ? shared : requestFrom(options, checkOptions(request, REQUEST, where), where),
  );
  return generatorFrom(options, 'httpLoad', () => (thread) => {
    const agents = new HttpAgents(thread, agent);
    const routes = new RouteNames();
    const world = thread.machine.run as World;
    const mask = credentialMasker(world, thread.machine.name);
    mask(targets);
    return (n, random) => {
      const request = select(n, random);
      mask(request);
      const url = new URL(request.path, targets[n % targets.length]);
      const opener = agents.opener(url, random);
      const call = { method: request.method, url, body: request.body === undefined ? null : valueOf(request.body) };
      const open = (): Http.ClientRequest => opener(call.method, request.headers);
      const invocation = { endpoint: routes.of(call.method, url), ...operation(call) };
      const sent = { route: invocation.endpoint, method: call.method, path: url.pathname, headers: {} };
      const start = world.now;
      const respond: Respond = ({ statusCode = 0, headers: received }, bytes, id) => {
        const result = ending({ status: statusCode, body: valueOf(bytes) }, call);
        const isError = statusCode >= 500;
        const response = { status: statusCode, headers: received, body: isError ? bytes.toString() : '' };
        const origin = { operation: id, session: 0, phase: 'load', request: sent, url } as const;
        // The scenario may count a 5xx status as a success.
        if (!isError || result[0] !== 'ok') logPlainExchange(world, { ...origin, start, end: world.now, ...response });
        return result;
      };
      return { invocation, send: sender(thread, open, request.body, respond) };
    };
  });
}

/** Returns undefined if the options ask for no sessions. With `har`, they are complete once its file has been read. */
function sessionLoad(options: HttpLoadOptions, client: ClientSettings): LoadGenerator | undefined {
  const stated = options.har === undefined ? sessionSettings(options, client) : undefined;
  if (options.har !== undefined) checkHar(options);
  else if (stated === undefined) return undefined;
  const schedule = scheduleOf({ ...options, users: options.users ?? 3, timeout: options.timeout ?? '5s' }, 'httpLoad');
  const prepare: LoadGenerator['prepare'] = (folder) => {
    const recording = stated ? undefined : readRecording(options, client.targets[0] as URL, folder);
    const settings = { ...(stated ?? recordedSettings(options, client, recording as Recording)), folder };
    return {
      driver(world, name) {
        if (recording !== undefined) useRecording(world, recording);
        credentialMasker(world, name)([client.targets, options.headers, options.login, options.steps, options.values]);
        const Usual = settings.explore ? ExploringEngine : SessionEngine;
        const Engine = world.experiment === undefined ? Usual : ExperimentEngine;
        return new Engine(settings, schedule, world, name, folder);
      },
    };
  };
  return { ...schedule, prepare };
}

const bytesOf = (body: string | ArrayBufferView): Buffer =>
  typeof body === 'string'
    ? Buffer.from(body)
    : Buffer.from(new Uint8Array(body.buffer, body.byteOffset, body.byteLength));

function requestFrom(defaults: HttpLoadRequest, own: HttpLoadRequest, where: string): Request {
  const { body = defaults.body, path = defaults.path ?? '' } = own;
  const { method = defaults.method ?? (body === undefined ? 'GET' : 'POST') } = own;
  if (typeof method !== 'string' || !/^[a-z-]+$/i.test(method))
    throw new ConfigError(`${where}.method`, method, "a method such as 'GET'");
  if (typeof path !== 'string' || /^([a-z][a-z\d+.-]*:|\/\/)/i.test(path))
    throw new ConfigError(`${where}.path`, path, "a path such as '/items?page=2'; the host belongs in url");
  if (typeof body === 'function')
    throw new ConfigError(`${where}.body`, body, 'a value; make `requests` a function to vary it');
  const isJson = body !== undefined && typeof body !== 'string' && !ArrayBuffer.isView(body);
  const bytes =
    body === undefined ? undefined : bytesOf(isJson ? JSON.stringify(body) : (body as string | ArrayBufferView));
  const headers = {
    ...(isJson ? { 'content-type': 'application/json' } : {}),
    ...headersOf(defaults.headers, `${where}.headers`),
    ...headersOf(own.headers, `${where}.headers`),
    ...(bytes === undefined ? {} : { 'content-length': String(bytes.length) }),
  };
  return { method: method.toUpperCase(), path, headers, body: bytes };
}

/** Unlike in `httpCalls`, a 404 fails by default, so that a mistyped path cannot meet an SLO. */
function endingBy(okStatuses: readonly number[] | undefined): NonNullable<HttpLoadOptions['ending']> {
  const isStatus = (one: number): boolean => Number.isInteger(one) && one >= 200 && one < 600;
  if (okStatuses !== undefined && !(Array.isArray(okStatuses) && okStatuses.length > 0 && okStatuses.every(isStatus)))
    throw new ConfigError('httpLoad.okStatuses', okStatuses, 'a list of statuses, such as [200, 404]');
  return ({ status, body }, call) => {
    if (okStatuses?.includes(status) ?? status < 400)
      return byStatus({ status: 200, body: status === 404 ? null : body }, call);
    return [status < 500 ? 'fail' : 'info', `status ${status}`];
  };
}

type Respond = (response: Http.IncomingMessage, body: Buffer, operation: number) => readonly [Ending, unknown?];

const sender =
  (thread: Thread, open: () => Http.ClientRequest, body: Buffer | undefined, respond: Respond): Call['send'] =>
  (done, operation) => {
    const request = open();
    const failed = (error: NodeJS.ErrnoException): void => {
      // If the client has rejected the server's certificate, the error is that of the verification.
      const rejection = (request.socket as { authorizationError?: unknown } | null)?.authorizationError;
      const isUnsent = neverArrived(error) || (error.code !== undefined && rejection === error.code);
      done(isUnsent ? 'fail' : 'info', error.code ?? error.message);
    };
    request.on('error', failed).on('response', (response) => {
      const chunks: Buffer[] = [];
      response.on('error', failed).on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('end', () => guarded(thread, () => done(...respond(response, Buffer.concat(chunks), operation))));
    });
    request.end(body);
    return () => void request.destroy();
  };
