/** The last phase of sessions: reads their resources back, and retries logins and routes. The default checks read its log. */
import type { Micros } from '../../../sim/index.ts';
import type { Auditor } from './auditor.ts';
import { isServerFailure, succeeded, type Exchange } from './exchange.ts';
import { all, type Task } from './task.ts';

const MAX_RESOURCES = 100;
const MAX_LOGINS = 10;
/** Each dead connection in a pool can fail one request, and most pools have ten. */
const ATTEMPTS = 12;
const PAUSE: Micros = 200_000;
/** A route that has succeeded this recently needs no retry. */
const RECENT: Micros = 5_000_000;

export function* audit(auditor: Auditor): Task {
  const exchanges = [...auditor.log.exchanges];
  const tasks = [...logins(auditor, exchanges), ...reads(auditor, exchanges), ...retries(auditor, exchanges)];
  // A burst would run into rate limits, and one request after another would wait for the first that hangs.
  const gap = Math.floor(auditor.timeLeft() / 3 / Math.max(1, tasks.length));
  yield* all(
    tasks.map(function* (task, i): Task {
      yield* auditor.sleep(i * gap);
      yield* task;
    }),
  );
}

/** The users whose sign-up reached the service and failed try again. */
function logins(auditor: Auditor, exchanges: readonly Exchange[]): readonly Task[] {
  const working = new Set<string>();
  const failed = exchanges.filter((one) => {
    if (succeeded(one)) working.add(one.request.route);
    // Many services turn a database's error into a 4xx status.
    const isRejected = working.has(one.request.route) && [400, 404, 409, 422].includes(one.status ?? 0);
    return one.phase === 'login' && (isRejected || isServerFailure(one)) && one.error !== 'ECONNREFUSED';
  });
  return [...new Set(failed.map(({ session }) => session))]
    .filter((session) => !auditor.log.loggedIn.has(session))
    .slice(0, MAX_LOGINS)
    .map((session) => auditor.logIn(session));
}

function reads(auditor: Auditor, exchanges: readonly Exchange[]): readonly Task[] {
  const kept = new Map<string, Exchange>();
  for (const one of exchanges) {
    const { resource, readBack, session } = one;
    if (resource?.action === 'delete' && succeeded(one)) kept.delete(resource.key);
    else if (resource && readBack && !auditor.log.closed.has(session)) kept.set(resource.key, one);
  }
  const stride = Math.ceil(kept.size / MAX_RESOURCES);
  return [...kept.values()]
    .filter((_, i) => i % stride === 0)
    .map(function* ({ session, readBack }): Task {
      if (readBack === undefined || succeeded(yield* auditor.send(session, readBack))) return;
      yield* auditor.sleep(Math.floor(auditor.timeLeft() / 2));
      yield* auditor.send(session, readBack);
    });
}

function retries(auditor: Auditor, exchanges: readonly Exchange[]): readonly Task[] {
  const now = exchanges.at(-1)?.start ?? 0;
  const successes = Map.groupBy(exchanges.filter(succeeded).reverse(), ({ request }) => request.route);
  const due = [...successes.values()].filter((own) => own.every(({ start }) => now - start > RECENT));
  const routes = due.filter(([last]) => last?.phase === 'load').map((own) => retry(auditor, own));
  return due.some(([last]) => last?.phase === 'login') ? [signUp(auditor), ...routes] : routes;
}

/** Varies the user and the data, so that neither explains why every attempt fails. `successes` start with the latest. */
function* retry(auditor: Auditor, successes: readonly Exchange[]): Task {
  const open = successes.filter(({ session }) => !auditor.log.closed.has(session));
  const users = [...Map.groupBy(open.length > 0 ? open : successes, ({ session }) => session).values()];
  let isAnswered = false;
  // The attempts overlap, because the audit is too short for several timeouts in a row.
  yield* all(
    Array.from({ length: ATTEMPTS }, function* (_, i): Task {
      yield* auditor.sleep(i * PAUSE);
      if (isAnswered) return;
      const [{ session, request }] = users[(i >> 1) % users.length] as [Exchange];
      const isRepeated = /^(GET|PUT|PATCH)$/.test(request.method) && i % 2 === 0;
      const next = isRepeated ? request : (auditor.build(session, request.route) ?? request);
      if (!isServerFailure(yield* auditor.send(session, next))) isAnswered = true;
    }),
  );
}

function* signUp(auditor: Auditor): Task {
  for (let i = 0; i < ATTEMPTS; i++) {
    const session = yield* auditor.newSession();
    if (!auditor.log.exchanges.some((one) => one.session === session && isServerFailure(one))) return;
    yield* auditor.sleep(PAUSE);
  }
}
