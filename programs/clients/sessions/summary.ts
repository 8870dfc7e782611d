/** Reports which operations the sessions reached, why the others failed, and what would help. */
import { isRecord } from '../../../sim/base/objects.ts';
import { truncate } from '../../../sim/base/text.ts';
import { warning } from '../../../sim/base/diagnostics/warning.ts';
import { SET_UP_PROBLEMS, type ReportsSetUp, type SetUpProblems } from '../../../sim/check/core/set-up-problems.ts';
import { SESSION_SUMMARY } from '../../../sim/run/session-summary.ts';
import type { ReportsSessions, RouteSummary, SessionSummary } from '../../../sim/run/session-summary.ts';
import { isExcluded } from '../openapi/exclude.ts';
import { hadEffect, isWrite, succeeded, type Exchange } from './exchange.ts';
import { needsLogin } from './exchange.ts';
import { graphqlErrorsIn } from './graphql.ts';
import { mountWarnings } from './learning.ts';
import type { Session } from './session.ts';
import { headerAdvice, setting } from './setting-text.ts';
import type { Shared } from './shared.ts';
import { apiRoutesOf, routeOf } from './step-resources.ts';
import { placeholdersIn, scalarsIn } from './template.ts';
import { whyUnreachable } from './unreachable.ts';
import { unusedSettings } from './unused-settings.ts';
import { writeRoutesOf } from './writes.ts';
import { parseJson } from '../../../sim/base/values/json-text.ts';

/** A fault after this time, in microseconds, does not explain why a service has not started. */
const START_UP = 8_000_000;
const MAX_MESSAGE = 120;
const BOILERPLATE = /(^|\.)(time\w*|date|url|path|instance|method|status\w*|stack.*|trace.*|\w+_?id|(error)?name)$/i;

/** Returns the words of an error response. */
export function messageIn(body: string): string {
  const ofGraphql = graphqlErrorsIn(body).flatMap((one) => (isRecord(one) && one['message']) || []);
  const data = ofGraphql.length > 0 ? ofGraphql : parseJson(body);
  const parts = scalarsIn(data ?? body.replace(/<(head|style|script)\b[^]*?<\/\1>|<[^<>]*>/gi, ' '))
    .filter(([path, value]) => typeof value === 'string' && !BOILERPLATE.test(path))
    .map(([path, value]) => `${/^errors\.([a-z]\w*)/i.exec(path)?.[1] ?? ''} ${value as string}`.trim());
  const text = [...new Set(parts)].join('; ').replace(/\s+/g, ' ');
  return truncate(text, MAX_MESSAGE, MAX_MESSAGE);
}

/** Returns text such as ` (api.js:12)`, if the handler of a route was observed. */
export function handlerOf({ discovery }: Shared, route = ''): string {
  const line = discovery?.lineOf(route);
  return line === undefined ? '' : ` (${line})`;
}

/** Leaves out the denials that a guessed header has caused: the route has admitted a request without it. */
export function withoutProvokedDenials(exchanges: readonly Exchange[]): Exchange[] {
  const headersOf = ({ request }: Exchange): string[] => Object.keys(request.headers ?? {});
  const admitted = exchanges.filter((one) => isAuthenticated(one) && one.status !== 403);
  const accepted = new Set(admitted.flatMap(headersOf));
  const isProvoked = (one: Exchange): boolean =>
    admitted.length > 0 && [401, 403].includes(one.status ?? 0) && headersOf(one).some((name) => !accepted.has(name));
  return exchanges.filter((one) => !isProvoked(one));
}

const isAuthenticated = ({ status = 401 }: Exchange): boolean => status !== 401 && status !== 429 && status < 500;

/** Describes the most frequent failure. A response to a request with real ids says most. */
function failureOf(exchanges: readonly Exchange[]): Pick<RouteSummary, 'status' | 'reason'> {
  const own = withoutProvokedDenials(exchanges);
  const final = own.filter((one) => one.status !== undefined && (one.isSuperseded !== true || one === own.at(-1)));
  const answered = final.some(isAuthenticated) ? final.filter(({ status }) => status !== 401) : final;
  const linked = answered.filter(({ request }) => request.guessed !== true);
  const counts = new Map<number | undefined, number>();
  let usual: Exchange | undefined;
  for (const one of linked.length > 0 ? linked : answered) {
    counts.set(one.status, (counts.get(one.status) ?? 0) + 1);
    if ((counts.get(one.status) ?? 0) >= (counts.get(usual?.status) ?? 0)) usual = one;
  }
  if (usual?.status === undefined)
    return { reason: `no response (${exchanges.find(({ error }) => error !== undefined)?.error ?? 'the run ended'})` };
  // A 401 is followed by trials of other ways to send the token, whose rejections say nothing about the route.
  const { status } = usual;
  const { body } = status === 401 ? answered.find((one) => one.status === 401)! : usual;
  const lacksId = linked.length === 0 && (status === 404 || succeeded(usual));
  return { status, reason: `${status} ${lacksId ? 'no response provided an id for it' : messageIn(body)}`.trim() };
}

function routesOf(shared: Shared): RouteSummary[] {
  const { api, settings, log, auth } = shared;
  const writes = writeRoutesOf(shared);
  const unsent = new Map<string, string>();
  const recognised = [...auth.values()].flat();
  for (const one of api?.operations ?? []) {
    const kind = recognised.includes(one)
      ? 'no session needed or reached it'
      : 'it could lock the user out, or needs another party';
    const reason = one.streams
      ? 'its response is a stream'
      : one.auth
        ? kind
        : shared.isReplaying
          ? 'no schedule has replayed it'
          : 'the load ended first';
    unsent.set(one.route, isExcluded(one, settings.exclude, api?.basePath ?? '') ? 'excluded' : reason);
  }
  for (const step of [...(settings.loginSteps ?? []), ...settings.steps])
    if ('request' in step) unsent.set(routeOf(step), 'an earlier step did not succeed');
  const byRoute = new Map([...unsent.keys()].map((route): [string, Exchange[]] => [route, []]));
  for (const one of log.exchanges) {
    if (!byRoute.has(one.request.route)) byRoute.set(one.request.route, []);
    byRoute.get(one.request.route)?.push(one);
  }
  for (const [listed, route] of apiRoutesOf(settings.steps, api)) {
    if (listed === route) continue;
    byRoute.get(route)?.push(...(byRoute.get(listed) ?? []));
    byRoute.delete(listed);
  }
  return [...byRoute].map(([route, own]) => {
    const kind = writes.has(route) && { isWrite: true as const };
    const counts = {
      route,
      ...kind,
      sent: own.length,
      succeeded: own.filter(settings.explore ? hadEffect : succeeded).length,
    };
    if (counts.succeeded > 0) return counts;
    const blocked = shared.blocked.get(route);
    if (blocked !== undefined) return { ...counts, ...(own.length > 0 && failureOf(own)), reason: blocked };
    return { ...counts, ...(own.length > 0 ? failureOf(own) : { reason: `not sent: ${unsent.get(route)}` }) };
  });
}

/** Whether the credentials in `login` have an effect only through a login. */
function accountNeedsLogin({ settings: { account, steps, headers }, auth, api }: Shared): boolean {
  if (account === undefined) return false;
  const isSentDirectly =
    api?.security.some(({ prefix, name }) => prefix === 'Basic ' || name in account) === true ||
    placeholdersIn([steps, headers]).some((name) => name in account);
  return auth.has('login') || !isSentDirectly;
}

/** Explains a sign-up or a login that met a rate limit before it had ever succeeded. */
function limitAdvice(shared: Shared): string | undefined {
  const { log, working } = shared;
  const failed = log.exchanges.filter(({ phase, request }) => phase === 'login' && !working.has(request.route));
  const route = failed.find(({ request }) => isWrite(request))?.request.route;
  const own = failed.filter(({ request, status }) => request.route === route && status !== undefined);
  if (own.at(-1)?.status !== 429) return undefined;
  const rejected = own.findLast(({ status }) => status !== 429);
  const { reason } = failureOf(rejected === undefined ? own : [rejected]);
  const gets = `${route} gets "${reason}"${handlerOf(shared, route)}${rejected === undefined ? '' : ', and then 429'}`;
  return `${gets}; raise the service's rate limit, or else ${loginRemedy(shared)}`;
}

function loginAdvice(shared: Shared): string {
  const { log, working, auth } = shared;
  // Other credentials would not help a service that cannot reach its database.
  const attempts = log.exchanges.filter(
    ({ phase, status, isSuperseded }) => phase === 'login' && status !== undefined && !isSuperseded,
  );
  const { request, status = 0, body = '' } = attempts[0] ?? {};
  if (status >= 500 && !attempts.some(succeeded))
    return `${request?.route} gets "${`${status} ${messageIn(body)}`.trim()}"${handlerOf(shared, request?.route)}, so find the error in the program's output`;
  const failed = attempts.filter((one) => !working.has(one.request.route));
  const tokenRoutes = auth.get('csrf')?.map(({ route }) => route) ?? [];
  const route = failed.map((one) => one.request.route).find((one) => !tokenRoutes.includes(one));
  if (route === undefined) return loginRemedy(shared);
  const { reason = '', status: denial } = failureOf(failed.filter((one) => one.request.route === route));
  const ofHeader = denial === 401 || denial === 403 ? headerAdvice({ body: reason }, shared) : undefined;
  return `${route} gets "${reason}"${handlerOf(shared, route)}; ${ofHeader ?? loginRemedy(shared)}`;
}

function loginRemedy({ settings, auth, proven, sendsMail }: Shared): string {
  if (settings.loginSteps !== undefined) return 'check the steps in `login`';
  if (!auth.has('login')) return 'no route was recognised as a login, so list its steps in `login`';
  if (proven.has('login')) return 'the login returned no token or cookie, so list steps in `login` that capture one';
  if (settings.account !== undefined)
    return 'check the credentials in `login`, and that the set-up creates the account';
  if (proven.has('signUp') && !sendsMail && auth.has('confirm'))
    return 'no confirmation mail arrived, so point the service at a mail server of the simulation';
  return `set \`login\` to steps, or to the credentials of an existing account, as in ${setting('login', { email: '<address>', password: '<password>' })}`;
}

function adviceOf(shared: Shared, routes: readonly RouteSummary[]): string[] {
  const { problem, settings, hasLoggedIn, log, api, auth } = shared;
  const advice = [...shared.stepProblems.values()].filter((one) => one !== undefined);
  const count = (...statuses: number[]): number => routes.filter(({ status = 0 }) => statuses.includes(status)).length;
  if (shared.silentSince !== undefined && log.exchanges.length === 0)
    return [`${settings.targets[0]?.host} did not respond to the requests that look for its operations`];
  if (problem !== undefined && log.exchanges.length === 0) return [problem];
  if (problem !== undefined && (settings.openapi !== true || settings.steps.length === 0))
    advice.push(
      `${problem}${settings.openapi === true ? ', and the routes of the program are unknown' : ''}: set \`openapi\` to the document's file or path, set \`har\` to a recording, or list \`steps\``,
    );
  else if (problem !== undefined && settings.explore)
    advice.push(`${problem}, so only the steps were sent: set \`openapi\` to the document's file or path`);
  const needsLogin = settings.loginSteps?.length ?? (api && (auth.has('login') || count(401, 403) > 0));
  if (!hasLoggedIn && (needsLogin || accountNeedsLogin(shared)))
    advice.push(`no user logged in: ${limitAdvice(shared) ?? loginAdvice(shared)}`);
  advice.push(...unusedSettings(shared));
  if (hasLoggedIn && api && shared.blocker === undefined && count(401, 403) > routes.length / 5)
    advice.push('many operations were denied: set `login` to an account with more rights');
  // A limit that was waited out has blocked nothing.
  if (
    log.exchanges.filter(({ status, isSuperseded }) => status === 429 && isSuperseded !== true).length >
    log.exchanges.length / 20
  )
    advice.push("many requests got status 429: raise the service's rate limit, or set `think` to a longer pause");
  if (shared.blocker !== undefined) advice.push(shared.blocker.advice);
  else if (api && count(400, 422) > routes.length / 5)
    advice.push('much data was rejected: set valid fields in `values`');
  if (api?.unresolved.length) advice.push(`the document has unresolved references, such as ${api.unresolved[0]}`);
  return advice;
}

/** The load generators of each run. */
const loads = new WeakMap<object, readonly Shared[]>();

/** Whether the load only requests its URL, because it found no document. */
const isBlind = ({ settings, api }: Shared): boolean =>
  settings.openapi === true && !api && settings.steps.length === 0;

/** Explains why the load did not run as stated, or why none of its requests succeeded. */
function whyUnserved(shared: Shared, advice: () => readonly string[]): SetUpProblems['onlyErrors'] {
  const { log, settings, world } = shared;
  const lacksDocument = typeof settings.openapi === 'string' && shared.api === undefined;
  const lacksLogin = !shared.hasLoggedIn && (settings.loginSteps?.length || accountNeedsLogin(shared));
  // A service without a known operation, such as a worker, need not keep the load on the others from a verdict.
  const isExcused = loads.get(world)?.some(({ working }) => working.size > 0) === true;
  // A schedule replays only a few sequences, so it may have nothing that could succeed on this service.
  const isIdle = shared.isReplaying || (isBlind(shared) && log.exchanges.some(({ status = 500 }) => status < 500));
  const isServed = shared.working.size > 0 || (isExcused && isIdle);
  if (isServed && !lacksDocument && !lacksLogin) return undefined;
  if (log.exchanges.length === 0 && !shared.problem && !shared.silentSince) return undefined;
  const [message = `no request of ${log.machine} succeeded`] = advice();
  const first = lacksLogin
    ? log.exchanges.findLast((one) => one.session === 0 && one.phase === 'login')
    : log.exchanges[0];
  const since = shared.silentSince ?? first?.end ?? world.now;
  return { component: (settings.targets[0] as URL).hostname, since, message, ...(shared.isRefused && { setUp: {} }) };
}

/** Explains that no load of the run completed a write, although this one's API has some. */
function whyNoWrite(shared: Shared): SetUpProblems['onlyErrors'] {
  const { settings, world } = shared;
  const hasWritten = (one: Shared): boolean => [...writeRoutesOf(one)].some((route) => one.working.has(route));
  if (loads.get(world)?.some(hasWritten) === true) return undefined;
  // Any fault may be the cause, so only a run without one is undecided. The others are not evaluated.
  const problem = { component: (settings.targets[0] as URL).hostname, since: world.now };
  const [usual] = routesOf(shared)
    .filter((one) => one.isWrite)
    .sort((a, b) => Number(b.sent > 0) - Number(a.sent > 0));
  if (usual !== undefined) return { ...problem, message: `no write succeeded; ${usual.route}: ${usual.reason}` };
  if (shared.discovered.hasUnknownWrites !== true || settings.steps.length > 0) return undefined;
  const remedy = `set ${settings.explore ? '' : 'explore, '}openapi, har or steps`;
  return { ...problem, message: `no write was sent, and the routes that may write are unknown: ${remedy}` };
}

export function reportsOf(shared: Shared, sessions: readonly Session[]): ReportsSessions & ReportsSetUp {
  const { log, settings, world } = shared;
  loads.set(world, [...(loads.get(world) ?? []), shared]);
  const summary = (): SessionSummary => {
    const routes = routesOf(shared);
    return {
      load: log.machine,
      ...(shared.document !== undefined && { document: shared.document }),
      ...(shared.hasAddedRoutes && { hasObservedRoutes: true }),
      // While sign-up is rate limited, a new session ends before its first request.
      sessions: new Set([...log.loggedIn, ...log.exchanges.map(({ session }) => session)]).size,
      loggedIn: log.loggedIn.size,
      mostReached: shared.working.size,
      routes,
      advice: adviceOf(shared, routes),
      ...(world.sequences === 'explore' && shared.blocker && { blocker: shared.blocker }),
    };
  };
  return {
    [SESSION_SUMMARY]: summary,
    // A run in which the stated load never ran must not pass.
    [SET_UP_PROBLEMS]() {
      if (sessions.every(({ isAudited }) => isAudited) && shared.isRefused === true) {
        const target = settings.targets[0] as URL;
        const why = whyUnreachable(target, shared.world);
        return { onlyErrors: { component: target.hostname, since: START_UP, ...why, isUnreachable: true } };
      }
      const { notes = [], loginNotes = [] } = settings.recorded ?? {};
      const isRejected = loginNotes.length > 0 && log.exchanges.some(needsLogin);
      const warnings = [...notes, ...(isRejected ? loginNotes : [])].map((note) =>
        warning('recording', log.machine, note),
      );
      warnings.push(...mountWarnings(shared));
      return { warnings, onlyErrors: whyUnserved(shared, () => summary().advice) ?? whyNoWrite(shared) };
    },
  };
}
