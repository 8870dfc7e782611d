/** The state of a stub in one run: it chooses each response, and records the calls. No fault loses it. */
import type { SavedState, ServiceState } from '../../programs/clients/load/service-state.ts';
import { isSafeMethod } from '../../programs/os/protocols/http.ts';
import { maskedRoute } from '../../programs/os/protocols/masks.ts';
import { diagnostic, type Diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import { UndoLog } from '../base/undo-log.ts';
import { canonical, fieldOf, type HttpStubCall, type StubRequest } from './call.ts';
import { filled, type Route } from './routes.ts';

export interface Reply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, unknown>>;
  readonly body: unknown;
  /** Whether it is an error that the scenario did not specify. */
  readonly isError?: boolean;
  /** What reports add to the status. */
  readonly note?: string;
}

const KEY_HEADER = /(^|-)idempoten(cy|ce)-(key|token)$|^paypal-request-id$/;

const failure = (status: number, type: string, message: string): Reply => ({
  status,
  body: { error: { type, message } },
  isError: true,
});

export class Stub implements ServiceState {
  readonly kind = 'calls';
  readonly calls: HttpStubCall[] = [];
  /** The number of canned responses so far, including those of set-up steps. */
  count: number;
  private readonly routes: readonly Route[];
  private readonly byKey = new Map<string, { readonly content: string; readonly reply: Reply }>();
  /** The routes without a response. A restore keeps them. */
  private readonly unmatched = new Set<string>();
  /** Records the new idempotency keys. */
  private readonly log = new UndoLog<string>();

  constructor(routes: readonly Route[], count: number) {
    this.routes = routes;
    this.count = count;
  }

  respond(received: Omit<StubRequest, 'route' | 'params'>, fault: 'rejected' | 'failed' | undefined): Reply {
    const { method, path } = received;
    const route = this.routes.find((one) => one.match(method, path) !== undefined);
    const request = { ...received, route: route?.name, params: route?.match(method, path) ?? {} };
    const record = (reply: Reply, tookEffect = false): Reply => {
      this.calls.push({ ...request, status: reply.status, tookEffect });
      if (route === undefined) this.unmatched.add(`${method} ${maskedRoute(path)}`);
      return reply;
    };
    if (route === undefined)
      return record(failure(404, 'invalid_request_error', `The stub has no response for ${method} ${path}`));
    if (fault === 'rejected') return record(failure(503, 'api_error', 'Service unavailable'));
    const [reply, tookEffect] = this.execute(route, request);
    if (fault === undefined) return record(reply, tookEffect);
    return record(
      { ...failure(500, 'api_error', 'Internal error'), ...(tookEffect && { note: 'although it took effect' }) },
      tookEffect,
    );
  }

  /** A restore keeps `count`, so that no id is used twice. */
  save(): SavedState {
    const { calls, byKey } = this;
    const { length } = calls;
    return this.log.save({
      changes: () =>
        calls
          .slice(length)
          .filter(({ method, tookEffect }) => tookEffect && !isSafeMethod(method))
          .map(({ method, path, query, body }) => ({
            table: `${method} ${maskedRoute(path)}`,
            after: { path, query, body },
          })),
      restore(keys) {
        calls.length = length;
        for (const key of keys.keys()) byKey.delete(key);
      },
    });
  }

  warnings(machine: string): readonly Diagnostic[] {
    return [...this.unmatched].map((cause) => {
      const message = `the stub ${machine} has no response for '${cause}', and returned 404. Add it to its responses, or '*' for any request`;
      return diagnostic('missing-response', machine, message, { cause });
    });
  }

  private execute(route: Route, request: StubRequest): readonly [reply: Reply, tookEffect: boolean] {
    const { method, host, path, query, body, headers } = request;
    const given =
      Object.entries(headers).find(([name]) => KEY_HEADER.test(name))?.[1] ?? fieldOf(request, 'body.idempotency_key');
    const key = given && !/^(GET|HEAD)$/.test(method) ? canonical([host, method, path, given]) : undefined;
    const earlier = key === undefined ? undefined : this.byKey.get(key);
    // A multipart body has a new boundary in each attempt.
    const content = canonical([query, String(headers['content-type']).startsWith('multipart/') || body]);
    if (earlier !== undefined) {
      if (earlier.content !== content)
        return [failure(400, 'idempotency_error', 'The idempotency key was used with other parameters'), false];
      const marked = { ...earlier.reply.headers, 'idempotent-replayed': 'true' };
      return [{ ...earlier.reply, headers: marked, note: 'repeated for its idempotency key' }, false];
    }
    const unique = String(100_000 + ++this.count);
    const template = { status: route.status, headers: route.headers, body: route.body };
    const reply = filled(template, (name) => (name === 'unique' ? unique : fieldOf(request, name))) as Reply;
    if (key !== undefined) {
      this.log.record(key);
      this.byKey.set(key, { content, reply });
    }
    return [reply, reply.status < 400];
  }
}
