/** Signs up, confirms the address, logs in and ends a session, with the operations that the document has for that. */
import type { Micros } from '../../../sim/index.ts';
import type { ApiOperation, Fields } from '../openapi/api.ts';
import { normalise } from '../openapi/names.ts';
import type { ApiUser } from '../openapi/user.ts';
import { PASSWORD, type AuthRole } from './auth-routes.ts';
import { needsLogin, succeeded, type Exchange } from './exchange.ts';
import { SECRET, secretIn, type MailSecret } from './mail.ts';
import { omittingOptionalFields } from './optional-fields.ts';
import { generated, isIndefinite, SECOND, type Session } from './session.ts';
import { correctSignUp, useMailDomain } from './sign-up-rules.ts';
import type { Task } from './task.ts';
import { scalarsIn } from './template.ts';
import { nextUserRole, userRolesOf } from './user-roles.ts';
import { parseJson } from '../../../sim/base/values/json-text.ts';

/** Returns the alternative sets of fixed fields for an operation, the most likely first. */
type Variants = (operation: ApiOperation) => readonly Fields[];

const MAX_REPAIRS = 4;
const MAX_CANDIDATES = 3;
const IDENTIFIER =
  /^(user_?name|user|name|login(_?(id|name))?|identi(fier|ty)|account|\w+or_?(email|user_?name|phone)\w*)$/i;
const ENDINGS = ['refresh', 'profile', 'forgot', 'password', 'logout', 'close'] as const;

const lacksSchema = ({ method, fields }: ApiOperation): boolean =>
  method !== 'GET' && fields.every((one) => one.in === 'header');

/** Some services reject a login with a session cookie, such as the one that their sign-up has set. */
const isAlreadyLoggedIn = ({ status = 0, body }: Exchange): boolean =>
  status === 409 ||
  (status >= 400 && status < 500 && /already.{0,12}(logged|signed|authenticated|session)/i.test(body));

/** Returns the fields for which `valueOf` has a value. An envelope such as `user` is left alone. */
const fieldsOf = ({ fields }: ApiOperation, valueOf: (name: string, isInPath: boolean) => unknown): Fields =>
  Object.fromEntries(
    fields
      .filter((one) => one.in !== 'header' && one.schema['properties'] === undefined)
      .map((one) => [one.name, valueOf(one.name, one.in === 'path')] as const)
      .filter(([, value]) => value !== undefined),
  );

export class Account {
  private readonly session: Session;
  /** The fields that the sign-up sent. */
  private readonly profile = new Map<string, unknown>();
  private userId: unknown;
  private phase: 'login' | 'logout' = 'login';

  constructor(session: Session) {
    this.session = session;
  }

  *open(): Task {
    const { session } = this;
    const { shared, credentials } = session;
    yield* this.attempt('csrf');
    const signUp = session.account === undefined ? yield* this.signUp() : undefined;
    const isNew = signUp !== undefined && succeeded(signUp);
    const mayExist =
      signUp !== undefined &&
      shared.log.exchanges.some(
        (one) =>
          one.session === session.id &&
          one.request.route === signUp.request.route &&
          (succeeded(one) ||
            (session.isAudited && one !== signUp) ||
            (isIndefinite(one) && one.error !== 'ECONNREFUSED')),
      );
    if (!mayExist && session.account === undefined && shared.settings.values['password'] === undefined) return;
    const hasToken = isNew && credentials.takeTokens(signUp);
    let secret = mayExist ? yield* this.secret(shared.sendsMail === false ? 0 : 2 * SECOND) : undefined;
    if (isNew) shared.sendsMail ||= secret !== undefined;
    if (secret !== undefined && (yield* this.confirm(secret))) secret = undefined;
    let isIn = yield* this.logIn();
    // The mail may be slow, be sent only on request, or need a user who has logged in.
    if (mayExist && !shared.sendsMail && shared.auth.has('confirm')) {
      const resent = yield* this.attempt('resend', (operation) => [this.known(operation)]);
      if (!isIn || (resent && succeeded(resent))) secret = yield* this.secret(2 * SECOND);
    }
    if (isNew && !isIn) secret ??= yield* this.secret(5 * SECOND);
    if (secret !== undefined && (yield* this.confirm(secret))) isIn = yield* this.logIn();
    if (isIn || (hasToken && (credentials.token !== undefined || !shared.auth.has('login'))))
      session.logInAgain = () => this.logIn();
  }

  /** Runs some of the operations that could lock the user out. An account that others use is never changed. */
  *close(): Task {
    const { session } = this;
    const { shared, random } = session;
    const isOwn =
      session.account === undefined &&
      this.profile.size > 0 &&
      !['email', 'username'].some((name) => name in shared.settings.values);
    for (const role of ENDINGS) {
      const [first] = shared.auth.get(role) ?? [];
      if (first === undefined || (!isOwn && role !== 'refresh' && role !== 'logout')) continue;
      const isTried = shared.log.exchanges.some(({ request }) => request.route === first.route);
      if (isTried && random.next() >= (role === 'close' ? 0.1 : 0.25)) continue;
      if (shared.isOver || (session.hasEnded && !(yield* this.logIn()))) return;
      session.hasEnded = role !== 'refresh';
      this.phase = 'logout';
      yield* this.end(role);
    }
  }

  private *end(role: (typeof ENDINGS)[number]): Task {
    const { credentials, shared, id } = this.session;
    if (role === 'password') return yield* this.changePassword(role);
    if (role === 'close') shared.log.closed.add(id);
    if (role === 'forgot') yield* this.secret(0);
    const { refreshToken } = credentials;
    const usesToken = role === 'refresh' || role === 'logout';
    const exchange = yield* this.attempt(role, (operation) => [
      usesToken && lacksSchema(operation)
        ? { ...(refreshToken !== undefined && { refreshToken }) }
        : {
            ...this.known(operation),
            ...fieldsOf(operation, (name) =>
              /refresh|^token$/i.test(name)
                ? refreshToken
                : /access_?token/i.test(name)
                  ? credentials.token
                  : undefined,
            ),
          },
    ]);
    if (exchange === undefined || !succeeded(exchange)) return;
    if (role === 'refresh') credentials.takeTokens(exchange);
    const secret = role === 'forgot' ? yield* this.secret(2 * SECOND) : undefined;
    if (secret !== undefined) yield* this.changePassword('reset', secret);
  }

  private *changePassword(role: AuthRole, secret?: MailSecret): Task {
    const { identity, shared, id } = this.session;
    const old = identity.password;
    const next = old.slice(1) + old.slice(0, 1);
    // While the outcome is unknown, so is the password, and the audit cannot use the session.
    shared.log.closed.add(id);
    const exchange = yield* this.attempt(role, (operation) => {
      const has = (pattern: RegExp): boolean => operation.fields.some(({ name }) => pattern.test(name));
      const isOld = (name: string): boolean => /old|current|prev/i.test(name) || (name === 'password' && has(/new/i));
      const passwords = lacksSchema(operation)
        ? { password: next, ...(role === 'password' && { oldPassword: old, currentPassword: old, newPassword: next }) }
        : fieldsOf(operation, (name) => (PASSWORD.test(name) ? (isOld(name) ? old : next) : undefined));
      const others = secret === undefined ? [this.known(operation)] : this.withSecret(operation, secret);
      return others.map((one) => ({ ...one, ...passwords }));
    });
    if (exchange !== undefined && succeeded(exchange)) identity.password = next;
    if (exchange === undefined || !isIndefinite(exchange)) shared.log.closed.delete(id);
  }

  private *signUp(): Task<Exchange | undefined> {
    const { identity, values } = this.session;
    useMailDomain(this.session);
    const guesses = (): Fields[] => {
      const { email, username, password } = identity;
      return [{ email, username, password, name: username }, { email, password }, { user: { ...identity } }];
    };
    const exchange =
      (yield* this.signUpInRole()) ??
      (yield* this.attempt('signUp', (operation) => (lacksSchema(operation) ? guesses() : [{}])));
    // The document's constraints may have changed the identity.
    for (const [name, value] of this.profile) {
      const key = /^e-?mail/i.test(name) ? 'email' : name.toLowerCase().replace('_', '');
      if (typeof value !== 'string' || !Object.hasOwn(identity, key)) continue;
      identity[key as keyof typeof identity] = value;
      values.set(key, value);
    }
    const scalars = scalarsIn(parseJson(exchange?.body ?? ''));
    this.userId = scalars.find(([path]) => /^(data\.)?(user[._]?)?id$/i.test(path))?.[1];
    return exchange;
  }

  /** Returns undefined if the user must sign up with the default role. */
  private *signUpInRole(): Task<Exchange | undefined> {
    const { shared, user, isAudited, options } = this.session;
    // A load that explores chooses the roles itself, and so does a step.
    const role =
      shared.knowledge.keys || options.isNewUser
        ? userRolesOf(shared).find(({ name }) => name === options.role)
        : isAudited
          ? undefined
          : nextUserRole(shared);
    if (role === undefined || user === undefined) return undefined;
    const exchange = yield* this.sendRepaired('signUp', role.signUp, { [role.field]: role.value }, 0);
    if (exchange.retryOf === undefined && [400, 401, 403, 422].includes(exchange.status ?? 0)) {
      shared.userRoles.set(role.name, Infinity);
      this.profile.clear();
      return undefined;
    }
    user.role = role.name;
    return exchange;
  }

  /** Returns the fields of an operation that identify this account. */
  private known(operation: ApiOperation): Fields {
    const { identity, account } = this.session;
    if (lacksSchema(operation)) return operation.method === 'DELETE' ? {} : { email: identity.email };
    return fieldsOf(operation, (name) => {
      if (PASSWORD.test(name)) return identity.password;
      if (/^(user_?|u)?id$/i.test(name)) return this.userId;
      if (name === 'grant_type') return 'password';
      const given = Object.entries(account ?? {}).find(([key]) => normalise(key) === normalise(name));
      const value = given?.[1] ?? this.profile.get(name);
      return value ?? (/^e-?mail(_?address)?$/i.test(name) ? identity.email : undefined);
    });
  }

  private *logIn(isNewBrowser = false): Task<boolean> {
    const { identity, credentials, shared, account } = this.session;
    const { email, username, password } = identity;
    this.phase = 'login';
    if (this.session.hasEnded || isNewBrowser) yield* this.attempt('csrf');
    const exchange = yield* this.attempt('login', (operation) => {
      const plain = account ?? { email, password };
      if (lacksSchema(operation))
        return [plain, { username, password }, { username: email, password }, { user: plain }];
      const named = (value: string): Fields =>
        fieldsOf(operation, (name) => (IDENTIFIER.test(name) ? value : undefined));
      const known = this.known(operation);
      return [{ ...named(email), ...known }, ...[username, email].map((one) => ({ ...known, ...named(one) }))];
    });
    // A guard against CSRF may check only the requests that have a cookie.
    const isGuarded = exchange?.status === 403 && /origin/i.test(exchange.body);
    if (exchange !== undefined && !isNewBrowser && (isAlreadyLoggedIn(exchange) || isGuarded)) {
      const restore = credentials.clearCookies();
      const isIn = yield* this.logIn(true);
      if (!isIn) restore();
      return isIn;
    }
    if (exchange === undefined || !succeeded(exchange) || needsLogin(exchange)) return false;
    if (!credentials.takeTokens(exchange)) {
      // A login without a password, or with a second factor, continues by mail.
      const secret = yield* this.secret(SECOND);
      if (secret !== undefined) yield* this.confirm(secret);
      if (credentials.token === undefined && !('cookie' in credentials.headers('/', shared.transport.date)))
        return false;
    }
    this.session.hasEnded = false;
    yield* this.attempt('csrf');
    return true;
  }

  private secret(patience: Micros): Task<MailSecret | undefined> {
    return this.session.mail(this.session.identity.email, patience, secretIn);
  }

  private withSecret(operation: ApiOperation, { parameters, token, code }: MailSecret): readonly Fields[] {
    const known = this.known(operation);
    const isOnly = operation.fields.length === 1;
    return [token ?? code, code ?? token].map((value) => {
      if (lacksSchema(operation)) return { ...(value === token ? { token } : { ...known, code }), ...parameters };
      const own = fieldsOf(operation, (name, isInPath) => {
        if (Object.hasOwn(parameters, name)) return parameters[name];
        if (!(SECRET.test(name) || isOnly || (isInPath && !(name in known)))) return undefined;
        const type = operation.fields.find((one) => one.name === name)?.schema['type'];
        return type === 'number' || type === 'integer' ? Number(value) : value;
      });
      return { ...known, ...own };
    });
  }

  /** A link usually leads to a front end, which passes its token to the API. Otherwise the service handles the link. */
  private *confirm(secret: MailSecret): Task<boolean> {
    const { session } = this;
    const { link, token = '' } = secret;
    let exchange = yield* this.attempt('confirm', (operation) => this.withSecret(operation, secret));
    if (link !== undefined && !session.shared.proven.has('confirm')) {
      const path = link.replace(/^https?:\/\/[^/]*|[?#].*/g, '').replace(token, '{token}');
      const route = `GET ${path.replace(/\/(?!v\d\b)[^/]*\d[^/]*/g, '/{id}')}`;
      const request = { route, method: 'GET', path: link, headers: {}, generated: true };
      exchange = yield* session.send(request, { phase: 'login' });
    }
    if (exchange === undefined || !succeeded(exchange)) return false;
    session.credentials.takeTokens(exchange);
    return true;
  }

  /** Tries the operations of a role and their variants until one succeeds. Later sessions use only that one. */
  private *attempt(role: AuthRole, variantsOf: Variants = () => [{}]): Task<Exchange | undefined> {
    const { shared } = this.session;
    const proven = shared.proven.get(role);
    let last: Exchange | undefined;
    for (const operation of proven ? [proven[0]] : (shared.auth.get(role) ?? []).slice(0, MAX_CANDIDATES)) {
      const variants = variantsOf(operation);
      const before = { ...operation };
      const texts = variants.map((one) => JSON.stringify(Object.entries(one).sort()));
      for (const [i, fields] of variants.entries()) {
        if (proven ? i !== proven[1] : texts.indexOf(texts[i] as string) < i) continue;
        if (shared.backoff(operation.route) > 2 * SECOND) return last;
        yield* shared.transport.sleep(shared.backoff(operation.route));
        last = yield* this.send(role, operation, fields);
        if (role === 'signUp' && correctSignUp(this.session, last)) {
          last.isSuperseded = true;
          this.profile.clear();
          return yield* this.attempt(role, variantsOf);
        }
        // Observed fields replace the guessed ones, and with them the variants.
        const variant = lacksSchema(before) && !lacksSchema(operation) ? 0 : i;
        if (succeeded(last)) shared.proven.set(role, [operation, variant]);
        else if (last.isSuperseded === true) {
          if (last.status === undefined) yield* shared.transport.awaitRestart(last.url);
          return yield* this.attempt(role, variantsOf);
        }
        if (succeeded(last) || last.status === undefined || last.status === 429) return last;
      }
    }
    return last;
  }

  /** A sign-up or a login that has never worked is also tried without optional fields. */
  private send(role: AuthRole, operation: ApiOperation, fields: Fields): Task<Exchange> {
    const { proven, settings } = this.session.shared;
    const sendWithout = (omitted: readonly string[]): Task<Exchange> => {
      for (const name of omitted) this.profile.delete(name);
      const kept = Object.fromEntries(Object.entries(fields).filter(([name]) => !omitted.includes(name)));
      return this.sendRepaired(role, operation, kept, role === 'signUp' ? MAX_REPAIRS : 1);
    };
    const isEntry = role === 'signUp' || role === 'login';
    if (!isEntry || proven.has(role)) return sendWithout([]);
    // A login, or a sign-up with a fixed name, is usually rejected because of the account.
    const isNewAccount = role === 'signUp' && !['email', 'username'].some((name) => name in settings.values);
    return omittingOptionalFields(this.session, operation, isNewAccount, sendWithout);
  }

  /** Repeats a request while the service's validation messages change it. */
  private *sendRepaired(role: AuthRole, operation: ApiOperation, fields: Fields, maxRepairs: number): Task<Exchange> {
    const { session, phase } = this;
    const { refreshToken: token } = session.credentials;
    let last: Exchange | undefined;
    for (let repairs = 0; ; repairs++) {
      const source = (session.user as ApiUser).request(operation, session.random, fields);
      const request = generated(source);
      if (last !== undefined && last.request.path === request.path && last.request.body === request.body) return last;
      if (role === 'signUp')
        for (const [path, value] of scalarsIn(source.data)) this.profile.set(path.replace(/.*\./, ''), value);
      const mayRepeat = role === 'signUp' || role === 'confirm';
      last = yield* mayRepeat ? session.perform(request, phase) : session.send(request, { phase });
      if (role === 'refresh' && token && needsLogin(last)) last = yield* session.send(request, { phase, token });
      // Some services set their CSRF cookie only when they reject a request.
      if (last.status === 403 && /[cx]srf/i.test(String(last.headers?.['set-cookie'])))
        last = yield* session.send(request, { phase });
      const isInvalid = (last.status === 400 || last.status === 422) && last.retryOf === undefined;
      // A sign-up that has never worked may lack a field that the document calls optional.
      const { knowledge, proven } = session.shared;
      const mayLack = role === 'signUp' && last.status === 500 && knowledge.keys !== undefined && !proven.has(role);
      // The even variants from 2 on make up an optional id.
      if (mayLack) knowledge.of(operation).variant = 2 * (repairs + 1);
      if (!(isInvalid || mayLack) || repairs === maxRepairs || last.isSuperseded === true) return last;
    }
  }
}
