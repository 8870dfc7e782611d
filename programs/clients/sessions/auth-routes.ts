/** Recognises the operations that manage accounts and sessions, by their paths, ids and fields. */
import type { ApiOperation } from '../openapi/api.ts';

export type AuthRole =
  | 'csrf'
  | 'signUp'
  | 'confirm'
  | 'resend'
  | 'login'
  | 'refresh'
  | 'logout'
  | 'forgot'
  | 'reset'
  | 'password'
  | 'profile'
  | 'close';

export const PASSWORD = /passw|pwd|^pass$/i;

const words = (text: string): string =>
  text
    .replace(/\{.*?\}/g, '')
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replace(/[^a-z\d]+/g, ' ')
    .trim();

/** These need another party or device. */
const EXTERNAL =
  /\b(google|facebook|apple|twitter|github|saml|sso|oidc|ldap|callback|2fa|mfa|totp|two factor|webauthn|passkey)\b/;

/** The facts about an operation that the rules use. */
interface Candidate {
  /** The words of its path or of its id. */
  readonly name: string;
  readonly method: string;
  /** Whether its path suggests that it changes a session or credentials. */
  readonly auth: boolean;
  /** Whether `auth` is set, or it is below a path such as `/auth`. */
  readonly isNearAuth: boolean;
  readonly hasPassword: boolean;
  readonly hasBody: boolean;
  readonly hasParameter: boolean;
}

type Rule = (candidate: Candidate) => AuthRole | undefined;

const csrfToken: Rule = ({ name }) => (/[cx]srf/.test(name) ? 'csrf' : undefined);

const namedLogout: Rule = ({ name }) => (/\b(log|sign) ?(out|off)\b/.test(name) ? 'logout' : undefined);

const deletedSession: Rule = ({ name, auth }) =>
  auth && /(sessions?|tokens?|login|auth)$/.test(name) ? 'logout' : undefined;

const deletedAccount: Rule = ({ auth, hasParameter }) => (auth && !hasParameter ? 'close' : undefined);

const tokenRefresh: Rule = ({ name, isNearAuth }) =>
  isNearAuth && /\b(refresh|renew)/.test(name) ? 'refresh' : undefined;

/** Both steps may be called "reset". Only the second has the new password. */
const passwordRecovery: Rule = ({ name, isNearAuth, hasPassword, hasBody }) => {
  if (!(isNearAuth || /password/.test(name)) || !/\b(forgot|forget|reset|recover)/.test(name)) return undefined;
  return hasPassword || (!hasBody && !/forg|request/.test(name)) ? 'reset' : 'forgot';
};

const mailConfirmation: Rule = ({ name, isNearAuth }) => {
  if (!(isNearAuth || /mail\b/.test(name)) || !/\b(confirm|verif|activat)/.test(name)) return undefined;
  return /\b(re)?send|request/.test(name) ? 'resend' : 'confirm';
};

const namedSignUp: Rule = ({ name, isNearAuth, hasPassword }) =>
  (isNearAuth || hasPassword) && /\b(register|registrations?|sign ?up|join)\b/.test(name) ? 'signUp' : undefined;

const namedLogin: Rule = ({ name }) => (/\b((log|sign) ?in|authenticate)\b/.test(name) ? 'login' : undefined);

/** `POST /sessions` is a login if it has a password, or while its fields are unknown. */
const createdSession: Rule = ({ name, auth, hasPassword, hasBody }) =>
  (hasPassword || (auth && !hasBody)) && /\b(sessions?|tokens?|auth\w*|local)$/.test(name) ? 'login' : undefined;

/** `POST /users` is a sign-up if it has a password, or while its fields are unknown. */
const createdAccount: Rule = ({ name, hasPassword, hasBody }) =>
  (hasPassword || !hasBody) && /\b(user|account|customer|member)s?( create)?$/.test(name) ? 'signUp' : undefined;

const passwordChange: Rule = ({ name, auth }) => (auth && /password/.test(name) ? 'password' : undefined);

const profileChange: Rule = ({ name, auth }) =>
  auth && /\b(me|profile|user|account)$/.test(name) ? 'profile' : undefined;

/** The first rule that returns a role decides. */
function rulesFor({ method, hasParameter }: Candidate): readonly Rule[] {
  if (method === 'GET') return [csrfToken, namedLogout, tokenRefresh, mailConfirmation];
  if (method === 'DELETE') return [namedLogout, deletedSession, deletedAccount];
  // These may have a token in their path. Any other parameter selects a resource, and not the caller's account.
  const withToken = [namedLogout, tokenRefresh, passwordRecovery, mailConfirmation];
  if (hasParameter) return withToken;
  const entries = method === 'POST' ? [namedSignUp, namedLogin, createdSession, createdAccount] : [];
  return [...withToken, ...entries, passwordChange, profileChange];
}

function roleIn(name: string, { method, auth, fields, path }: ApiOperation): AuthRole | undefined {
  const candidate: Candidate = {
    name,
    method,
    auth,
    isNearAuth: auth || /\bauth/.test(words(path)),
    hasPassword: fields.some((one) => PASSWORD.test(one.name)),
    hasBody: fields.some((one) => one.in === 'body'),
    hasParameter: path.includes('{'),
  };
  return rulesFor(candidate)
    .map((rule) => rule(candidate))
    .find(Boolean);
}

/** Returns the operations of each role, the most likely first. */
export function authRoutesOf(operations: readonly ApiOperation[]): ReadonlyMap<AuthRole, readonly ApiOperation[]> {
  const rank = ({ path, security }: ApiOperation): number =>
    path.length +
    (/admin|staff/i.test(path) ? 400 : 0) +
    (/regist|sign|log-?in/i.test(path) ? 0 : 200) +
    (security.length > 0 ? 100 : 0);
  const routes = new Map<AuthRole, ApiOperation[]>();
  for (const operation of operations.toSorted((a, b) => rank(a) - rank(b))) {
    if (EXTERNAL.test(words(operation.path))) continue;
    const role =
      roleIn(words(operation.path), operation) ?? (operation.auth ? roleIn(words(operation.id), operation) : undefined);
    if (role !== undefined) routes.set(role, [...(routes.get(role) ?? []), operation]);
  }
  return routes;
}
