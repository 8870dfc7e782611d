/** Recognises the recorded requests that manage accounts, and the credentials in them. */
import { snakeCase } from '../../../sim/base/text.ts';
import { PASSWORD } from '../sessions/auth-routes.ts';
import { changesData, type Call } from './calls.ts';
import { fieldsOf, wordsOf, type Field } from './fields.ts';

export type AccountRole = 'signUp' | 'confirm' | 'login' | 'refresh' | 'logout' | 'password';
export type IdentityPart = 'email' | 'username' | 'password';

const USERNAME = /^(user_?name|user|login|handle|nick(name)?|identifier|.*_or_.*name|.*name_or_.*)$/;

export const isEmail = (value: string): boolean => value.length < 255 && /^[^\s@/:]+@[\w.-]+$/.test(value);

export function identityPartOf({ name, value, place, type }: Field): IdentityPart | undefined {
  if (place === 'path' || place === 'header' || place === 'text' || value === '' || type === 'number') return undefined;
  if (PASSWORD.test(name)) return 'password';
  return isEmail(value) ? 'email' : USERNAME.test(snakeCase(name)) ? 'username' : undefined;
}

type Identity = Readonly<Partial<Record<IdentityPart, string>>>;

/** Linking asks for the identity of a request once for each of its fields. */
const identities = new WeakMap<Call, Identity>();

/** Returns the first value of each part of an identity that a request has. */
export function identityIn(call: Call): Identity {
  const known = identities.get(call);
  if (known !== undefined) return known;
  const parts = fieldsOf(call).flatMap((field) => {
    const part = identityPartOf(field);
    return part === undefined ? [] : [[part, field.value] as const];
  });
  const identity = Object.fromEntries(parts.reverse());
  identities.set(call, identity);
  return identity;
}

export function accountRoleOf(call: Call): AccountRole | undefined {
  const words = wordsOf(call);
  if (/_(log|sign)_?(out|off)_/.test(words)) return 'logout';
  if (call.method === 'DELETE') return /_(sessions?|tokens?|login)(_me|_current)?_$/.test(words) ? 'logout' : undefined;
  const { email, username, password } = identityIn(call);
  const isOfAccounts = /_(auth\w*|users?|accounts?|e?mail|otp|magic|login|signup|register)_/.test(words);
  const isConfirmation = /_(confirm|verif|activat|magic)/.test(words);
  // `/confirm/…` confirms an account, and `/orders/1/confirm` does not.
  if (isConfirmation && (isOfAccounts || /^(_api|_v\d)*_(confirm|verif|activat)[a-z]*_(?!order|pay)/.test(words)))
    return 'confirm';
  if (!changesData(call) && (password === undefined || call.graphql === undefined)) return undefined;
  if (/_(refresh|renew)_/.test(words) && /_(auth\w*|tokens?|sessions?)_|^(_api|_v\d)*_refresh_$/.test(words))
    return 'refresh';
  if (/_password_/.test(words) && !/_(log|sign)_?(in|up)_/.test(words)) return 'password';
  if (/^(PUT|PATCH)$/.test(call.method) || /^_(update|change)_/.test(words))
    return password !== undefined && /_(me|users?|account|profile)_/.test(words) ? 'password' : undefined;
  const hasName = email !== undefined || username !== undefined;
  if (/_((log|sign)_?in|authenticate)_/.test(words)) return 'login';
  if (
    /_(register|registrations?|sign_?up|join)_/.test(words) &&
    (password !== undefined || (hasName && isOfAccounts && !/_\d+_/.test(words)))
  )
    return 'signUp';
  if (password === undefined) return undefined;
  if (/_(user|account|customer|member)s?(_create|_new)?_$/.test(words)) return 'signUp';
  return hasName && /_(sessions?|tokens?|auth\w*|local|credentials)_/.test(words) ? 'login' : undefined;
}

/** Whether a request names an account other than the one that `first` names. */
export function isOtherAccount(call: Call, first: Call): boolean {
  const namesIn = (one: Call): string[] => {
    const { email, username } = identityIn(one);
    return [email, username].flatMap((name) => name?.toLowerCase() ?? []);
  };
  const own = namesIn(first);
  const names = namesIn(call);
  return own.length > 0 && names.length > 0 && !names.some((name) => own.includes(name));
}

/** Returns the number of requests at the start that sign the first user up and in. It is 0 if another write precedes them. */
export function loginLength(calls: readonly Call[]): number {
  let first: Call | undefined;
  let length = 0;
  for (const [i, call] of calls.entries()) {
    const role = accountRoleOf(call);
    if (role === 'signUp' || role === 'login' || role === 'confirm') {
      first ??= call;
      if (isOtherAccount(call, first)) break;
      length = i + 1;
    } else if (changesData(call) && role === undefined && !/_(auth|[cx]srf)_/.test(wordsOf(call))) break;
  }
  return length;
}
