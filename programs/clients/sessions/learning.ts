/** Connects the sessions of a load with the discovery of its routes and fields. */
import { warning, type Warning } from '../../../sim/base/diagnostics/warning.ts';
import { secretsOf } from '../../secrets/run-secrets.ts';
import { withDiscovered } from '../discovery/discovered-api.ts';
import { Discovery } from '../discovery/discovery.ts';
import { isBelow } from '../discovery/mounts.ts';
import type { ApiRequest } from '../openapi/api.ts';
import { isExcluded } from '../openapi/exclude.ts';
import { bareOperation } from '../openapi/read.ts';
import { asFields, asList } from '../openapi/schema.ts';
import type { ApiUser } from '../openapi/user.ts';
import { authRoutesOf } from './auth-routes.ts';
import { succeeded, type Exchange } from './exchange.ts';
import type { Shared } from './shared.ts';

/** A run that is given its requests observes nothing. */
export function discoveryFor({ world, settings }: Shared): Discovery | undefined {
  const { experiment, sequences } = world;
  const isGiven = experiment
    ? experiment.stage !== 'survey' || 'sequences' in experiment.plan
    : typeof sequences === 'object';
  const isWanted = settings.explore ? settings.openapi !== false : settings.openapi === true;
  return isWanted && !isGiven ? new Discovery(world) : undefined;
}

/** Adds the routes that this run has observed, or those that came with its requests. */
export function addDiscovered(shared: Shared): void {
  const { world, log, discovery, settings } = shared;
  const plan = world.experiment?.plan;
  const stored = plan?.['discovered'] ?? asFields(asList(plan?.['sequences'] ?? world.sequences)[0]).discovered;
  shared.discovered =
    discovery?.findRoutes(shared.api, settings.explore) ??
    secretsOf(world).registry.unmask(asFields(asFields(stored)[log.machine]));
  // A document that was stated and not found stays a problem.
  if (shared.api === undefined && settings.openapi !== true) return;
  const documented = shared.api?.operations.length ?? 0;
  if (discovery !== undefined || stored !== undefined) shared.api = withDiscovered(shared.api, shared.discovered);
  shared.hasAddedRoutes = (shared.api?.operations.length ?? 0) > documented;
  if (shared.api !== undefined) shared.problem = undefined;
  for (const [route, one] of Object.entries(asFields(shared.discovered.routes)))
    if (asFields(one).isPattern) shared.blocked.set(route, 'not sent: its path is a regular expression');
}

/** Lists the mounted handlers whose routes are unknown, unless the user has steps for them or has excluded them. */
export function mountWarnings({ discovered, settings: { steps, exclude } }: Shared): Warning[] {
  const paths = steps.flatMap((step) => ('request' in step && /\/[^?\s]*/.exec(step.request)?.[0]) || []);
  return asList(discovered.mounts)
    .map(String)
    .filter((prefix) => !paths.some((path) => isBelow(path, prefix)))
    .filter((prefix) => !isExcluded(bareOperation('POST', `${prefix}/*`), exclude))
    .map((prefix) => {
      const problem = `the handler at ${prefix} does not list its routes, so it may have writes that were not tested`;
      return warning('unknown-routes', prefix, `${problem}: set openapi, har or steps, or exclude ${prefix}/*`);
    });
}

/** Returns what the loads have discovered, as a field for the first request sequence or for an experiment's plan. */
export function discoveredBy(loads: readonly { readonly shared: Shared }[]): { discovered?: Record<string, unknown> } {
  const entries = loads
    .filter(({ shared }) => Object.keys(shared.discovered).length > 0)
    .map(({ shared }) => [shared.log.machine, JSON.parse(JSON.stringify(shared.discovered)) as unknown] as const);
  return entries.length === 0 ? {} : { discovered: Object.fromEntries(entries) };
}

/** Finds the operations that manage accounts. It uses their fields, so it is repeated when those change. */
export function recogniseAuth(shared: Shared): void {
  const { api, settings, document, proven } = shared;
  const allowed = (api?.operations ?? [])
    .filter((one) => !isExcluded(one, settings.exclude, api?.basePath))
    .filter(({ route }) => !asList(shared.discovered.clientRegistrations).includes(route));
  const all = authRoutesOf(allowed);
  // Without a login, a `POST /accounts` whose fields are unknown is an ordinary write.
  const isPlain = document === undefined && !all.has('login');
  shared.auth = isPlain ? authRoutesOf(allowed.filter(({ auth }) => auth)) : all;
  const signUp = allowed.find(({ route }) => route === shared.discovered.signUp);
  if (signUp !== undefined) shared.auth = new Map(shared.auth).set('signUp', [signUp]);
  for (const [role, [operation]] of proven) if (!shared.auth.get(role)?.includes(operation)) proven.delete(role);
}

/** Call it before a request is sent, and its result once the user has seen the response. */
export function watchRequest(
  shared: Shared,
  user: ApiUser | undefined,
  request: ApiRequest | undefined,
  exchange: Exchange,
): (() => void) | undefined {
  const { discovery, api } = shared;
  const { keys } = shared.knowledge;
  if (user === undefined || request === undefined || api === undefined || keys === undefined) return undefined;
  const conclude = discovery?.watch(request.operation, exchange.url, api);
  if (conclude === undefined) return undefined;
  return () => {
    const origin = user.originOf(request);
    const { route, generator } = origin;
    const progress = user.progressOf(route);
    const outcome = { isSuccess: succeeded(exchange), status: exchange.status ?? 500, response: exchange.body };
    const known = { keys, pool: user.pool, progress, hasLogin: shared.hasLoggedIn };
    exchange.isSuperseded = conclude({ ...origin, ...outcome, ...known, request });
    // The next request differs only in what was learned.
    if (exchange.isSuperseded) Object.assign(progress, { variant: generator.variant, successes: 0 });
  };
}
