/** Decides which routes are the application's writes. A run in which none of them succeeded has tested little. */
import { snakeCase } from '../../../sim/base/text.ts';
import { isExcluded } from '../openapi/exclude.ts';
import { isWrite } from './exchange.ts';
import type { Shared } from './shared.ts';
import { isWriteStep, routeOf } from './step-resources.ts';
import { placeholdersIn } from './template.ts';

const ACCOUNT =
  /_((log|sign)_?(in|out|up)|authenticate|(auth|users?|api|post|graphql)_register|refresh_token|token_refresh)_$/;
/** These take their arguments in a body, but change nothing. */
const LOOK_UP = /_(search|query|lookup|filter|preview|validate)_$/;

const isIncidental = (route: string): boolean => [ACCOUNT, LOOK_UP].some((one) => one.test(`_${snakeCase(route)}_`));

/**
 * Returns the routes that change the application's data, without the excluded ones. Sign-up, login and searches count
 * only if there are no other writes.
 */
export function writeRoutesOf({ api, settings, log, auth, world, discovered }: Shared): ReadonlySet<string> {
  const { loginSteps, steps, exclude } = settings;
  const operations = (api?.operations ?? []).filter((one) => isWrite(one) && !isExcluded(one, exclude, api!.basePath));
  const recognised = new Set([...auth.values()].flat());
  const ofAccounts = new Set(operations.filter((one) => one.auth || recognised.has(one)).map(({ route }) => route));
  for (const route of discovered.ordinary ?? []) ofAccounts.delete(route);
  const routesIn = (list: typeof steps): string[] => list.filter(isWriteStep).map(routeOf);
  const ofLogin = routesIn(loginSteps ?? []);
  const sent = log.exchanges.filter(({ phase, request }) => phase === 'load' && isWrite(request));
  const others = [
    ...[...operations, ...sent.map(({ request }) => request)]
      .map(({ route }) => route)
      .filter((route) => !ofAccounts.has(route) && !ofLogin.includes(route)),
    ...routesIn(steps),
  ];
  // A sign-up among the steps may have any route, such as `POST /users`.
  const withPassword = routesIn(steps.filter((step) => placeholdersIn(step).includes('password')));
  // A search sends each operation and sees its effect, so only listed steps and other runs depend on names.
  const isSearch = settings.explore && (world.sequences ?? world.experiment) !== undefined;
  const isObserved = (route: string): boolean =>
    isSearch && !ofAccounts.has(route) && operations.some((one) => one.route === route);
  const own = [...new Set(others)].filter(
    (route) => (isObserved(route) || !isIncidental(route)) && !withPassword.includes(route),
  );
  // The document's account operations are sent only if the login is inferred.
  return new Set(own.length > 0 ? own : [...others, ...(loginSteps === undefined ? ofAccounts : ofLogin)]);
}
