/** Sends a write after a cached read, during one, around one, and during another write. */
import { OTHER_USER } from '../clients/exploration/visitor.ts';
import type { Task } from '../clients/sessions/task.ts';
import type { GatedCall } from '../calls/gate-types.ts';
import type { Batch } from './batch.ts';
import { cacheKeysOf, checkCache, evict, reading, type CacheExecution } from './caches.ts';
import { isEffect, tableOf } from './calls.ts';
import { backgroundOf, holdFor, stopBefore } from './interleave.ts';
import { isOk, type Lab } from './lab.ts';
import type { Case, Job, Operation, Script, ScriptStep } from './plan.ts';
import { aimed, needsFirst, swapped, withFreshValues } from './scripts.ts';
import { withOtherValues, withOtherWords } from './values.ts';

const MAX_INTERLEAVINGS = 12;

function* interleavingsOf(lab: Lab, script: Script, write: CacheExecution, isSpread: boolean): Task<Case[]> {
  const read = script.read as ScriptStep;
  const held = { oracle: 'cache', isSpread, patience: holdFor(write.exchanges[0]) } as const;
  const writesCache = (call: GatedCall): boolean =>
    lab.isToKeys(call) &&
    isEffect(call) &&
    call.access.writes.some((key) => !lab.habits.notCaches.includes(tableOf(key)));
  const { cold } = yield* lab.execute(function* () {
    for (const key of cacheKeysOf(lab, yield* reading(lab, read))) evict(lab, key);
    return { exchanges: [], cold: yield* reading(lab, read) };
  }, 0);
  const { calls } = write;
  const touches = calls.filter(writesCache);
  // A read may fill the cache between its invalidation and the commit, or before a job changes the data.
  const background = backgroundOf(write);
  const afterTouch = calls.filter((call) => background.includes(call) || call.at > (touches[0]?.at ?? Infinity));
  const changes = afterTouch.filter((call) => isEffect(call) && lab.isToTables(call));
  if (needsFirst(script))
    return changes
      .filter((call) => background.includes(call))
      .map((call) => ({ ...held, script, ...stopBefore(lab, call, calls, isSpread) }));
  const [route = ''] = script.routes;
  const twoWrites = {
    ...script,
    b: withFreshValues(withOtherValues(script.a), script.setup, 1),
    routes: [route, route],
  };
  return [
    ...changes.map((call) => ({ ...held, script, ...stopBefore(lab, call, calls, isSpread) })),
    ...cold.calls.filter(writesCache).map((call) => ({
      ...held,
      script: swapped(script),
      ...stopBefore(lab, call, cold.calls, isSpread),
      isCold: true,
    })),
    ...touches
      .filter(({ name }) => !/^(DEL|UNLINK)/.test(name))
      .map((call) => ({ ...held, script: twoWrites, ...stopBefore(lab, call, calls, isSpread) })),
  ];
}

/** One user's read must not fill the cache with a response that another user gets. */
function* asAnotherUser(batch: Batch, { setup, step, route }: Operation): Task {
  const script = { setup, a: step, read: { ...step, user: OTHER_USER }, routes: [route] };
  if (step.user === OTHER_USER || !(yield* batch.lab.prepare(script))) return;
  const one: Case = { oracle: 'cache', script, isCold: true };
  const { finding } = yield* checkCache(batch.lab, one);
  if (finding !== undefined) batch.report(one, finding);
}

export function* searchCaches(batch: Batch, { x, y, cachedIn }: Job & { kind: 'cache' }): Task {
  const { lab } = batch;
  if (x.route === y.route) return yield* asAnotherUser(batch, y);
  // The more fields a write changes, the more of them can be stale. Another word may move an item to another list.
  const other = withOtherValues(x.step);
  const steps = [...(/^(PUT|PATCH) /.test(other.request) ? [withOtherWords(other)] : []), other, x.step];
  for (const step of new Map(steps.map((one) => [JSON.stringify(one), one])).values()) {
    const { b, ...write } = aimed({ ...x, step }, y);
    const script: Script = { ...write, b: b as ScriptStep, read: b as ScriptStep };
    if (!(yield* lab.prepare(script))) return;
    if (yield* searchCacheScript(batch, script, cachedIn)) return;
  }
}

/** `a` is the write, and `b` the read. Returns whether the write has succeeded. */
export function* searchCacheScript(batch: Batch, script: Script, cachedIn?: string): Task<boolean> {
  const { lab } = batch;
  const { b: _, ...write } = script;
  const isSpread = lab.hasInstances(script.a);
  const plain: Case = { oracle: 'cache', script: write, isSpread, ...(cachedIn && { cachedIn }) };
  const sequential = yield* checkCache(lab, plain);
  if (!isOk(sequential.exchanges[0])) return false;
  if (sequential.finding !== undefined) batch.report(plain, sequential.finding);
  if (sequential.finding !== undefined || cachedIn !== undefined) return true;
  const cases = yield* interleavingsOf(lab, script, sequential, isSpread);
  for (const one of batch.limited(cases, MAX_INTERLEAVINGS, script.routes[0], 'interleavings with a cached read')) {
    const { finding } = yield* checkCache(lab, one);
    if (finding === undefined) continue;
    batch.report(one, finding);
    break;
  }
  return true;
}
