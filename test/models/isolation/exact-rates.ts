/**
 * Computes the exact wait and deadlock rates of a small system with strict two-phase locking, from the stationary
 * distribution of its states. Rows differ only in their holders and waiters, so there are few states.
 *
 * Workers take turns. A waiting worker skips its turn. A worker that has all its locks commits, starts a new
 * transaction and requests its first lock.
 */

export interface LockLoad {
  /** The number of concurrent transactions. */
  readonly size: number;
  /** The number of locks per transaction. It requests one per turn, on a uniformly random row. */
  readonly locks: number;
  readonly rows: number;
}

/** Rates per transaction. */
export interface LockRates {
  readonly waits: number;
  readonly deadlocks: number;
}

interface Worker {
  /** The number of locks that the worker has requested. */
  taken: number;
  held: number[];
  /** The row that the worker is waiting for. */
  wants?: number;
}

interface System {
  readonly workers: Worker[];
  /** The waiting workers, in arrival order. */
  queue: number[];
}

interface Step {
  readonly to: number;
  readonly chance: number;
  readonly begun: number;
  readonly waits: number;
  readonly deadlocks: number;
}

/** Canonicalises a state by renumbering rows in order of appearance, with requested rows first. */
function plain({ workers, queue }: System): System {
  const names = new Map<number, number>();
  const nameOf = (row: number): number => names.get(row) ?? names.set(row, names.size).size - 1;
  for (const at of queue) nameOf((workers[at] as Worker).wants as number);
  const renamed = workers.map(({ taken, held, wants }) => ({
    taken,
    held: held.toSorted((a, b) => (names.get(a) ?? Infinity) - (names.get(b) ?? Infinity) || a - b).map(nameOf),
    ...(wants === undefined ? {} : { wants: nameOf(wants) }),
  }));
  return { workers: renamed, queue: [...queue] };
}

/** Returns the workers that block a worker: the holder of the row, and earlier waiters. */
const blockers = ({ workers, queue }: System, at: number, row: number): number[] => {
  const place = queue.indexOf(at);
  const before = place < 0 ? queue : queue.slice(0, place);
  return workers.flatMap((other, i) =>
    i !== at && (other.held.includes(row) || (before.includes(i) && other.wants === row)) ? [i] : [],
  );
};

function resume(system: System): void {
  for (let place = 0; place < system.queue.length;) {
    const at = system.queue[place] as number;
    const worker = system.workers[at] as Worker;
    if (blockers(system, at, worker.wants as number).length > 0) place++;
    else {
      worker.held.push(worker.wants as number);
      delete worker.wants;
      system.queue.splice(place, 1);
      place = 0;
    }
  }
}

/** Returns the wait-for cycle that starts at a worker, if there is one. */
function cycleOf(system: System, from: number): readonly number[] | undefined {
  const seen = new Set<number>();
  const search = (at: number, way: readonly number[]): readonly number[] | undefined => {
    const { wants } = system.workers[at] as Worker;
    if (wants === undefined || seen.has(at)) return undefined;
    seen.add(at);
    for (const next of blockers(system, at, wants)) {
      const found = next === from ? [...way, at] : search(next, [...way, at]);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return search(from, []);
}

/** Releases a worker's locks and unblocks the others. */
function begins(system: System, at: number): void {
  system.workers[at] = { taken: 0, held: [] };
  system.queue = system.queue.filter((other) => other !== at);
  resume(system);
}

/** Makes a worker request a row. */
function asks(before: System, at: number, row: number): { readonly after: System } & Omit<Step, 'to' | 'chance'> {
  const after = structuredClone(before);
  const worker = after.workers[at] as Worker;
  worker.taken++;
  if (worker.held.includes(row)) return { after, begun: 0, waits: 0, deadlocks: 0 };
  if (blockers(after, at, row).length === 0) {
    worker.held.push(row);
    return { after, begun: 0, waits: 0, deadlocks: 0 };
  }
  worker.wants = row;
  after.queue.push(at);
  let deadlocks = 0;
  for (let cycle = cycleOf(after, at); cycle !== undefined; cycle = cycleOf(after, at)) {
    deadlocks++;
    begins(after, at);
  }
  return { after, begun: deadlocks, waits: 1, deadlocks };
}

/** Returns the possible outcomes of one worker's turn. */
function turn(given: System, at: number, { locks, rows }: LockLoad): (Omit<Step, 'to'> & { readonly after: System })[] {
  const worker = given.workers[at] as Worker;
  if (worker.wants !== undefined) return [{ after: given, chance: 1, begun: 0, waits: 0, deadlocks: 0 }];
  const system = structuredClone(given);
  const commits = worker.taken === locks;
  if (commits) begins(system, at);
  const known = [...new Set(system.workers.flatMap(({ held }) => held))];
  const fresh = { row: -1, chance: 1 - known.length / rows };
  return [...known.map((row) => ({ row, chance: 1 / rows })), fresh].map(({ row, chance }) => {
    const step = asks(system, at, row);
    return { ...step, begun: step.begun + Number(commits), chance };
  });
}

/** The number of rounds for warm-up, and again for measuring the rates. */
const ROUNDS = 600;

export function exactRates(load: LockLoad): LockRates {
  const ids = new Map<string, number>();
  const systems: System[] = [];
  const idOf = (system: System): number => {
    const one = plain(system);
    const key = JSON.stringify(one);
    const known = ids.get(key);
    if (known !== undefined) return known;
    ids.set(key, systems.length);
    return systems.push(one) - 1;
  };
  idOf({ workers: Array.from({ length: load.size }, () => ({ taken: 0, held: [] })), queue: [] });
  const steps: Step[][][] = [];
  for (let id = 0; id < systems.length; id++)
    steps.push(
      Array.from({ length: load.size }, (_, at) =>
        turn(systems[id] as System, at, load).map(({ after, ...step }) => ({ ...step, to: idOf(after) })),
      ),
    );
  let chances = new Float64Array(systems.length);
  chances[0] = 1;
  const sums = { begun: 0, waits: 0, deadlocks: 0 };
  for (let round = 0; round < ROUNDS; round++) {
    for (let at = 0; at < load.size; at++) {
      const next = new Float64Array(systems.length);
      for (const [id, chance] of chances.entries()) {
        if (chance === 0) continue;
        for (const step of steps[id]?.[at] ?? []) {
          const here = chance * step.chance;
          next[step.to] = (next[step.to] as number) + here;
          if (round < ROUNDS / 2) continue;
          sums.begun += here * step.begun;
          sums.waits += here * step.waits;
          sums.deadlocks += here * step.deadlocks;
        }
      }
      chances = next;
    }
  }
  return { waits: sums.waits / sums.begun, deadlocks: sums.deadlocks / sums.begun };
}
