/** Decides which operations generated load must leave out. */
import { matchesWildcards, snakeCase } from '../../../sim/base/text.ts';
import type { ApiOperation } from './api.ts';

const SESSION =
  /(^|_)((log|sign)_?(in|out|up|off)|register|authenticate|oauth2?|oidc|sso|saml|2fa|mfa|t?otp|two_?fa(ctor)?|impersonate|refresh_?tokens?|tokens?_(refresh|renew|revoke)|(forgot|reset|change)_?password)(_|$)/;
const CREDENTIALS =
  /(^|_)(auth|authentication|password|(verify|confirm|change)_email|email_(verify|confirm|change)|verification)(_|$)|^(api_)?(v\d_)?((users?|me|account)_)?(sessions?|token|refresh|verify|confirm|activated?|deactivate|email)$/;

/** Whether a path denotes the caller's own account. */
export const isOwnAccount = (path: string): boolean => /\/(me|self|current|user|account|profile)\/?$/i.test(path);

/** Whether an operation starts or ends a session, changes credentials or deletes the caller's account. */
export function isAuth(method: string, path: string): boolean {
  const words = snakeCase(path.replace(/\{[^{}]*\}/g, ''));
  if (SESSION.test(words) || /(^|_)(delete_(account|me)|(me|account)_delete)$/.test(words)) return true;
  if (isOwnAccount(path) && method !== 'POST') return method === 'DELETE';
  if (method === 'DELETE' && /\/users\/?$/.test(path)) return true;
  return CREDENTIALS.test(words) && (method !== 'GET' || /refresh|verif|confirm|callback|activate/.test(words));
}

/** Whether a pattern such as `DELETE /users/*` or `/admin/*` matches, with or without the base path. */
export function isExcluded({ method, path }: ApiOperation, patterns: readonly string[], basePath = ''): boolean {
  const names = [path, basePath + path].flatMap((name) => [name, `${method} ${name}`]);
  return patterns.some((pattern) => names.some((name) => matchesWildcards(name.toLowerCase(), pattern.toLowerCase())));
}
