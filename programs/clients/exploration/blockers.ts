/** Finds the rejected write that keeps most other operations from succeeding, and the field that it is rejected for. */
import { hadEffect, isWrite, succeeded, type Exchange } from '../sessions/exchange.ts';
import { apiRoutesOf } from '../sessions/step-resources.ts';
import { handlerOf, messageIn, withoutProvokedDenials } from '../sessions/summary.ts';
import type { Explorer } from './explorer.ts';
import { producersFor, type Operation } from './operations.ts';
import { nameOf } from './sequences.ts';
import { isFurther, type Attempt, type Story } from './story.ts';
import { adviceFor } from './unblocking-settings.ts';
import type { Service } from './visitor.ts';

/** Returns the unreached operations that need a resource of this one, directly or through others. */
function blockedBy(operation: Operation, unreached: readonly Operation[]): number {
  const blocked = new Set([operation]);
  for (const one of blocked)
    for (const other of unreached) if (producersFor(other, unreached).includes(one)) blocked.add(other);
  return blocked.size - 1;
}

/** Returns the write after which a service has responded only with 503, to several operations. */
function switchIn({ attempts }: Story, service: Service): Attempt | undefined {
  const own = attempts.filter((one) => one.service === service);
  const last = own.findLastIndex(({ exchange }) => isWrite(exchange.request) && succeeded(exchange));
  const later = own.slice(last + 1).filter(({ request }) => isWrite(request));
  const isOff =
    later.every(({ exchange }) => exchange.status === 503) && new Set(later.map(({ route }) => route)).size > 2;
  return isOff ? own[last] : undefined;
}

/** The load's own steps can reach an operation that the exploration has not. */
function isReachedBySteps({ service: { shared }, route }: Operation): boolean {
  const names = apiRoutesOf(shared.settings.steps, shared.api);
  const reached = shared.log.exchanges.filter(hadEffect).map(({ request }) => request.route);
  return reached.some((one) => (names.get(one) ?? one) === route.operation.route);
}

/** Of two ways to create a resource, the plain one has the shorter path: `/books`, and not `/import/books`. */
const plainFirst = (a: Operation, b: Operation): number =>
  a.route.operation.path.length - b.route.operation.path.length;

/** Returns the attempt whose response says most about the failure of an operation. */
function clearestAttempt({ attempts, service, route }: Operation): Attempt | Pick<Attempt, 'exchange'> {
  // The log also has the requests that were sent again with further fields.
  const own = withoutProvokedDenials(
    service.shared.log.exchanges.filter(
      ({ request, status }) => request.route === route.operation.route && status !== undefined,
    ),
  );
  const answered = attempts.filter(({ exchange }) => own.includes(exchange));
  const last = answered.at(-1) ?? { exchange: own.at(-1) as Exchange };
  const named = answered.findLast((one) => one.rejectedFields.length > 0);
  // If a later attempt has passed the check of the rejected field, that attempt shows the obstacle.
  const further = named && answered.slice(answered.indexOf(named) + 1).findLast((one) => isFurther(one, named));
  return last.exchange.status === 429 ? last : (further ?? named ?? last);
}

/** Notes why operations were not sent in earnest, and the change that would help most. */
export function explainUnreached({ operations, story }: Explorer, first: Service): void {
  const unreached = operations.filter(({ success }) => success === undefined);
  const name = ({ route, service }: Operation): string => nameOf(route.operation.route, service, first);
  for (const operation of unreached) {
    const [producer] = producersFor(operation, unreached).sort(plainFirst);
    // An operation that only left out an optional reference has failed for another reason.
    const isNeeded = operation.attempts[0]?.request.guessed ?? true;
    if (producer === undefined || !isNeeded) continue;
    operation.service.shared.blocked.set(operation.route.operation.route, `it needs the result of ${name(producer)}`);
  }
  const [worst] = unreached
    .filter(({ stage, service, route }) => stage !== 'read' && !service.shared.blocked.has(route.operation.route))
    .filter((operation) => !isReachedBySteps(operation))
    .filter(({ attempts }) => attempts.some(({ exchange }) => exchange.status !== undefined))
    .map((operation) => ({ operation, count: blockedBy(operation, unreached) }))
    .sort(
      (a, b) =>
        b.count - a.count ||
        Number(b.operation.stage === 'creation') - Number(a.operation.stage === 'creation') ||
        (a.count > 0 ? plainFirst(a.operation, b.operation) : 0),
    );
  if (worst === undefined) return;
  const { operation, count } = worst;
  const attempt = clearestAttempt(operation);
  const { exchange } = attempt;
  const status = exchange.status as number;
  const culprit = switchIn(story, operation.service)?.route.operation.route;
  if (culprit !== undefined) {
    operation.service.shared.blocker = { advice: `every write after ${culprit} got 503: list it in \`exclude\`` };
    return;
  }
  const others = count === 0 ? '' : `, which blocks ${count} other ${count === 1 ? 'operation' : 'operations'}`;
  const remedy = adviceFor(exchange, 'visitor' in attempt ? attempt : undefined, operation.service.shared);
  const response = `${status} ${messageIn(exchange.body)}`.trim();
  const route = name(operation);
  const place = handlerOf(operation.service.shared, operation.route.operation.route);
  operation.service.shared.blocker = { route, advice: `${route} gets "${response}"${place}${others}: ${remedy}` };
}
