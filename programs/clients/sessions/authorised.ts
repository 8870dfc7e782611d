/** Recovers from a rejected credential: by another way to send the token, or by a new login. */
import { SCHEMES } from './credentials.ts';
import { needsLogin, succeeded, type Exchange, type SessionRequest } from './exchange.ts';
import { isIndefinite, type Session } from './session.ts';
import type { Task } from './task.ts';

const MAX_SCHEME_TRIALS = 3;

const isDenied = (exchange: Exchange): boolean => needsLogin(exchange) || exchange.status === 403;

export function* sendAuthorised(session: Session, request: SessionRequest, phase: 'load' | 'audit'): Task<Exchange> {
  const { shared, denied } = session;
  const { schemeTrials, working, api } = shared;
  const { route } = request;
  const first = yield* session.perform(request, phase);
  if (!isDenied(first) || session.logInAgain === undefined) return first;
  // The request's own fields may be the cause, and the next one has others.
  if (first.isSuperseded === true) return first;
  const isDeclared = api?.security.some(({ prefix }) => prefix === 'Bearer ' || prefix === 'Token ') ?? true;
  const isGuessed = api !== undefined || shared.settings.recorded?.lacksScheme === true;
  const mayTry = !working.has(route) && !schemeTrials.has(route) && schemeTrials.size < MAX_SCHEME_TRIALS;
  if (mayTry && !(isDeclared && first.status === 403) && isGuessed && !shared.scheme && session.credentials.token) {
    schemeTrials.add(route);
    for (const scheme of SCHEMES) {
      const trial = yield* session.send(request, { phase, scheme });
      // A service may reject a malformed header with 400, so only these statuses show that the token was accepted.
      if (!succeeded(trial) && ![404, 409, 422].includes(trial.status ?? 0)) continue;
      shared.scheme = scheme;
      return trial;
    }
    return first;
  }
  // Logins are often rate limited, so routes that are closed to this user must not cause many.
  const isFutile = phase === 'load' && (denied.has(route) || (denied.size > 0 && !working.has(route)));
  if (!needsLogin(first) || isFutile || !(yield* session.logInAgain())) return first;
  const second = yield* session.send(request, { phase });
  if (!isIndefinite(second) && needsLogin(second)) denied.add(route);
  return second;
}
