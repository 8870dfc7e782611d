/** Changes the account of a new user until the service lets that user in, or accepts a request that it denies to all others. */
import type { PreparedRow } from '../../../sim/base/prepared-row.ts';
import { lookupsIn, tablesReadBy } from '../rows/lookups.ts';
import { changesOf, promotionsOf, widestRights, type RowChange } from '../rows/rights.ts';
import { RowBuilder } from '../rows/row-builder.ts';
import { PRIVILEGED } from '../rows/source-words.ts';
import { messageIn } from '../sessions/summary.ts';
import type { Task } from '../sessions/task.ts';
import { loginStatements } from './account-writes.ts';
import { saveCheckpoint } from './checkpoint.ts';
import type { Explorer } from './explorer.ts';
import type { Operation } from './operations.ts';
import { rowContextOf } from './row-context.ts';
import { prepareRows } from './sequence-session.ts';
import { isDenied, type Attempt } from './story.ts';
import { Party, type Service, type Visitor } from './visitor.ts';

const MAX_CHANGES = 16;
const MAX_PROMOTED = 5;

/** Returns the data with another user's address and name, or with placeholders for them. */
function forUser<T>(data: T, from: Visitor, valueOf: (name: string) => unknown): T {
  return JSON.parse(JSON.stringify(data), (_key, value: unknown) => {
    const name = ['email', 'username'].find((one) => from.valueOf(one) === value);
    return name === undefined ? value : valueOf(name);
  }) as T;
}

interface Candidate {
  readonly changes: readonly RowChange[];
  readonly operations: readonly Operation[];
}

const nextLabel = ({ story }: Explorer): string =>
  `promoted${story.promoted.length === 0 ? '' : story.promoted.length + 1}`;

/** Returns the attempts of a user with these changes, and keeps the user only if one of them was not denied. */
function* tryChanges(
  explorer: Explorer,
  visitor: Visitor,
  { changes, operations }: Candidate,
): Task<Map<Operation, Attempt>> {
  const { preparations } = explorer.story;
  const attempts = new Map<Operation, Attempt>();
  const session = yield* visitor.sessionOn((operations[0] as Operation).service);
  const restore = saveCheckpoint(session.shared.world, explorer.party);
  if (restore === undefined) return attempts;
  const before = preparations.length;
  preparations.push(
    ...changes.map(({ row, samples }) => ({ row: { ...row, login: true }, samples, bindings: [], user: visitor })),
  );
  const isReady = yield* prepareRows(
    preparations.slice(before).map(({ row }) => row),
    session,
  );
  for (const operation of isReady ? operations : []) {
    const attempt = yield* explorer.repeat(operation, operation.attempts.at(-1) as Attempt, visitor);
    if (attempt !== undefined) attempts.set(operation, attempt);
  }
  const opened = [...attempts].filter(([operation, attempt]) => explorer.keepIfFurther(operation, attempt));
  if (opened.length > 0) return attempts;
  preparations.length = before;
  restore();
  return attempts;
}

/** Promotes one user for each change that opens some of the denied operations. */
export function* promote(explorer: Explorer, denied: readonly Operation[]): Task {
  const { story } = explorer;
  const { service } = denied[0] as Operation;
  const model = yield* explorer.join(nextLabel(explorer), service);
  const context = rowContextOf(model);
  if (!model.isLoggedIn || context.account === undefined) return;
  const statements = [
    ...model.openSessions.flatMap(({ shared }) => loginStatements(shared)),
    ...denied.flatMap(({ attempts }) => attempts.at(-1)?.statements ?? []),
  ];
  const read = new Set(statements.flatMap((one) => tablesReadBy(one, context.keys.tables)));
  const possible = promotionsOf(context.account, [...read], context);
  const all = possible.slice(0, MAX_CHANGES);
  const queue: Candidate[] = all.map((change) => ({ changes: [change], operations: denied }));
  const widest = widestRights(possible);
  // The most likely single change stays first, so that a user gets no more rights than necessary.
  if (widest.length > 0) queue.splice(1, 0, { changes: widest, operations: denied });
  for (const [at, candidate] of queue.entries()) {
    if (explorer.isLate() || story.promoted.length >= MAX_PROMOTED || at >= 2 * MAX_CHANGES) return;
    const operations = candidate.operations.filter(({ attempts }) => attempts.every(isDenied));
    if (operations.length === 0) continue;
    const visitor = yield* explorer.join(nextLabel(explorer), service);
    const changes = forUser(candidate.changes, model, (name) => visitor.valueOf(name));
    const attempts = yield* tryChanges(explorer, visitor, { changes, operations });
    // Another reason for the denial shows a second check, as when an admin must also be verified.
    const moved = operations.filter((one) => hasOtherReason(attempts.get(one), one.attempts.at(-1)));
    const others =
      changes.length > 1 || moved.length === 0 ? [] : all.filter(({ subject }) => subject !== changes[0]?.subject);
    queue.push(...others.map((other) => ({ changes: [...candidate.changes, other], operations: moved })));
  }
}

const hasOtherReason = (now: Attempt | undefined, before: Attempt | undefined): boolean =>
  now?.exchange.status === 403 && messageIn(now.exchange.body) !== messageIn(before?.exchange.body ?? '');

/** Returns changes of the user's account, or without one the rows that the sign-up has missed, such as a default role. */
function loginCandidates(visitor: Visitor, { shared }: Service): PreparedRow[] {
  const context = rowContextOf(visitor);
  if (context.account !== undefined && shared.proven.has('signUp')) {
    const rows = changesOf(context.account, context).map(({ row }) => row);
    const isFlag = ({ set = {} }: PreparedRow): boolean => Object.values(set).includes(true);
    // An admin may be exempt from the check, but the users should stay ordinary ones.
    const rankOf = (row: PreparedRow): number =>
      2 * Number(PRIVILEGED.test(JSON.stringify(row.set))) - Number(isFlag(row));
    return rows.sort((a, b) => rankOf(a) - rankOf(b));
  }
  const sent = shared.log.exchanges.map(({ request }) => String(request.body)).join();
  const isConstant = (value: string): boolean => !sent.includes(`"${value}"`) || context.source.includes(value);
  return lookupsIn(loginStatements(shared), context.keys.tables)
    .filter(({ isEmpty, conditions }) => isEmpty && Object.values(conditions).every(isConstant))
    .slice(-1)
    .map(({ table, conditions }) => new RowBuilder(context).row(table, conditions));
}

/** Looks for the rows with which a new user can log in, such as an account that is approved. All later logins prepare them. */
export function* openLogin(rejected: Visitor, service: Service): Task<boolean> {
  const { discovered, world, proven } = service.shared;
  const kept = discovered.loginRows ?? [];
  const wasSignedUp = proven.has('signUp');
  for (const row of loginCandidates(rejected, service).slice(0, MAX_CHANGES)) {
    const party = new Party([service], { sendsOnce: true, skipsSteps: true });
    const restore = saveCheckpoint(world, party);
    if (restore === undefined) break;
    discovered.loginRows = [...kept, forUser(row, rejected, (name) => `{{${name}}}`)];
    yield* party.enter(service);
    if (party.visitor().isLoggedIn) return true;
    if (!wasSignedUp && proven.has('signUp') && (yield* openLogin(party.visitor(), service))) return true;
    restore();
  }
  delete discovered.loginRows;
  return false;
}
