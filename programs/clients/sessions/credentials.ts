/** The cookies and tokens of a session. Cookies ignore `Domain` and `Secure`, which describe the production site. */
import type { ApiSecurity } from '../openapi/api.ts';
import { libraries } from '../openapi/load-libraries.ts';
import type { Exchange } from './exchange.ts';
import { percentDecoded, scalarsIn } from './template.ts';
import { parseJson } from '../../../sim/base/values/json-text.ts';

interface Cookie {
  readonly name: string;
  readonly value: string;
  readonly path: string;
  /** In milliseconds since 1970. */
  readonly expires: number;
}

const CSRF = /[cx]srf/i;
const JWT = /^eyJ[\w-]+\.[\w-]+\.[\w-]*$/;
/** The paths at which a response may have its access token, best first. */
const TOKEN_PATHS = [/access[-_.]?token(\.token|\.value)?$/i, /(token|jwt|bearer|authorization|\baccess)$/i];
const OTHER_TOKEN = /refresh|[cx]srf|verif|confirm|activat|reset|device|push/i;

const header = (name: string, prefix = ''): ApiSecurity => ({ in: 'header', name, prefix });

/** The usual ways to send a token, for documents that declare none or leave out the prefix. */
export const SCHEMES: readonly (readonly ApiSecurity[])[] = [
  [header('authorization', 'Bearer ')],
  [header('authorization', 'Token ')],
  [header('authorization'), header('x-access-token'), header('x-auth-token')],
  [header('authorization', 'JWT ')],
];

export class Credentials {
  token: string | undefined;
  refreshToken: string | undefined;
  apiKey: string | undefined;
  /** Set once a prepared row has caused a login. A restore that undoes the row must then undo the token too. */
  dependsOnRows = false;
  private csrf: string | undefined;
  private readonly cookies = new Map<string, Cookie>();

  cookie(name: string): string | undefined {
    return [...this.cookies.values()].findLast((one) => one.name === name)?.value;
  }

  /** Forgets the cookies, as a new browser would. Returns a function that restores them. */
  clearCookies(): () => void {
    const restore = this.cookieSetter();
    this.cookies.clear();
    return restore;
  }

  /** Returns a function that restores exactly the present cookies. */
  saveCookies(): () => void {
    const set = this.cookieSetter();
    const { token } = this;
    return () => {
      if (this.dependsOnRows) this.token = token;
      this.cookies.clear();
      set();
    };
  }

  /** Returns a function that gives the present cookies their values again, and keeps any others. */
  private cookieSetter(): () => void {
    const cookies = [...this.cookies];
    const { csrf } = this;
    return () => {
      for (const [key, cookie] of cookies) this.cookies.set(key, cookie);
      this.csrf = csrf;
    };
  }

  /** Returns the cookies and the CSRF token for a request. */
  headers(pathname: string, now: number): Record<string, string> {
    const cookies = [...this.cookies.values()].filter(
      ({ path, expires }) => expires > now && `${pathname}/`.startsWith(path.replace(/\/?$/, '/')),
    );
    const csrf = this.csrfToken(now, cookies);
    return {
      ...(cookies.length > 0 && { cookie: cookies.map(({ name, value }) => `${name}=${value}`).join('; ') }),
      ...(csrf !== '' && { 'x-csrf-token': csrf, 'x-xsrf-token': csrf }),
    };
  }

  /** Returns the latest CSRF token in a response or in one of `cookies`, or an empty string. */
  csrfToken(now: number, cookies: readonly Cookie[] = [...this.cookies.values()]): string {
    // A cookie named `_csrf` may hold the secret, and one named `XSRF-TOKEN` the token.
    const named = (pattern: RegExp): string | undefined =>
      cookies.find(({ name, expires }) => expires > now && pattern.test(name))?.value;
    return this.csrf ?? percentDecoded(named(/[cx]srf.?token/i) ?? named(CSRF) ?? '');
  }

  /** Keeps the cookies and the CSRF token of any response. */
  observe({ headers = {}, body, url }: Exchange, now: number): void {
    for (const line of [headers['set-cookie'] ?? []].flat()) {
      const cookie = cookieFrom(line, url, now);
      if (cookie === undefined) continue;
      if (/[cx]srf.?token/i.test(cookie.name) && cookie.value !== this.cookie(cookie.name)) this.csrf = undefined;
      this.cookies.set(`${cookie.name};${cookie.path}`, cookie);
    }
    const field = CSRF.test(url.pathname)
      ? /"\w*(?:token|srf)":\s*"([^"]+)"/i
      : /"_?[cx]srf_?(?:token)?":\s*"([^"]+)"/i;
    const tag = /<(?:meta|input)\b[^<>]*[cx]srf[^<>]*>/i.exec(body)?.[0] ?? '';
    const inBody = (field.exec(body) ?? /(?:content|value)=["']([^"']+)/.exec(tag))?.[1];
    this.csrf = (headers['x-csrf-token'] as string | undefined) ?? inBody ?? this.csrf;
    this.apiKey = /"api_?key":\s*"([\w.-]+)"/i.exec(body)?.[1] ?? this.apiKey;
  }

  /** Keeps the tokens in the response to a login. Returns whether it has a token or sets a cookie. */
  takeTokens({ headers = {}, body }: Exchange): boolean {
    const strings = [...scalarsIn(parseJson(body) ?? body.trim()), ...Object.entries(headers)].flatMap(
      ([path, value]) =>
        typeof value === 'string' && value !== '' ? [{ path, value: value.replace(/^(Bearer|Token|JWT) /i, '') }] : [],
    );
    const found = accessTokenAmong(strings);
    this.token = found?.value ?? this.token;
    this.refreshToken = strings.find(({ path }) => /refresh([-_.]?token)*$/i.test(path))?.value ?? this.refreshToken;
    return found !== undefined || headers['set-cookie'] !== undefined;
  }
}

/** Returns the string of a login's response that is most likely its access token. */
export function accessTokenAmong<T extends { path: string; value: string }>(strings: readonly T[]): T | undefined {
  const candidates = strings.filter(({ path }) => !OTHER_TOKEN.test(path));
  const [found] = [
    ...TOKEN_PATHS.flatMap((pattern) => candidates.filter(({ path }) => pattern.test(path))),
    ...candidates.filter(({ value }) => JWT.test(value)),
    ...candidates.filter(({ path, value }) => /^(data)?$|key$|session_?id$/i.test(path) && /^\S{16,}$/.test(value)),
  ];
  return found;
}

function cookieFrom(line: string, url: URL, now: number): Cookie | undefined {
  const [cookie] = libraries().parseSetCookie([line], { decodeValues: false, silent: true });
  if (!cookie?.name) return undefined;
  const { name, value, path, maxAge, expires } = cookie;
  return {
    name,
    value,
    path: path?.startsWith('/') ? path : url.pathname.replace(/\/[^/]*$/, '') || '/',
    expires: maxAge === undefined ? (expires?.getTime() ?? Infinity) : now + maxAge * 1000,
  };
}
