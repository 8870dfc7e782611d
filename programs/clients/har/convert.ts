/** Converts the requests of a recording to the `login` and `steps` of sessions. */
import { isRecord } from '../../../sim/base/objects.ts';
import { isCredential } from '../../../sim/secrets/request-values.ts';
import type { Secret } from '../../../sim/secrets/values.ts';
import { accessTokenAmong } from '../sessions/credentials.ts';
import type { HttpRequestStep, HttpSessionOptions, HttpStep } from '../sessions/options.ts';
import { routeOf } from '../sessions/step-resources.ts';
import { percentDecoded, placeholdersIn } from '../sessions/template.ts';
import { accountRoleOf, loginLength } from './accounts.ts';
import { changesData, type Call } from './calls.ts';
import { BRACES, stepOf } from './fields.ts';
import { Linker, TOKEN_HEADER, type LinkOptions } from './linker.ts';
import { hostKey, type Selection } from './select.ts';
import { sourcesOf } from './sources.ts';

export interface Script {
  /** It is empty if the recording has no login, or the option `login` replaces it. */
  readonly login: readonly HttpStep[];
  readonly steps: readonly HttpStep[];
  readonly values: Readonly<Record<string, unknown>>;
  /** The headers that carry the token, unless it is a bearer token. */
  readonly headers: Readonly<Record<string, string>>;
  /** Whether the recording does not show how the token is sent, as in Chrome's sanitised export. */
  readonly lacksScheme: boolean;
  readonly secrets: readonly Secret[];
  readonly notes: readonly string[];
  /** The notes for a replay in which the service asks for a login. A sanitised export shows no credentials. */
  readonly loginNotes: readonly string[];
}

export type Given = Pick<HttpSessionOptions, 'login' | 'values' | 'openapi'>;

/** With more steps than this, a session may not reach its last write within a run. */
const MANY_STEPS = 60;
const AFTER_LOGIN =
  'it starts after the login, so its credentials may not be valid: record the sign-up too, or set login';

const startsSession = (call: Call): boolean => ['signUp', 'login'].includes(accountRoleOf(call) ?? '');

/** Leaves out the requests that `login` replaces, and those that would lock out the sessions that share an account. */
function withoutAccountCalls(calls: readonly Call[], { login }: Given, notes: string[]): readonly Call[] {
  const length = loginLength(calls);
  const isReplaced = login !== undefined && !isRecord(login);
  const first = calls.find(startsSession);
  const isShared = login !== undefined || first === undefined || accountRoleOf(first) === 'login';
  const kept = calls.filter((call, i) => {
    const role = accountRoleOf(call);
    if (role === undefined) return true;
    // The session stays logged in, so that its resources can be read at the end of the run.
    if (role === 'logout') return i >= length && calls.slice(i).some(startsSession) && !isReplaced;
    if (role === 'password' && isShared)
      notes.push('a change of the password is dropped, because the users share one account');
    if (role === 'password') return !isShared;
    if (isReplaced && role === 'refresh') return false;
    return (
      i >= length ||
      login === undefined ||
      (!isReplaced &&
        role !== 'signUp' &&
        (role !== 'confirm' || first === undefined || accountRoleOf(first) === 'login'))
    );
  });
  return kept;
}

function linkOptionsOf(calls: readonly Call[], { login, values = {}, openapi = false }: Given): LinkOptions {
  const isReplaced = login !== undefined && !isRecord(login);
  const first = isReplaced ? undefined : calls.find(startsSession);
  const account = isRecord(login) ? Object.keys(login) : [];
  const isNew = first !== undefined && accountRoleOf(first) === 'signUp';
  // The recording may log in by e-mail address where `login` has a user name, or the other way round.
  const given = (...names: string[]): string | undefined => names.find((name) => isNew || account.includes(name));
  const identity = Object.entries({
    email: given('email', 'username'),
    username: given('username', 'email'),
    password: given('password'),
  });
  const fixed = [...Object.keys(values), ...account].filter(
    (name) => /^[\w.-]+$/.test(name) && !/^(email|username|password)$/.test(name),
  );
  return {
    first,
    identity: Object.fromEntries(identity.filter(([, name]) => name !== undefined)),
    fixed,
    hasToken: Array.isArray(login)
      ? (login as HttpStep[]).some(({ capture }) => capture?.['token'] !== undefined)
      : login !== false && openapi !== false && first === undefined,
  };
}

/** The session keeps the cookies that responses set. Returns a header only if the page has made a cookie from a response. */
function cookieHeaderOf(call: Call, linker: Linker): string | undefined {
  const cookies = [...(call.headers.get('cookie') ?? '').matchAll(/([\w.-]+)=([^;]+)/g)].flatMap(
    ([, name = '', value = '']) => {
      const link = linker.cookie(name, value, call) ?? linker.cookie(name, percentDecoded(value), call);
      return link === undefined ? [] : [{ name, ...link }];
    },
  );
  if (cookies.every(({ name }) => linker.cookieNames.has(name))) return undefined;
  return cookies.map(({ name, template }) => `${name}=${template()}`).join('; ');
}

/** Captures the tokens that logins return, for a recording from which the Authorization headers were removed. */
function guessTokens(calls: readonly Call[], linker: Linker): boolean {
  const logins = calls.filter((call) => ['signUp', 'login', 'confirm', 'refresh'].includes(accountRoleOf(call) ?? ''));
  const tokens = logins.flatMap((call) => {
    const strings = sourcesOf(call).filter(({ type, capture }) => type === 'string' && !/^cookie:| \//.test(capture));
    return (
      accessTokenAmong(strings.map((source) => ({ ...source, path: source.capture.replace(/^header:|^\$$/, '') }))) ??
      []
    );
  });
  for (const token of tokens) linker.captureToken(token, true);
  return tokens.length > 0;
}

/** Leaves out the reads that repeat one since the last write. In a long recording, it keeps one read of each route. */
function withoutRepeatedReads(steps: readonly (readonly [Call, HttpRequestStep])[]): ReadonlySet<Call> {
  const isLong = steps.length > MANY_STEPS;
  const seen = new Set<string>();
  const kept = new Set<Call>();
  for (const [call, step] of steps) {
    if (changesData(call) && !isLong) seen.clear();
    const key = JSON.stringify([step.service, isLong ? routeOf(step) : [step.request, step.body]]);
    if (changesData(call) || step.capture || step.set || !seen.has(key)) kept.add(call);
    seen.add(key);
  }
  return kept;
}

export function convert({ calls: recorded, services, notes: earlier }: Selection, given: Given): Script {
  const notes = [...earlier];
  const calls = withoutAccountCalls(recorded, given, notes);
  const options = linkOptionsOf(calls, given);
  const linker = new Linker(calls, options);
  const headers: Record<string, string> = {};
  const drafts = calls.map((call) => {
    const step = stepOf(
      call,
      (field) => linker.replace(field, call),
      (field, template) => linker.recorded.protect(field, template),
    );
    const cookie = cookieHeaderOf(call, linker);
    if (cookie !== undefined) step.headers['cookie'] = cookie;
    linker.received(call);
    // The session adds its token when it sends a request, so that a repetition after a new login has the new one.
    for (const [name, value] of Object.entries(step.headers)) {
      if (!TOKEN_HEADER.test(name) || !/^(\w+ )?\{\{token\}\}$/.test(value) || (headers[name] ??= value) !== value)
        continue;
      delete step.headers[name];
    }
    return step;
  });
  const showsToken = Object.keys(headers).length > 0 || calls.some((call) => call.headers.has('authorization'));
  const lacksScheme = !showsToken && guessTokens(calls, linker);
  if (Object.keys(headers).length === 1 && headers['authorization'] === 'Bearer {{token}}')
    delete headers['authorization'];
  const length = options.first === undefined ? 0 : loginLength(calls);
  const requests = calls.map((call, i) => {
    const { set, capture } = linker.additionsTo(call);
    const service = services.get(hostKey(call.url.host));
    const isNeeded = i < length && accountRoleOf(call) !== undefined;
    const step: HttpRequestStep = {
      ...(drafts[i] as HttpRequestStep),
      ...(service !== undefined && { service }),
      ...(Object.keys(set).length > 0 && { set }),
      ...(Object.keys(capture).length > 0 && { capture }),
      ...(!isNeeded && { optional: true }),
    };
    return [call, step] as const;
  });
  const kept = withoutRepeatedReads(requests);
  const stepsOf = (list: typeof requests): HttpStep[] =>
    list.flatMap(([call, step]) => (kept.has(call) ? [...linker.additionsTo(call).mail, step] : []));
  const login = stepsOf(requests.slice(0, length));
  const steps = stepsOf(requests.slice(length));
  const used = new Set(placeholdersIn([login, steps]));
  const values = Object.entries({ ...linker.recorded.values, [BRACES]: '{{' }).filter(([name]) => used.has(name));
  const lacksLogin = options.first === undefined && given.login === undefined && !options.hasToken;
  const showsLogin = recorded.some(isLoggedIn);
  if (lacksLogin && showsLogin) notes.push(AFTER_LOGIN);
  return {
    login,
    steps,
    values: Object.fromEntries(values),
    headers,
    lacksScheme,
    secrets: linker.recorded.secrets,
    notes: [...new Set(notes)],
    loginNotes: lacksLogin && !showsLogin ? [AFTER_LOGIN] : [],
  };
}

/** Whether a request has the credentials of a login. */
const isLoggedIn = ({ headers }: Call): boolean =>
  headers.get('authorization')?.startsWith('Bearer eyJ') === true ||
  [...(headers.get('cookie') ?? '').matchAll(/([\w.-]+)=/g)].some(
    ([, name = '']) => isCredential(name) && !/srf/i.test(name),
  );
