/** Selects the recorded requests that belong to the application, and the service that gets each. */
import { reportsFailure } from '../sessions/exchange.ts';
import { graphqlErrorsIn } from '../sessions/graphql.ts';
import { accountRoleOf } from './accounts.ts';
import { GUESSED_UPLOAD } from './bodies.ts';
import { changesData, headerOf, type Call } from './calls.ts';

const ASSET_TYPE = /^(script|style(sheet)?|image|font|media|audio|video|manifest|websocket|eventsource|preflight)$/;
const ASSET_MIME = /^(image|font|audio|video)\/|(java|ecma)script|text\/css|wasm|font-|event-stream/i;
const ASSET_PATH = /\.([cm]?js|[jt]sx|css|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|[ot]tf|wasm|webmanifest)$/i;
/** The paths of development servers, and of transports that keep state in a connection. */
const TOOLING =
  /^\/(@vite|@fs|@id|@react-refresh|__(vite|webpack|next)|_next\/|_nuxt\/|sockjs|\.well-known\/appspecific)|\/socket\.io\//;
const MAX_LISTED = 4;

const isAsset = ({ url, headers, resourceType, mimeType }: Call): boolean =>
  [resourceType, headers.get('sec-fetch-dest') ?? ''].some((type) => ASSET_TYPE.test(type)) ||
  ASSET_MIME.test(mimeType) ||
  (ASSET_PATH.test(url.pathname) && !mimeType.includes('json')) ||
  /\.map$|\/manifest\.json$/.test(url.pathname);

/** A redirect that repeats the request is followed by an entry with the same request. */
const isRepeated = ({ status, method }: Call): boolean =>
  status === 307 || status === 308 || (status === 301 && method === 'GET');

const isOfApplication = (call: Call): boolean =>
  !['OPTIONS', 'CONNECT'].includes(call.method) &&
  call.status !== 101 &&
  !TOOLING.test(call.url.pathname) &&
  !isRepeated(call) &&
  (changesData(call) || !isAsset(call));

function hasFailed(call: Call): boolean {
  const { status, graphql, url } = call;
  if (status < 200 || status >= 400) return true;
  if (graphql !== undefined) return graphqlErrorsIn(call.response() ?? '').length > 0;
  if (!changesData(call)) return false;
  // A form sends the user back to the login page after a mistyped password.
  const next = URL.parse(headerOf(call, 'location') ?? '/\0', url.href);
  return reportsFailure(call.response() ?? '') || (accountRoleOf(call) === 'login' && next?.pathname === url.pathname);
}

/** Returns `host` or `host:port`, with one spelling for the loopback address. */
export const hostKey = (host: string): string =>
  host
    .toLowerCase()
    .replace(/^(127\.0\.0\.1|\[::1\]|0\.0\.0\.0)(?=:|$)/, 'localhost')
    .replace(/:(80|443)$/, '');

const listOf = (items: readonly string[]): string =>
  items.slice(0, MAX_LISTED).join(', ') + (items.length > MAX_LISTED ? ` and ${items.length - MAX_LISTED} more` : '');

/** Returns the host of the application. Analytics can get more writes, but run neither locally nor on the page's site. */
function mainHost(byHost: ReadonlyMap<string, readonly Call[]>, target: URL): string | undefined {
  const siteOf = (host: string): string => host.replace(/:\d+$/, '').split('.').slice(-2).join('.');
  const [first = ''] = byHost.keys();
  const ranks = [...byHost].map(([host, calls]) => {
    const writes = calls.filter(changesData).length;
    const rank = [
      host === hostKey(target.host),
      /^(.*\.)?localhost(:|$)/.test(host) || siteOf(host) === siteOf(first),
      writes > 0,
      host === `localhost:${target.port}`,
      calls.some((call) => accountRoleOf(call) !== undefined),
      writes,
      calls.filter(({ mimeType }) => mimeType.includes('json')).length,
    ];
    return { host, rank: rank.map(Number) };
  });
  ranks.sort((a, b) => a.rank.map((one, i) => (b.rank[i] as number) - one).find((gap) => gap !== 0) ?? 0);
  return ranks[0]?.host;
}

export interface Selection {
  readonly calls: readonly Call[];
  /** The service of each recorded host that is kept. It is undefined for the one that stands for the load's `url`. */
  readonly services: ReadonlyMap<string, string | undefined>;
  readonly notes: readonly string[];
}

/** `hosts` maps recorded hosts to services. Unless one of these got a write, the busiest other host stands for `target`. */
export function select(all: readonly Call[], hosts: Readonly<Record<string, string>>, target: URL): Selection {
  const candidates = all.filter(isOfApplication);
  const hostOf = ({ url }: Call): string => hostKey(url.host);
  const byHost = Map.groupBy(candidates, hostOf);
  const services = new Map<string, string | undefined>(
    Object.entries(hosts).flatMap(([host, service]) => (byHost.has(hostKey(host)) ? [[hostKey(host), service]] : [])),
  );
  const hasWrite = candidates.some((call) => services.has(hostOf(call)) && changesData(call));
  const main = hasWrite ? hostKey(target.host) : mainHost(byHost, target);
  if (main !== undefined && byHost.has(main) && !services.has(main)) services.set(main, undefined);
  const own = candidates.filter((call) => services.has(hostOf(call)));
  const failed = new Set(own.filter(hasFailed));
  const incomplete = new Set(own.filter((call) => call.lacksBody && !failed.has(call)));
  const calls = own.filter((call) => !failed.has(call) && !incomplete.has(call));
  const note = (problem: string, items: readonly string[]): string[] =>
    items.length === 0 ? [] : [`${problem}: ${listOf([...new Set(items)])}`];
  // A path may have a token, so the notes name only its start.
  const names = (list: Iterable<Call>): string[] =>
    [...list].map(({ method, url }) => `${method} ${url.pathname.replace(/\/[^/]{16,}.*/, '/…')}`);
  const notes = [
    ...note(
      'requests to other hosts are dropped',
      [...byHost.keys()].filter((host) => !services.has(host)),
    ),
    ...note('writes that failed in the recording are dropped', names([...failed].filter(changesData))),
    ...note(
      'uploads whose form was not recorded send one image named file',
      names(calls.filter(({ body }) => body?.kind === 'multipart' && body.fields === GUESSED_UPLOAD)),
    ),
    ...note(
      'forms whose redirect was not recorded are missing before',
      names(
        calls.filter(
          ({ method, body, headers }) => method === 'GET' && body !== undefined && !headers.has('content-type'),
        ),
      ),
    ),
    ...note('requests whose body is binary or was not recorded are dropped', names(incomplete)),
    ...note(
      'ids cannot be taken from responses whose content was not recorded',
      names(calls.filter((call) => call.mimeType.includes('json') && call.response() === undefined)),
    ),
  ];
  return { calls, services, notes };
}
