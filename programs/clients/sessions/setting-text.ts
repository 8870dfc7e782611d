/** Writes a setting that advice asks the user to paste. It is in backticks, and valid as YAML and as TypeScript. */
import { isRecord } from '../../../sim/base/objects.ts';
import type { Exchange } from './exchange.ts';
import type { Shared } from './shared.ts';
import { ABOUT_ORIGIN } from './transport.ts';

function literal(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(literal).join(', ')}]`;
  if (!isRecord(value))
    return /^[^'\\]*$/.test(String(value)) && typeof value === 'string' ? `'${value}'` : JSON.stringify(value);
  const entries = Object.entries(value).map(
    ([key, one]) => `${/^\w+$/.test(key) ? key : literal(key)}: ${literal(one)}`,
  );
  return `{ ${entries.join(', ')} }`;
}

/** A gap that the user must fill is in angle brackets. */
export const setting = (name: string, value: unknown): string => `\`${name}: ${literal(value)}\``;

/** Returns the advice for a denial that a header explains: the response names it, or the document requires a key that has no value. */
export function headerAdvice(
  { body }: Pick<Exchange, 'body'>,
  { api, settings, hasLoggedIn }: Shared,
): string | undefined {
  if (ABOUT_ORIGIN.test(body))
    return `it does not accept its own origin, so set ${setting('headers', { origin: '<the URL of the front end>' })}`;
  const isLacking = (name: string): boolean => !(name.toLowerCase() in settings.headers) && !(name in settings.values);
  const named = /\b(x-[\w-]+|referer)\b/i.exec(body)?.[1];
  // After a login, the document's header has the token.
  const required = api?.security.find(
    (one) => !hasLoggedIn && one.in === 'header' && !/^authorization$/i.test(one.name),
  );
  const header = [named, required?.name].find((name) => name !== undefined && isLacking(name));
  const reason = header === named ? 'it names a header' : 'the document requires a key';
  return header && `${reason}, so set ${setting('headers', { [header.toLowerCase()]: '<its value>' })}`;
}
