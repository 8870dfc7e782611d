/** One user's identity, credentials and captured values, and the requests that carry them. */
import { KeyedRandom, type Micros } from '../../../sim/index.ts';
import { mailTo, type MailMessage } from '../../os/base/mailbox.ts';
import { neverArrived, type Ending } from '../../os/base/recorder.ts';
import { byMethod } from '../history/http-calls.ts';
import { valueOf } from '../load/http-client.ts';
import type { ApiRequest, ApiSecurity } from '../openapi/api.ts';
import type { Pool } from '../openapi/pool.ts';
import { ApiUser } from '../openapi/user.ts';
import { keyCookies, mergeCookies } from './cookie-header.ts';
import { Credentials, SCHEMES } from './credentials.ts';
import { isWrite, succeeded, type Exchange, type SessionRequest } from './exchange.ts';
import { watchRequest } from './learning.ts';
import { SessionValues } from './session-values.ts';
import { targetOf } from './settings.ts';
import type { Shared } from './shared.ts';
import { all, waitFor, type Task } from './task.ts';
import { fillText, placeholdersIn, textOf } from './template.ts';
import { urlOn } from './transport.ts';

export interface Sending extends Pick<Exchange, 'phase' | 'retryOf' | 'duplicateOf' | 'instance'> {
  /** Whether a copy is in progress too, so that the service may reject either. */
  readonly isPaired?: boolean;
  readonly scheme?: readonly ApiSecurity[];
  readonly token?: string | undefined;
}

/** A request that may have been generated from the document. */
type Request = SessionRequest & { readonly source?: ApiRequest };

export interface SessionOptions {
  /** The same user's session on another service, whose identity and credentials this one shares. */
  readonly lender?: Session | undefined;
  readonly pool?: Pool | undefined;
  /** Whether it signs up even though `login` names an account. */
  readonly isNewUser?: boolean;
  /** The role to sign up with. */
  readonly role?: string | undefined;
  /** Whether it never repeats a request, or sends one twice. */
  readonly sendsOnce?: boolean;
  /** Whether its owner sends the load's own steps, instead of the session sending them after its login. */
  readonly skipsSteps?: boolean;
}

export const SECOND: Micros = 1_000_000;
const MAIL_POLL: Micros = 100_000;

export function generated(source: ApiRequest): Request {
  const { operation, method, path, headers, body, resource, guessed } = source;
  return { route: operation.route, method, path, headers, body, resource, guessed, generated: true, source };
}

export const isIndefinite = ({ status }: Exchange): boolean => status === undefined || status >= 500;

export class Session {
  readonly shared: Shared;
  readonly id: number;
  readonly random: KeyedRandom;
  readonly identity: { email: string; username: string; password: string };
  readonly values: Map<string, unknown>;
  readonly credentials: Credentials;
  readonly options: SessionOptions;
  /** The existing account that it logs in to. */
  readonly account: Shared['settings']['account'];
  /** For each route that a sequence has requested, a function that builds such a request again. */
  readonly rebuilders = new Map<string, () => SessionRequest | undefined>();
  readonly user: ApiUser | undefined;
  /** The routes that a new login did not open. */
  readonly denied = new Set<string>();
  /** Set once the session has logged in. */
  logInAgain: (() => Task<boolean>) | undefined;
  hasEnded = false;
  isAudited = false;
  private readonly readMail = new Set<MailMessage>();
  /** The value of `{{unique}}` in each request. */
  private readonly uniques = new WeakMap<Request, unknown>();
  /** All sessions of the load. */
  private readonly peers: readonly Session[];

  constructor(shared: Shared, peers: readonly Session[], options: SessionOptions = {}) {
    const id = peers.length;
    const { lender, pool, isNewUser } = options;
    const { api, settings, knowledge, log } = shared;
    this.shared = shared;
    this.id = id;
    this.peers = peers;
    this.options = options;
    this.account = isNewUser ? undefined : settings.account;
    this.credentials = lender?.credentials ?? new Credentials();
    this.logInAgain = lender?.logInAgain;
    this.random = new KeyedRandom(shared.transport.ctx.random.seed, `workload/${log.machine}/sessions`).at(id);
    const letters = Array.from({ length: 4 }, () => String.fromCharCode(97 + Math.floor(this.random.next() * 26)));
    const username = `user${id}${letters.join('')}`;
    const own = lender?.identity ?? { email: `${username}@example.com`, username, password: 'Vq7!mZ2@xKp9' };
    this.values = new SessionValues(own, { ...settings, account: this.account }, shared.transport.ctx.random.seed);
    const text = (name: string): string => textOf(this.values.get(name));
    this.identity = { email: text('email'), username: text('username'), password: text('password') };
    const { values, exclude } = settings;
    const now = (): number => shared.transport.date;
    this.user = api && new ApiUser(api, { values, exclude, identity: this.identity, now, shared: knowledge, pool });
  }

  /** Returns the value of a placeholder that describes this user, such as `email` or `userId`. */
  valueOf(name: string): unknown {
    return (name === 'userId' ? this.user?.pool.ownId : undefined) ?? this.values.get(name);
  }

  /** Gives `{{unique}}` its next value. */
  renewUnique(): void {
    this.values.set('unique', `${this.shared.log.machine.replace(/[^a-z\d]/gi, '')}${++this.shared.unique}`);
  }

  /** Waits for an unread message for which `read` returns a value. */
  *mail<T>(address: string, patience: Micros, read: (message: MailMessage) => T | undefined): Task<T | undefined> {
    const { transport } = this.shared;
    for (let waited = 0; ; waited += MAIL_POLL) {
      const messages = mailTo(transport.thread.machine, address);
      const matches = messages?.filter((one) => !this.readMail.has(one) && read(one) !== undefined) ?? [];
      for (const one of matches) this.readMail.add(one);
      // A repeated request may have replaced the code of an earlier message.
      if (matches.length > 0) return read(matches.at(-1) as MailMessage);
      if (messages === undefined || waited >= patience) return undefined;
      yield* transport.sleep(MAIL_POLL);
    }
  }

  /** Sends a request, and sometimes a write twice. Returns the last exchange that succeeded, or else the last. */
  *perform(request: Request, phase: Exchange['phase']): Task<Exchange> {
    const { settings, transport, working, log } = this.shared;
    const sendsOnce = settings.duplicates === 0 || this.isAudited || this.options.sendsOnce === true;
    if (!isWrite(request) || sendsOnce) return yield* this.send(request, { phase });
    // A route first succeeds on its own, so that checks know its normal behaviour.
    const point = working.has(request.route) ? this.random.next() / settings.duplicates : 1;
    if (point < 0.7) {
      const copy = function* (session: Session): Task<Exchange> {
        return yield* session.send(request, { phase, duplicateOf: log.exchanges.at(-1), isPaired: true });
      };
      const rival = point < 0.5 && phase === 'load' ? this.rivalFor(request) : undefined;
      const both = yield* all([this.send(request, { phase, isPaired: true }), copy(rival ?? this)]);
      if (rival !== undefined) return both[0] as Exchange;
      return both.sort((a, b) => (a.end ?? 0) - (b.end ?? 0)).findLast(succeeded) ?? (both[0] as Exchange);
    }
    const first = yield* this.send(request, { phase });
    if (!isIndefinite(first) && !(point < 1 && succeeded(first))) return first;
    yield* transport.sleep(isIndefinite(first) ? SECOND / 2 : SECOND / 20);
    const second = yield* this.send(request, { phase, retryOf: first });
    return succeeded(first) && !succeeded(second) ? first : second;
  }

  /** Returns the session of another account that could send the same request, such as a booking of the same seat. */
  private rivalFor({ source }: Request): Session | undefined {
    const { account } = this.shared.settings;
    if (source === undefined || account !== undefined) return undefined;
    return this.peers.findLast(
      ({ user, identity, logInAgain, hasEnded }) =>
        logInAgain &&
        !hasEnded &&
        identity.email !== this.identity.email &&
        user &&
        this.user?.sharesWith(user, source),
    );
  }

  /** Sends a request once. After the end of the load, it never returns, except to the audit. */
  *send(request: Request, sending: Sending): Task<Exchange> {
    const { shared } = this;
    const { transport, settings, world } = shared;
    const { phase, retryOf, duplicateOf, instance } = sending;
    const isFinal = phase === 'audit' || (phase === 'login' && this.isAudited);
    if (!isFinal && shared.isOver) yield* waitFor(() => undefined);
    shared.requestsLeft--;
    const { method, body, route, resource } = request;
    const url = urlOn(targetOf(settings, request.service, instance ?? shared.log.exchanges.length), request.path);
    const operation = transport.invoke({
      endpoint: route,
      ...byMethod({ method, url, body: body === undefined ? null : valueOf(Buffer.from(body)) }),
      ...(isFinal && { essential: true, afterLoad: true }),
    });
    const origin = { operation, session: this.id, phase, retryOf, duplicateOf, instance };
    const exchange: Exchange = { ...origin, request, url, resource, start: world.now, body: '' };
    shared.log.exchanges.push(exchange);
    const headers = this.authorise(request, url, sending);
    const learn = watchRequest(shared, this.user, request.source, exchange);
    const reply = yield* transport.fetchAsBrowser(url, { method, headers, body }, exchange);
    Object.assign(exchange, reply, { end: world.now });
    transport.complete(operation, ...endingOf(exchange, sending));
    this.observe(exchange, request.source);
    learn?.();
    return exchange;
  }

  /** Returns the headers of a request. A credential that belongs in the query is added to `url`. */
  private authorise(
    request: Request,
    url: URL,
    { scheme, token = this.credentials.token }: Sending,
  ): Request['headers'] {
    const { credentials, values, shared } = this;
    const stored = credentials.headers(url.pathname, shared.transport.date);
    const headers: Record<string, string> = {
      accept: 'application/json, */*;q=0.8',
      'user-agent': 'Mozilla/5.0 (compatible; Orrery)',
      ...request.headers,
      ...stored,
    };
    if (token !== undefined) values.set('token', token);
    const own = request.source?.operation.security ?? [];
    const schemes = own.length > 0 ? own : (shared.api?.security ?? []);
    const keys = keyCookies(schemes, values, credentials, token);
    const cookie = mergeCookies(stored['cookie'], keys, request.headers['cookie']);
    if (cookie !== '') headers['cookie'] = cookie;
    const declared = schemes.filter((one) => one.in !== 'cookie');
    const isStandard = ({ name }: ApiSecurity): boolean => /^authorization$/i.test(name);
    const places = scheme ?? shared.scheme ?? (declared.length > 0 ? declared : (SCHEMES[0] ?? []));
    const isPlaced = placeholdersIn([shared.settings.headers]).includes('token');
    for (const place of isPlaced ? [] : places) {
      const { email, username, password } = this.identity;
      const name = this.account?.['email'] === undefined ? username : email;
      const isBasic = place.prefix === 'Basic ';
      if (isBasic && (token !== undefined || shared.settings.loginSteps !== undefined)) continue;
      const isKey = !isStandard(place) && places === declared;
      const key = values.get(place.name) ?? credentials.apiKey ?? (places.some(isStandard) ? undefined : token);
      const value = isBasic ? Buffer.from(`${name}:${password}`).toString('base64') : isKey ? key : token;
      if (value === undefined) continue;
      if (place.in === 'query') url.searchParams.set(place.name, textOf(value));
      else headers[place.name.toLowerCase()] = place.prefix + textOf(value);
    }
    // A repeated request keeps its `{{unique}}`, as an idempotency key must. A step has renewed it itself.
    if (this.uniques.has(request)) values.set('unique', this.uniques.get(request));
    else if (request.generated !== undefined) this.renewUnique();
    this.uniques.set(request, values.get('unique'));
    for (const [name, template] of Object.entries(shared.settings.headers)) {
      if (!placeholdersIn(template).every((one) => values.has(one))) continue;
      headers[name] = fillText(template, values);
      shared.sentHeaders.add(name);
    }
    return request.source === undefined ? { ...headers, ...request.headers } : headers;
  }

  private observe(exchange: Exchange, source: ApiRequest | undefined): void {
    const { limits, working, world, transport } = this.shared;
    const { status, headers = {}, body, request } = exchange;
    this.credentials.observe(exchange, transport.date);
    if (succeeded(exchange)) working.add(request.route);
    if (status === 429) {
      const count = (limits.get(request.route)?.count ?? 0) + 1;
      const stated = String(headers['retry-after']);
      const seconds = stated.endsWith('GMT') ? (Date.parse(stated) - transport.date) / 1000 : Number(stated);
      limits.set(request.route, { count, until: world.now + (seconds > 0 ? seconds : 2 ** (count - 1)) * SECOND });
    } else if (this.shared.backoff(request.route) === 0) limits.delete(request.route);
    const creation = source && this.user?.observe(source, status === undefined ? undefined : { status, headers, body });
    if (creation === undefined) return;
    exchange.resource = creation.resource;
    exchange.readBack = generated(creation.read);
  }
}

/** Rejecting generated data or a duplicate is correct service, so it must not count against availability or progress. */
function endingOf(exchange: Exchange, { isPaired, retryOf }: Sending): readonly [Ending, unknown] {
  const { status, error, body, request } = exchange;
  if (status === undefined) return [neverArrived({ code: error }) ? 'fail' : 'info', error];
  if (succeeded(exchange)) return ['ok', valueOf(Buffer.from(body))];
  const isExpected = request.generated === true || isPaired === true || (retryOf !== undefined && status !== 401);
  // A GraphQL error may be the service's own failure, after a part of the mutation.
  if (request.graphql && status < 400 && !isExpected) return ['info', `status ${status} with errors`];
  return [status >= 500 ? 'info' : isExpected ? 'ok' : 'fail', `status ${status}`];
}
