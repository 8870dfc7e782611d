/** Recognises a sign-up without a password, in a service without a login, by the credentials in its response. */
import { isAccount } from '../openapi/names.ts';
import { Credentials } from '../sessions/credentials.ts';
import { needsLogin } from '../sessions/exchange.ts';
import { recogniseAuth } from '../sessions/learning.ts';
import type { Operation } from './operations.ts';
import type { Attempt } from './story.ts';

const setsCookie = ({ exchange }: Attempt): boolean => exchange.headers?.['set-cookie'] !== undefined;

function isSignUp({ route, success, service }: Operation, attempts: readonly Attempt[]): boolean {
  const { discovery, auth, settings, hasLoggedIn } = service.shared;
  const hasLogin = hasLoggedIn || auth.has('login') || auth.has('signUp') || settings.loginSteps !== undefined;
  if (discovery === undefined || hasLogin || success === undefined) return false;
  if (!isAccount(route.kind) || success.bindings.length > 0) return false;
  // Middleware may set a cookie in every response.
  if (setsCookie(success)) return attempts.filter(setsCookie).every((one) => one.route === route);
  return new Credentials().takeTokens(success.exchange) && attempts.some(({ exchange }) => needsLogin(exchange));
}

/** Makes one of the creations the sign-up of all later sessions, and returns whether it has found one. */
export function adoptSignUp(creations: readonly Operation[], attempts: readonly Attempt[]): boolean {
  const found = creations.find((one) => isSignUp(one, attempts));
  if (found === undefined) return false;
  const { shared } = found.service;
  shared.discovered.signUp = found.route.operation.route;
  Object.assign(found.route.operation, { auth: true });
  recogniseAuth(shared);
  return true;
}
