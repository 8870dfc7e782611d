/** Builds the requests and the view of a finished run without a simulation. */
import { ms, NEVER, s } from '../../sim/index.ts';

export const FAILS = { outcome: 'fail' };
export const HANGS = { outcome: 'pending', completedAt: NEVER };

/** Returns evenly spaced reads that succeed in 1 ms, except for the fields that `fieldsAt(second, index)` returns. */
export const load = (seconds, rate, fieldsAt = () => ({})) =>
  Array.from({ length: seconds * rate }, (_, id) => {
    const invokedAt = Math.round((id * s(1)) / rate);
    const times = { invokedAt, completedAt: invokedAt + ms(1) };
    return { id, client: 'users', f: 'read', key: '', outcome: 'ok', ...times, ...fieldsAt(id / rate, id) };
  });

/** Returns a `fieldsAt` that fails the requests of some periods, each given as `[from, until]` in seconds. */
export const failing =
  (...periods) =>
  (second) =>
    periods.some(([from, until]) => second >= from && second < until) && FAILS;

/** By default, the run lasts 32 s and has no fault. */
export function viewOf(operations, fields = {}) {
  const { nodes = [] } = fields;
  const node = (ref) => nodes.find(({ id }) => id === (ref.id ?? ref)) ?? { id: ref.id ?? ref, status: 'up' };
  return { now: 0, end: s(32), healedAt: 0, faults: [], nodes, node, operations, neverBegun: () => [], ...fields };
}

/** The fields of a view with a fault from 5 s to 8 s. */
export const FAULT = { firstFaultAt: s(5), healedAt: s(8), faults: [{ at: s(5), until: s(8) }] };

export const verdictOf = (check, operations, fields) => check.begin(viewOf(operations, fields)).finish();
