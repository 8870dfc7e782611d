/**
 * The check for partial writes of Orrery 0.4.0, which runs only so that its repros keep their verdicts. In all other runs,
 * experiments check them. It finds failed requests that have committed only some of the usual writes of their route.
 */
import { hasChange } from '../../sim/base/behaviour.ts';
import { groupBy } from '../../sim/base/collections.ts';
import type { Micros } from '../../sim/index.ts';
import { isServerFailure, sessionLogsOf, succeeded, type Exchange } from '../clients/sessions/exchange.ts';
import { listed } from '../os/protocols/decoder.ts';
import type { EndedRun, Finding, Problem } from './ended-run.ts';
import {
  byRoute,
  endOf,
  exchangesOf,
  faultlessExchanges,
  isDisturbed,
  isRead,
  isThrottled,
  outcomeText,
  routeOf,
  statementsDuring,
} from './session-requests.ts';
import { fieldsOf, MAIL, tableOf, valuesIn, Writes, type Write } from './request-writes.ts';

const MAX_TRACED = 20;

/** A failed request, the writes that it has left, and the names of those that it has not made. */
interface Remains {
  readonly failed: Exchange;
  readonly left: readonly Write[];
  readonly missing: readonly string[];
}

/** Returns the first request of one user's chain of retries and duplicates. */
function originalOf(one: Exchange): Exchange {
  const earlier = one.retryOf ?? one.duplicateOf;
  return earlier?.session === one.session ? originalOf(earlier) : one;
}

const isSameRequest = (a: Exchange, b: Exchange): boolean =>
  originalOf(a) === originalOf(b) || (a.phase === 'login' && a.session === b.session && routeOf(a) === routeOf(b));

class PartialWrites {
  readonly exchanges: readonly Exchange[];
  /** The writes of each route's successes. */
  readonly usual = new Map<string, ReadonlyMap<string, number>>();
  private readonly run: EndedRun;
  private readonly writes: Writes;
  private readonly models: ReturnType<typeof byRoute>;
  /** The writes that successful requests account for. */
  private readonly claimed = new Set<Write>();
  /** The writes that reads and rejected requests make too, as to an access log or a session. */
  private readonly routine = new Set<string>();

  constructor(run: EndedRun) {
    this.run = run;
    this.exchanges = exchangesOf(run.world);
    const writes = (this.writes = new Writes(run));
    const successes = this.exchanges.filter(succeeded);
    // The repetition of a request may rightly write less.
    const failures = groupBy(
      this.exchanges.filter((one) => one.phase === 'login' && isServerFailure(one)),
      ({ session }) => session,
    );
    this.models = byRoute(
      successes.filter(
        (one) => originalOf(one) === one && !failures.get(one.session)?.some((it) => isSameRequest(it, one)),
      ),
    );
    for (const [route, own] of this.models) this.usual.set(route, writes.usual(own));
    for (const write of writes.all) {
      const { owners, name } = write;
      if (owners.length === 0) continue;
      // Near a fault, the delayed writes of failed requests arrive during other requests.
      const isSure = (one: Exchange): boolean =>
        !isDisturbed(run, one) || (originalOf(one) === one && valuesIn(write.text(), one) > 0);
      if (owners.every((one) => succeeded(one) && isSure(one))) this.claimed.add(write);
      const [one] = owners as [Exchange];
      if (owners.length > 1 || isDisturbed(run, one)) continue;
      if (isRead(one) && one.phase !== 'login' && this.usual.get(routeOf(one))?.has(name)) this.routine.add(name);
      else if (!succeeded(one) && !this.hasFailed(one)) this.routine.add(`${routeOf(one)} ${name}`);
    }
    for (const one of successes)
      for (const [name, count] of this.usual.get(routeOf(one)) ?? []) {
        const own = writes
          .of(one, name)
          .toSorted((a, b) => Number(b.isCertain) - Number(a.isCertain) || a.owners.length - b.owners.length);
        const rest = count - own.filter((write) => write.owners.length === 1 && this.claimed.has(write)).length;
        for (const write of own.filter((it) => !this.claimed.has(it)).slice(0, Math.max(0, rest)))
          this.claimed.add(write);
      }
  }

  /** Many services turn a database's error into a 4xx status. */
  hasFailed(one: Exchange): boolean {
    if (isServerFailure(one)) return true;
    if (![400, 404, 409, 422].includes(one.status ?? 0)) return false;
    return isDisturbed(this.run, one) || statementsDuring(this.run, one).some(({ state }) => state === 'failed');
  }

  remainsOf(failed: Exchange): Remains | undefined {
    const route = routeOf(failed);
    const usual = new Map(
      [...(this.usual.get(route) ?? [])].filter(
        ([name]) => !this.routine.has(name) && !this.routine.has(`${route} ${name}`),
      ),
    );
    const left = this.writes.of(failed).filter((write) => usual.has(write.name) && this.isOwn(write, failed));
    // A concurrent success may have written more rows than usual.
    const hasBegun = left.some(({ name, owners }) => name === [...usual.keys()][0] || !owners.some(succeeded));
    if (!hasBegun || !this.isTypical(failed)) return undefined;
    // The handler may continue after its client has given up, and a background job may finish or undo its work.
    const hasOwnStart = (one: Exchange): boolean =>
      !succeeded(one) &&
      one.start > endOf(failed) &&
      this.writes.of(one, left[0]?.name).some(({ isCertain }) => isCertain);
    const isOfAnother = ({ owners }: Write): boolean =>
      failed.status !== undefined && owners.length > 0 && owners.every(hasOwnStart);
    const later = this.writes.all.filter(
      (write) => write.at >= failed.start && !this.claimed.has(write) && !isOfAnother(write),
    );
    const countOf = (name: string): number => later.filter((write) => write.name === name).length;
    const isUndone = ({ name, at }: Write): boolean =>
      later.some((write) => write.at >= at && tableOf(write.name) === tableOf(name) && !usual.has(write.name)) ||
      (name.startsWith('UPDATE') && countOf(name) > (usual.get(name) ?? 0));
    const missing = [...usual].filter(([name, count]) => countOf(name) < count).map(([name]) => name);
    const remains = { failed, left: left.filter((write) => !isUndone(write)), missing };
    return missing.length === 0 || remains.left.length === 0 || this.isCompleted(remains) ? undefined : remains;
  }

  /** Whether the writes that no success accounts for add up to whole requests of a route. A late write may have no owner. */
  isBalanced(route: string, since: Micros): boolean {
    const rest = this.writes.all.filter((write) => write.at >= since && !this.claimed.has(write));
    const counts = [...(this.usual.get(route) ?? [])].map(
      ([name, count]) => rest.filter((write) => write.name === name).length / count,
    );
    return counts.every((count) => count === counts[0] && Number.isInteger(count));
  }

  problemOf(remains: Remains): Problem {
    const { failed, left, missing } = remains;
    const { route } = failed.request;
    const harm = this.lockOut(remains) ?? this.blockedRetry(remains) ?? this.brokenRequest(remains) ?? [];
    const names = missing.map((name) => (left.some((write) => write.name === name) ? `another ${name}` : name));
    const effects = harm.map(
      (one) =>
        `${isSameRequest(failed, one) ? 'its retry' : one.request.route} gets ${harm.length > 1 ? one.status : outcomeText(one)}`,
    );
    const model = this.models.get(routeOf(failed))?.[0] as Exchange;
    return {
      sentence: `a failed ${route} committed ${listed(left.map(({ name }) => name))} without ${names.join(' and ')}${harm.length === 0 ? ', unlike its successes' : `; afterwards, ${effects.join(', and ')}`}`,
      kind: 'partial write',
      subject: route,
      at: Math.max(...[failed, ...harm].map(endOf)),
      nodes: [],
      operations: [failed, ...harm].map(({ operation }) => operation),
      source: {
        operations: [failed.operation, model.operation],
        ...(missing[0] !== MAIL && { call: missing[0] as string }),
      },
      ...(harm.length === 0 && { isWarning: true }),
    };
  }

  /** Whether every other request in progress is the same one, or is not known to make this write. */
  private isOwn(write: Write, failed: Exchange): boolean {
    const isForeign = ({ owners }: Write): boolean => owners.every((one) => routeOf(one) !== routeOf(failed));
    const mayWrite = (one: Exchange): boolean =>
      this.models.get(routeOf(one))?.some((model) => this.writes.of(model, write.name).some(isForeign)) ?? !isRead(one);
    return (
      write.isCertain &&
      !this.claimed.has(write) &&
      write.owners.every((one) => routeOf(one) === routeOf(failed) || !mayWrite(one))
    );
  }

  /** A write may depend on a field or a flag that all successes have had. */
  private isTypical(failed: Exchange): boolean {
    const own = fieldsOf(failed);
    const models = this.models.get(routeOf(failed))?.map(fieldsOf) ?? [];
    return [...(models[0] ?? [])].every(
      ([path, value]) => !value || Boolean(own.get(path)) || models.some((model) => !model.get(path)),
    );
  }

  /** Returns the later requests of the same session. */
  private after(failed: Exchange): readonly Exchange[] {
    const log = sessionLogsOf(this.run.world).find(({ exchanges }) => exchanges.includes(failed));
    return log?.exchanges.filter((one) => one.session === failed.session && one.start >= endOf(failed)) ?? [];
  }

  /** Whether a retry has continued the work instead of repeating it, or a login has made up for a sign-up. */
  private isCompleted({ failed, left, missing }: Remains): boolean {
    const repeats = (one: Exchange, { name, text }: Write): boolean =>
      this.writes.of(one, name).some(({ isCertain }) => isCertain) &&
      (name.startsWith('INSERT')
        ? !/\bon conflict\b/i.test(text())
        : /\b(\w+)"? ?= ?\(?[\w".]*\1"? ?[-+]/.test(text()));
    const attempts = this.exchanges.filter((one) => succeeded(one) && originalOf(one) === originalOf(failed));
    if (attempts.length > 0) return !attempts.some((one) => left.some((write) => repeats(one, write)));
    const logins = this.after(failed).filter(
      (one) => failed.phase === 'login' && one.phase === 'login' && succeeded(one),
    );
    return missing.every((name) => logins.some((one) => this.writes.of(one, name).length > 0));
  }

  /** Whether a request has failed with no fault near, after the database had answered it about the affected tables. */
  private failsOn(one: Exchange | undefined, { left, missing }: Remains): one is Exchange {
    if (one?.status === undefined || succeeded(one) || isThrottled(one) || isDisturbed(this.run, one)) return false;
    const tables = new Set([...left.map(({ name }) => name), ...missing].map((name) => tableOf(name).toLowerCase()));
    return statementsDuring(this.run, one).some(({ sql }) =>
      sql
        .toLowerCase()
        .match(/\w+/g)
        ?.some((word) => tables.has(word)),
    );
  }

  /** The user can neither sign up again nor log in, although others can. */
  private lockOut(remains: Remains): readonly Exchange[] | undefined {
    const { failed } = remains;
    const log = sessionLogsOf(this.run.world).find(({ exchanges }) => exchanges.includes(failed));
    if (failed.phase !== 'login' || !log?.loggedIn.size || log.loggedIn.has(failed.session)) return undefined;
    const later = this.after(failed).filter(({ phase }) => phase === 'login');
    const retry = later.findLast((one) => isSameRequest(failed, one));
    const login = later.findLast((one) => !isSameRequest(failed, one) && this.models.has(routeOf(one)));
    return this.failsOn(retry, remains) && this.failsOn(login, remains) ? [retry, login] : undefined;
  }

  /** The row that was left makes the service reject the request, so the other rows can never follow. */
  private blockedRetry(remains: Remains): readonly Exchange[] | undefined {
    const { failed, left, missing } = remains;
    const attempts = this.exchanges.filter((one) => originalOf(one) === originalOf(failed));
    const retry = attempts.findLast(({ start }) => start >= endOf(failed));
    if (failed.phase === 'login' || attempts.some(succeeded) || missing.every((name) => name === MAIL))
      return undefined;
    if (!this.failsOn(retry, remains) || [401, 403, 404].includes(retry.status ?? 0)) return undefined;
    const blocks = ({ name, text }: Write): boolean =>
      name.startsWith('INSERT') &&
      valuesIn(text(), failed) > 0 &&
      this.writes.of(retry, name).every(({ isCertain }) => !isCertain);
    return left.some(blocks) ? [retry] : undefined;
  }

  /** A request that reads the affected tables fails from then on, although its route has no other server errors. */
  private brokenRequest(remains: Remains): readonly Exchange[] | undefined {
    const { run } = this;
    const { failed } = remains;
    const isError = ({ status = 0 }: Exchange): boolean => status >= 500;
    const session = new Set(this.after(failed));
    for (const [route, own] of byRoute(
      this.exchanges.filter((one) => !one.request.guessed && !isDisturbed(run, one)),
    )) {
      const before = own.filter(({ start }) => start < (remains.left[0] as Write).at);
      if (route === routeOf(failed) || !before.some(succeeded) || before.some(isError)) continue;
      const later = own.slice(before.length).filter((one) => originalOf(one) === one);
      const errors = [later, later.filter((one) => session.has(one))]
        .map((some) => (some.some(succeeded) ? [] : some.filter((one) => isError(one) && this.failsOn(one, remains))))
        .find(({ length }) => length >= 2);
      if (errors === undefined) continue;
      const usual = isDisturbed(run, failed) ? faultlessExchanges(run) : [];
      if (usual?.some((one) => routeOf(one) === route && isError(one) && !one.request.guessed) === false)
        return errors.slice(0, 1);
    }
    return undefined;
  }
}

export function findLegacyPartialWrites(run: EndedRun): Finding {
  if (hasChange(run.world.behaviour, 'partialWriteExperiments')) return undefined;
  const search = new PartialWrites(run);
  const failures = search.exchanges.filter(
    (one) => search.usual.get(routeOf(one))?.size && one.error !== 'ECONNREFUSED' && search.hasFailed(one),
  );
  // A handler that is still waiting may yet make its writes.
  const ended = failures.filter(
    (one) =>
      run.view.now - Math.max(endOf(one), one.status === undefined ? (run.view.healedAt ?? Infinity) : 0) >= run.within,
  );
  // A run reports one problem for each route, and tracing the effects of a partial write takes a pass over the run.
  const problems = [...byRoute(ended).values()].flatMap((own) => {
    const found: Problem[] = [];
    for (const one of own) {
      const remains = found.length < MAX_TRACED ? search.remainsOf(one) : undefined;
      if (remains !== undefined) found.push(search.problemOf(remains));
    }
    return found;
  });
  if (problems.length > 0) return problems;
  const isUnclear = [...byRoute(ended)].some(([route, [first]]) => !search.isBalanced(route, first?.start ?? 0));
  return ended.length === 0 || isUnclear
    ? undefined
    : `found no partial write in PostgreSQL; failed requests checked: ${ended.length}`;
}
