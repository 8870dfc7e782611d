/** Generates random register histories: small ones for comparison with brute force, and large ones for benchmarks. */
import { NEVER } from '../../sim/base/time.ts';
import { PRECONDITION_FAILED, type Operation, type Outcome } from '../../sim/history/operation.ts';

/** Creates a small generator of random integers below a bound (mulberry32). */
export function numbers(seed: number): (bound: number) => number {
  let state = seed >>> 0;
  return (bound) => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = Math.imul(state ^ (state >>> 15), state | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return Math.floor((((t ^ (t >>> 14)) >>> 0) / 4_294_967_296) * bound);
  };
}

export interface Shape {
  readonly operations: number;
  readonly clients: number;
  /** The number of distinct values, or 0 to give each write a unique value. */
  readonly values: number;
  /** The probabilities, in percent. */
  readonly reads: number;
  readonly cas: number;
  readonly indefinite: number;
  readonly failed: number;
  /** The probability that a read returns a random value instead of the register's. */
  readonly wrong: number;
  /** The maximum number of indefinite operations. */
  readonly indefiniteAtMost?: number;
  /**
   * Whether clients start their next operation immediately. By default, each pauses for about the length of an
   * operation.
   */
  readonly alwaysBusy?: boolean;
}

interface Open {
  id: number;
  f: string;
  input: unknown;
  output: unknown;
  refused: boolean;
  applied: boolean;
}

/**
 * Generates the history of a correct register with some wrong results. Each operation takes effect between its
 * invocation and completion.
 */
export function randomHistory(seed: number, shape: Shape): Operation[] {
  const below = numbers(seed);
  const chance = (percent: number): boolean => below(100) < percent;
  const operations: Operation[] = [];
  const busy = new Map<number, Open>();
  const names = Array.from({ length: shape.clients }, (_, c) => c);
  let state: unknown = null;
  let written = 0;
  let indefinite = 0;
  let event = 0;
  let nextName = shape.clients;
  const fresh = (): number => (shape.values === 0 ? ++written : below(shape.values));
  const some = (): unknown => (shape.values !== 0 ? below(shape.values) : chance(15) ? null : 1 + below(written + 1));
  const draw = (): Pick<Open, 'f' | 'input'> => {
    const kind = below(100);
    if (kind < shape.reads) return { f: 'read', input: undefined };
    if (kind >= shape.reads + shape.cas) return { f: 'write', input: fresh() };
    return { f: 'cas', input: [chance(60) ? state : some(), fresh()] };
  };
  const apply = (open: Open): void => {
    if (open.applied) return;
    open.applied = true;
    if (open.f === 'read') open.output = chance(shape.wrong) ? some() : state;
    else if (open.f === 'write') state = open.input;
    else {
      const [from, to] = open.input as [unknown, unknown];
      open.refused = (state !== from && !chance(shape.wrong)) || chance(shape.wrong / 2);
      if (!open.refused) state = to;
    }
  };
  const complete = (slot: number, open: Open): void => {
    busy.delete(slot);
    const before = operations[open.id] as Operation;
    let outcome: Outcome = 'ok';
    if (indefinite < (shape.indefiniteAtMost ?? Infinity) && chance(shape.indefinite))
      outcome = chance(50) ? 'info' : 'pending';
    else if (!open.applied && chance(shape.failed)) outcome = 'fail';
    if (outcome === 'ok') apply(open);
    if (outcome === 'ok' && open.refused) outcome = 'fail';
    const unknown = outcome === 'info' || outcome === 'pending';
    if (unknown) {
      indefinite++;
      if (chance(50)) apply(open);
      names[slot] = nextName++;
    }
    operations[open.id] = {
      ...before,
      outcome,
      output: open.refused && outcome === 'fail' ? PRECONDITION_FAILED : outcome === 'ok' ? open.output : undefined,
      completed: unknown ? Number.MAX_SAFE_INTEGER : event,
      completedAt: outcome === 'pending' ? NEVER : event * 1_000,
    };
  };
  const start = (slot: number): void => {
    if (operations.length >= shape.operations) return;
    const started: Open = { id: operations.length, ...draw(), output: undefined, refused: false, applied: false };
    busy.set(slot, started);
    operations.push(invocation(started, `c${names[slot]}`, shape.alwaysBusy === true ? ++event : event));
  };
  while (operations.length < shape.operations || busy.size > 0) {
    event++;
    const slot = below(shape.clients);
    const open = busy.get(slot);
    if (open === undefined) start(slot);
    else if (!open.applied && chance(40)) apply(open);
    else complete(slot, open);
    if (shape.alwaysBusy === true && !busy.has(slot)) start(slot);
  }
  return operations;
}

function invocation(open: Open, client: string, event: number): Operation {
  return {
    id: open.id,
    client,
    f: open.f,
    key: '',
    input: open.input,
    output: undefined,
    outcome: 'pending',
    invoked: event,
    completed: Number.MAX_SAFE_INTEGER,
    invokedAt: event * 1_000,
    completedAt: NEVER,
  };
}

/** Generates 2,000 operations by 20 clients over 5 values, 14 of them with an unknown outcome. */
export const busyHistory = (seed: number, wrong: number): readonly Operation[] =>
  randomHistory(seed, {
    operations: 2_000,
    clients: 20,
    values: 5,
    reads: [50, 30, 70, 20][seed % 4] as number,
    cas: 10 * (seed % 3),
    indefinite: 2,
    failed: 0,
    wrong,
    indefiniteAtMost: 14,
    alwaysBusy: seed % 2 === 0,
  });
