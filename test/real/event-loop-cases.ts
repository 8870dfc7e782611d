/** The orders that libuv's phases allow for each probe of probes/event-loop.mjs. It rules out all others. */
import { parseObservations } from './recording.ts';

const BEFORE = 'event first second';
const BETWEEN = 'first event second';
const AFTER = 'first second event';

const JOBS = ['stat', 'promised stat', 'fsync', 'opendir', 'randomBytes', 'pbkdf2', 'digest', 'deflate', 'lookup'];

export const POSSIBLE = {
  // From any phase but the poll phase, the loop polls before it runs new immediates.
  'timer, stat': [BEFORE, BETWEEN, AFTER],
  'io, stat': [BETWEEN, AFTER],
  'immediate, stat': [BEFORE, BETWEEN, AFTER],
  'close, stat': [BEFORE, BETWEEN, AFTER],
  // One wake-up serves the thread pool first, and then the message ports.
  'io, message': [BEFORE],
  'timer, message': [BEFORE],
  'immediate, message': [BEFORE],
  'close, message': [BEFORE],
  // The close phase follows the check phase.
  'timer, socket close': [BETWEEN],
  'io, socket close': [BETWEEN],
  'immediate, socket close': [BEFORE],
  'close, socket close': [BETWEEN],
  ...Object.fromEntries(JOBS.map((job) => [`${job} and immediate`, ['tick immediate job']])),
  ...Object.fromEntries(JOBS.map((job) => [`${job} twice`, ['a b', 'b a']])),
  'socket data': [BETWEEN],
  'timer and immediate': ['immediate timer'],
  'overdue timer and immediate': ['immediate timer'],
  'timer and stat': ['stat timer', 'timer stat'],
  'stat and 20 immediates': ['chain stat', 'stat chain'],
  'stat and 1000 ticks': ['chain stat'],
  'two stats in a row and an immediate': ['a immediate b', 'immediate a b'],
  'one poll or two': ['stat immediate stat', 'stat stat immediate'],
  'one stat and two in a row': ['one two', 'two one'],
  'two reads': ['a b', 'b a'],
  'two streams': ['a b', 'b a'],
  'costly and cheap': ['cheap costly', 'costly cheap'],
  // The pool has four threads.
  'fifth job': ['hash first'],
  'two writes': ['S', 'Song', 'long'],
  'two appends': ['ab', 'ba'],
  'mkdir and stat': ['ENOENT', 'found'],
  'mkdir and the next statement': ['ENOENT', 'found'],
  'reused path': ['found'],
  'reused password': ['copied'],
  'reused data': ['new', 'old'],
};

/** Returns the orders of each probe that make up at least `share` of its rounds in `outputs`. */
export function ordersIn(outputs, share = 0) {
  const runs = outputs.map(parseObservations);
  const entries = Object.keys(runs[0]).map((probe) => {
    const all = runs.flatMap((run) => run[probe].split(','));
    const isCommon = (order) => all.filter((one) => one === order).length >= share * all.length;
    return [probe, [...new Set(all)].filter(isCommon).sort()];
  });
  return Object.fromEntries(entries);
}

/** Returns the orders of `some` that `all` lacks, as `probe: order`. */
export const ordersBeyond = (some, all) =>
  Object.entries(some).flatMap(([probe, orders]) =>
    orders.filter((order) => !all[probe]?.includes(order)).map((order) => `${probe}: ${order}`),
  );
