/**
 * Many packages try an addon, a tool or a host while they load, and work without it. That is a probe: the application has not
 * asked for it, and does not learn that it has failed. If the package then fails to load, it was none.
 */
import { loadingPackage, packageOf } from './culprit.ts';
import type { Thread } from './thread.ts';

/** The reports that are due if the package that the application is loading fails. */
const deferred = new WeakMap<Thread, (() => void)[]>();

/** A package that is the program's main module is the application. */
function isProbing(thread: Thread): boolean {
  const name = loadingPackage();
  return name !== undefined && ![name, '.bin'].includes(packageOf(thread.program.main) ?? '');
}

export function reportUnlessProbe(thread: Thread, report: () => void): void {
  if (isProbing(thread)) deferred.getOrInsert(thread, []).push(report);
  else report();
}

/** Called when a module has been evaluated. `parent` is the file that has asked for it. */
export function endLoading(thread: Thread, parent: string | null | undefined, hasFailed: boolean): void {
  const reports = deferred.get(thread);
  if (reports === undefined || (packageOf(parent ?? '') !== undefined && isProbing(thread))) return;
  deferred.delete(thread);
  if (hasFailed) for (const report of reports) report();
}

/** The hosts for which a probe has called `fetch`, which looks them up only later. */
const fetched = new WeakMap<Thread, Set<string>>();

export function noteFetch(thread: Thread, input: unknown): void {
  const url = typeof input === 'string' || input instanceof URL ? URL.parse(String(input)) : null;
  if (url !== null && isProbing(thread)) fetched.getOrInsertComputed(thread, () => new Set()).add(url.hostname);
}

/** A probe accounts for one lookup. The application may need the same host later. */
export const isProbingHost = (thread: Thread, host: string): boolean =>
  fetched.get(thread)?.delete(host) === true || isProbing(thread);
