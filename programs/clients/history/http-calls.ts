/**
 * Records a program's HTTP requests as operations.
 *
 * GET is a read of the path, PUT is a write, and DELETE writes null, so `linearizable(register())` can check a service
 * that stores values by path. Other requests are named after their method.
 */
import { checkOptions, type Invocation, type OptionFields } from '../../../sim/index.ts';
import {
  neverArrived,
  plain,
  type Ending,
  type OpenOperation,
  type Recorder,
  type Recording,
} from '../../os/base/recorder.ts';

export interface HttpCall {
  readonly method: string;
  /** The full URL, such as `http://store:80/cart?user=1`. */
  readonly url: URL;
  /** The request body: parsed JSON, plain text, or null if it is empty. */
  readonly body: unknown;
}

export interface HttpAnswer {
  readonly status: number;
  readonly body: unknown;
}

export interface HttpCallsOptions {
  /**
   * Maps a request to an operation, or to undefined to leave it out of the history.
   * @defaultValue By method and path.
   */
  readonly operation?: (call: HttpCall) => Invocation | undefined;
  /**
   * Maps a response to the operation's outcome and output.
   * @defaultValue A status below 400 is ok, 404 is a read of null, other 4xx fail, and 5xx are indefinite.
   */
  readonly ending?: (answer: HttpAnswer, call: HttpCall) => readonly [ending: Ending, output?: unknown];
}

const OPTIONS: OptionFields<HttpCallsOptions> = { operation: true, ending: true };

const NAMES: Readonly<Record<string, string>> = { GET: 'read', HEAD: 'read', PUT: 'write', DELETE: 'write' };

/** The default operation of a request. */
export const byMethod = ({ method, url, body }: HttpCall): Invocation => {
  const f = NAMES[method] ?? method.toLowerCase();
  const key = `${url.pathname}${url.search}`;
  return f === 'read' ? { f, key } : { f, key, input: body };
};

/** The default outcome of a response. */
export function byStatus({ status, body }: HttpAnswer, { method }: HttpCall): readonly [Ending, unknown?] {
  if (status < 400) return ['ok', method === 'PUT' || method === 'DELETE' ? undefined : body];
  if (status === 404 && NAMES[method] === 'read') return ['ok', null];
  return [status < 500 ? 'fail' : 'info', `status ${status}`];
}

/** Records the HTTP requests of a program in the history: GET as a read of the path, and PUT and DELETE as writes. */
export function httpCalls(options: HttpCallsOptions = {}): Recording {
  checkOptions(options, OPTIONS, 'httpCalls');
  const { operation = byMethod, ending = byStatus } = options;
  const follow = (recorder: Recorder, call: HttpCall): Followed | undefined | 'withheld' => {
    const invocation = operation(call);
    if (invocation === undefined) return undefined;
    const begun = recorder.begin(invocation);
    return begun === undefined ? 'withheld' : new Followed(begun, (answer) => ending(answer, call));
  };
  return {
    http(module, recorder) {
      const request = module['request'] as (...args: unknown[]) => ClientRequest;
      const watched = (...args: unknown[]): ClientRequest => watch(request(...args), (call) => follow(recorder, call));
      module['request'] = watched;
      module['get'] = (...args: unknown[]) => {
        const own = watched(...args);
        own.end();
        return own;
      };
    },
    fetch: (given, recorder) => async (input, init) => {
      const followed = follow(recorder, await callFrom(input, init));
      if (followed === 'withheld') return new Promise<never>(() => undefined);
      try {
        const response = await given(input, init);
        if (followed !== undefined) watchResponse(response, followed);
        return response;
      } catch (error) {
        followed?.failed((error as Error).cause ?? error);
        throw error;
      }
    },
  };
}

/** Describes a fetch call. It copies the request only if the body is not a plain string. */
async function callFrom(...[input, init = {}]: Parameters<typeof fetch>): Promise<HttpCall> {
  const { body, method = 'GET' } = init;
  if (!(input instanceof Request) && (body === undefined || body === null || typeof body === 'string'))
    return { method: method.toUpperCase(), url: new URL(input), body: bodyOf(body ?? '') };
  const request = new Request(input instanceof Request ? input.clone() : input, init);
  return { method: request.method, url: new URL(request.url), body: bodyOf(await request.text()) };
}

function watchResponse(response: Response, followed: Followed): void {
  const { status, headers } = response;
  if (response.body === null || headers.get('content-length') === '0') return followed.answered(status, '');
  response
    .clone()
    .text()
    .then(
      (text) => followed.answered(status, text),
      (error: unknown) => followed.failed(error),
    );
}

/** An operation in progress. The first response or error completes it. */
class Followed {
  private readonly operation: OpenOperation;
  private readonly ending: (answer: HttpAnswer) => readonly [Ending, unknown?];
  private isOver = false;

  constructor(operation: OpenOperation, ending: (answer: HttpAnswer) => readonly [Ending, unknown?]) {
    this.operation = operation;
    this.ending = ending;
  }
  answered(status: number, text: string): void {
    this.end(...this.ending({ status, body: bodyOf(text) }));
  }
  failed(error: unknown): void {
    const { message = 'cut off' } = (error ?? {}) as Partial<Error>;
    this.end(neverArrived(error) ? 'fail' : 'info', message);
  }
  private end(ending: Ending, output?: unknown): void {
    if (this.isOver) return;
    this.isOver = true;
    this.operation.end(ending, output);
  }
}

/** Returns a body as the history records it. */
export function bodyOf(text: string): unknown {
  if (text === '') return null;
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return plain(text);
  }
}

type Emit = (event: string, ...args: unknown[]) => boolean;
type Take = (chunk?: unknown, ...rest: unknown[]) => unknown;

/** The part of Node's http.ClientRequest that is used here. */
interface ClientRequest {
  readonly method: string;
  readonly protocol: string;
  readonly path: string;
  getHeader(name: string): unknown;
  emit: Emit;
  write: Take;
  end: Take;
}

interface Incoming {
  readonly statusCode: number;
  push: (chunk: unknown, encoding?: string) => boolean;
  emit: Emit;
}

const textOf = (chunk: unknown): string =>
  typeof chunk === 'string' ? chunk : chunk instanceof Uint8Array ? Buffer.from(chunk).toString('utf8') : '';

/** Observes a request by wrapping its methods. Adding an event listener would change how Node handles the response. */
function watch(request: ClientRequest, begin: (call: HttpCall) => Followed | undefined | 'withheld'): ClientRequest {
  const { write, end, emit } = request;
  let sent = '';
  let followed: ReturnType<typeof begin>;
  request.write = function (chunk, ...rest) {
    sent += textOf(chunk);
    return write.call(this, chunk, ...rest);
  };
  request.end = function (chunk, ...rest) {
    sent += textOf(chunk);
    const url = new URL(request.path, `${request.protocol}//${String(request.getHeader('host') ?? 'localhost')}`);
    followed = begin({ method: request.method, url, body: bodyOf(sent) });
    return followed === 'withheld' ? request : end.call(this, chunk, ...rest);
  };
  request.emit = function (event, ...args) {
    if (followed !== undefined && followed !== 'withheld') {
      if (event === 'response') watchAnswer(args[0] as Incoming, followed);
      else if (event === 'error') followed.failed(args[0]);
    }
    return emit.call(this, event, ...args);
  };
  return request;
}

function watchAnswer(response: Incoming, followed: Followed): void {
  const { push, emit } = response;
  let text = '';
  response.push = function (chunk, encoding) {
    if (chunk === null) followed.answered(response.statusCode, text);
    else text += textOf(chunk);
    return push.call(this, chunk, encoding);
  };
  response.emit = function (event, ...args) {
    if (event === 'aborted' || event === 'error') followed.failed(args[0]);
    return emit.call(this, event, ...args);
  };
}
