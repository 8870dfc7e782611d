/** Chooses the setting that would unblock an operation, from the evidence of its rejection. */
import { isRecord } from '../../../sim/base/objects.ts';
import type { Table } from '../openapi/catalogue.ts';
import { stem } from '../openapi/names.ts';
import { lookupsIn } from '../rows/lookups.ts';
import { accessTokenAmong } from '../sessions/credentials.ts';
import { succeeded, type Exchange } from '../sessions/exchange.ts';
import { headerAdvice, setting } from '../sessions/setting-text.ts';
import type { Shared } from '../sessions/shared.ts';
import { scalarsIn } from '../sessions/template.ts';
import { isByToken } from './remedies.ts';
import type { Attempt } from './story.ts';
import { parseJson } from '../../../sim/base/values/json-text.ts';

const MAX_FIELDS = 3;

/** Returns the login at another table of accounts, modelled on the login that has worked. */
function loginAt(table: Table | undefined, { auth, log, proven }: Shared): object | undefined {
  const usual = log.exchanges.find((one) => one.request.route === proven.get('login')?.[0].route && succeeded(one));
  const others = (auth.get('login') ?? []).filter(({ route }) => route !== usual?.request.route);
  const named = others.find(({ path }) => table !== undefined && path.toLowerCase().includes(stem(table.name)));
  const route = (named ?? (usual && others[0]))?.route ?? (table && `POST <the login of ${table.name}>`);
  if (route === undefined) return undefined;
  const sent = parseJson(String(usual?.request.body));
  const fields = isRecord(sent) ? Object.keys(sent) : ['email', 'password'];
  // The catalogue never has the values of a column with secrets.
  const body = Object.fromEntries(fields.map((name) => [name, table?.seeds[0]?.[name] ?? `<${name}>`]));
  const strings = scalarsIn(parseJson(usual?.body ?? '')).map(([path, value]) => ({ path, value: String(value) }));
  const token = accessTokenAmong(strings)?.path;
  return { request: route, body, ...(token && { capture: { token } }) };
}

function denialAdvice(attempt: Attempt | undefined, shared: Shared): string {
  const lookups = lookupsIn(attempt?.statements ?? [], shared.knowledge.keys?.tables ?? []);
  const table = lookups.findLast((one) => one.isEmpty && attempt && isByToken(one, attempt))?.table;
  const login = loginAt(table, shared);
  const reason = table === undefined ? 'the service has another login' : `it looks for the caller in ${table.name}`;
  if (login !== undefined) return `${reason}, so set ${setting('login', [login])}`;
  const account = { email: '<an account with that right>', password: '<its password>' };
  return `set ${setting('login', account)}, or list \`steps\` with another \`user\` and set \`explore\``;
}

/** `attempt` is absent if the exchange was only a repetition with further fields. */
export function adviceFor(exchange: Exchange, attempt: Attempt | undefined, shared: Shared): string {
  const { status = 0, body, request } = exchange;
  const fields = attempt?.rejectedFields.slice(0, MAX_FIELDS) ?? [];
  if (status === 401 || status === 403) return headerAdvice(exchange, shared) ?? denialAdvice(attempt, shared);
  if (status === 429) return "raise the service's rate limit";
  // The tags of an error page, such as `title`, are not fields.
  if (status === 404 && /^\s*<(!doctype|html)/i.test(body))
    return `check that the program has this route and its resource, or set ${setting('exclude', [request.route])}`;
  if (fields.length > 0)
    return `set ${setting('values', Object.fromEntries(fields.map((name) => [name, `<a valid ${name}>`])))}`;
  if (status >= 500) return "find the error in the program's output";
  const steps = setting('steps', [{ request: '<the request that prepares it>', body: {} }]).replace(
    /`$/,
    ', explore: true`',
  );
  return `it names no field of the request, so check the service's configuration, or set ${steps}`;
}
