/**
 * A write that is named like a login or a logout may be an ordinary one, such as `POST /drawings/{id}/sign-off`. It is
 * sent from a saved state or by a spare user, and its effect shows which it is.
 */
import { statementLogs, type LoggedStatement } from '../../os/base/logged-statement.ts';
import { isWrite, needsLogin } from '../sessions/exchange.ts';
import type { Shared } from '../sessions/shared.ts';
import type { Task } from '../sessions/task.ts';
import { saveCheckpoint } from './checkpoint.ts';
import { operationsOf, type Operation } from './operations.ts';
import type { Attempt, Story } from './story.ts';
import type { Party, Service, Visitor } from './visitor.ts';

/** Returns the statements that the databases have run during sign-ups and logins. */
export function loginStatements({ world, log }: Shared): LoggedStatement[] {
  const logins = log.exchanges.filter(({ phase }) => phase === 'login');
  return (statementLogs.get(world) ?? []).filter(({ at }) =>
    logins.some(({ start, end = 0 }) => at >= start && at <= end),
  );
}

const changedTables = (statements: readonly LoggedStatement[]): string[] =>
  statements.flatMap(({ changes }) => changes.map((one) => one.replace(/.* /, '')));

/** Whether sessions use the route for an account, and its path has no resource of another operation. */
function isRecognised({ service, route }: Operation, all: readonly Operation[]): boolean {
  const collections = all.flatMap((one) => (one.route.operation.auth ? [] : one.route.collection));
  if (route.slots.some(({ collection }) => collections.includes(collection))) return false;
  return [...service.shared.auth.values()].flat().includes(route.operation);
}

/** A logout may leave its token valid, and a forgotten password ends no session. Neither touches the application's data. */
function isAboutAccounts({ statements, service, request }: Attempt): boolean {
  const ofLogin = changedTables(loginStatements(service.shared));
  return /@|%40/.test(String(request.body)) || changedTables(statements).every((table) => ofLogin.includes(table));
}

export class AccountWrites {
  private readonly party: Party;
  private readonly story: Story;
  private readonly operations: Operation[];
  /** The operations that have turned out to manage accounts. */
  private readonly found = new Set<Operation>();

  /** It adds to `operations` and removes from them. */
  constructor(party: Party, story: Story, operations: Operation[]) {
    this.party = party;
    this.story = story;
    this.operations = operations;
  }

  /** Adds the writes with such names that the login has not used. */
  add(services: readonly Service[]): void {
    const added = operationsOf(services, true).filter((one) => {
      const { shared } = one.service;
      const { operation } = one.route;
      const isUsed = [...shared.working].some(
        (route) => route.endsWith(operation.path) && route.startsWith(operation.method),
      );
      return isWrite(operation) && !isUsed && (shared.hasLoggedIn || !isRecognised(one, this.operations));
    });
    // Only its name has suggested that such a route returns a user.
    for (const { route } of added) Object.assign(route, { kind: route.collection.replace(/.*\//, '') });
    this.operations.push(...added);
  }

  /** Removes those that manage accounts, and notes the others for later runs. */
  conclude(): void {
    const named = this.operations.filter(({ route }) => route.operation.auth);
    for (const { service } of named) delete service.shared.discovered.ordinary;
    for (const one of named)
      if (this.found.has(one) || (one.success === undefined && isRecognised(one, this.operations)))
        this.operations.splice(this.operations.indexOf(one), 1);
      else (one.service.shared.discovered.ordinary ??= []).push(one.route.operation.route);
  }

  /** Sends a request that may end its session, without losing the user. */
  *guard(
    operation: Operation,
    given: Visitor,
    send: (visitor: Visitor) => Task<Attempt | undefined>,
  ): Task<Attempt | undefined> {
    const { service } = operation;
    const restore = saveCheckpoint(service.shared.world, this.party);
    const visitor = restore || !given.isLoggedIn ? given : this.party.visitor(`spare${this.found.size + 1}`);
    const session = yield* visitor.sessionOn(service);
    // With a fixed name in `values`, all users have one account.
    const isSame = visitor !== given && visitor.valueOf('email') === given.valueOf('email');
    if (visitor.isLoggedIn !== given.isLoggedIn || isSame) return undefined;
    const start = this.story.attempts.length;
    const attempt = yield* send(visitor);
    const success = operation.success;
    if (success === undefined) return attempt;
    const isKnown = isRecognised(operation, this.operations) && isAboutAccounts(success);
    if (!isKnown && !(yield* this.hasEndedSession(success))) return attempt;
    this.found.add(operation);
    this.story.attempts.length = start;
    // A session in a program's memory is not restored.
    if (restore?.() === true && session.logInAgain !== undefined) yield* session.logInAgain();
    return attempt;
  }

  /** Repeats the request, an earlier write and the login. */
  private *hasEndedSession(attempt: Attempt): Task<boolean> {
    const { visitor, service } = attempt;
    const session = yield* visitor.sessionOn(service);
    if (session.logInAgain === undefined) return false;
    const restore = saveCheckpoint(service.shared.world, this.party);
    const earlier = this.story
      .writesBefore(attempt)
      .findLast((one) => one.service === service && one.visitor === visitor);
    let hasEnded = false;
    for (const { exchange } of earlier ? [earlier, attempt] : [attempt]) {
      const { route, method, path, headers, body } = exchange.request;
      hasEnded ||= needsLogin(
        yield* session.send({ route, method, path, headers, body, generated: true }, { phase: 'load' }),
      );
    }
    restore?.();
    const canLogIn = service.shared.proven.has('login') || service.shared.settings.loginSteps !== undefined;
    return hasEnded || (canLogIn && !(yield* session.logInAgain()));
  }
}
