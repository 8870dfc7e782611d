/** The session of a user who explores or sends sequences. It prepares rows, and in a search it waits out rate limits. */
import type { PreparedRow } from '../../../sim/base/prepared-row.ts';
import type { Micros, World } from '../../../sim/internal.ts';
import { RowStore } from '../rows/row-store.ts';
import { needsLogin, type Exchange, type SessionRequest } from '../sessions/exchange.ts';
import { SECOND, Session, type Sending } from '../sessions/session.ts';
import type { Shared } from '../sessions/shared.ts';
import type { Task } from '../sessions/task.ts';
import { fill } from '../sessions/template.ts';

/** The usual windows of rate limiters, for a response that states none. */
const WINDOWS: readonly Micros[] = [61 * SECOND, 15 * 60 * SECOND];
const MAX_WAIT: Micros = 61 * 60 * SECOND;
/** A token that is rejected at this age may have expired. */
const TOKEN_AGE: Micros = 60 * SECOND;

/** Whether a search explores or experiments in this run. It then has no faults to meet, and takes the time that it needs. */
export const isOpenEnded = ({ sequences, experiment }: World): boolean =>
  sequences === 'explore' || experiment !== undefined;

export const hasMetLimit = ({ world, log }: Shared): boolean =>
  isOpenEnded(world) && log.exchanges.some(({ status }) => status === 429);

/** The routes whose 429 status has outlasted all waits, so that it is the application's answer. */
const exhausted = new WeakMap<Shared, Set<string>>();

/** Returns whether all rows are in place. The user logs in again if a changed row asks for that. */
export function* prepareRows(rows: readonly PreparedRow[], session: Session): Task<boolean> {
  const { settings, world } = session.shared;
  if (rows.length === 0 || !settings.prepareRows) return rows.length === 0;
  const store = RowStore.of(world);
  let isComplete = true;
  let hasNewRights = false;
  for (const row of rows) {
    const before = store.changes;
    if (store.prepare(row) === undefined) isComplete = false;
    hasNewRights ||= row.login === true && store.changes > before;
  }
  if (!hasNewRights || session.logInAgain === undefined) return isComplete;
  session.credentials.dependsOnRows = true;
  return (yield* session.logInAgain()) && isComplete;
}

export class SequenceSession extends Session {
  private loggedInAt: Micros = 0;

  override *send(request: SessionRequest, sending: Sending): Task<Exchange> {
    const { world, discovered } = this.shared;
    const isLogin = sending.phase === 'login';
    if (isLogin) yield* prepareRows(fill(discovered.loginRows ?? [], this.values) as PreparedRow[], this);
    // An experiment repeats its whole execution instead.
    if (!isOpenEnded(world) || sending.isPaired === true) return yield* super.send(request, sending);
    const exchange = yield* this.sendPatiently(request, sending);
    const mayHaveExpired = !isLogin && needsLogin(exchange) && world.now > this.loggedInAt + TOKEN_AGE;
    if (isLogin || mayHaveExpired) this.loggedInAt = world.now;
    const isRenewed = mayHaveExpired && this.logInAgain !== undefined && (yield* this.logInAgain());
    return isRenewed ? yield* this.sendPatiently(request, sending) : exchange;
  }

  private *sendPatiently(request: SessionRequest, sending: Sending): Task<Exchange> {
    const { shared } = this;
    const hopeless = exhausted.get(shared) ?? new Set();
    let exchange = yield* super.send(request, sending);
    // A server may close a kept-alive connection after an error response, just as the next user signs up on it.
    const isReset = sending.phase === 'login' && exchange.error === 'ECONNRESET' && shared.working.has(request.route);
    if (isReset) exchange = yield* super.send(request, sending);
    for (const window of hopeless.has(request.route) ? [] : WINDOWS) {
      const isStated = exchange.headers?.['retry-after'] !== undefined;
      const wait = isStated ? shared.backoff(request.route) + SECOND : window;
      if (exchange.status !== 429 || wait > MAX_WAIT || shared.world.now + wait >= shared.until) break;
      exchange.isSuperseded = true;
      yield* shared.transport.sleep(wait);
      shared.limits.delete(request.route);
      exchange = yield* super.send(request, sending);
    }
    if (exchange.status === 429) exhausted.set(shared, hopeless.add(request.route));
    return exchange;
  }
}
