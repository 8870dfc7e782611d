/** Searches replicated stores for lost writes and stale reads, to compare them with the manual's table. */
import { readFileSync } from 'node:fs';
import { expect } from '@jest/globals';
import {
  clockFreeze,
  clog,
  crash,
  ms,
  partitionOneWay,
  pause,
  RandomStream,
  run,
  s,
  type Fault,
  type Scenario,
} from '../../../sim/index.ts';
import { scenarioFrom } from '../../support/short-timers.ts';

const DECIDED = expect.stringMatching(/^(held|violated)$/);

export const TYPES = ['kv store', 'sql database'];

/** The rows of the table in the manual. `violable` lists the checks that a failover can violate. */
export const TABLE = [
  ...readFileSync('docs/reference/yaml-stores.md', 'utf8').matchAll(
    /^\| `(operator|majority|no majority)` \| `([\w-]+)` \| (Yes|No) \| (Yes|No) \|$/gm,
  ),
].map(([, policy, mode, loses, isStale]) => ({
  policy,
  mode,
  violable: [...(isStale === 'Yes' ? ['reads'] : []), ...(loses === 'Yes' ? ['writes'] : [])],
}));

export interface Store {
  readonly type: string;
  readonly policy: string;
  readonly mode: string;
  readonly replicas: number;
  /** Further fields of the component. */
  readonly fields?: string;
}

/** Two groups of clients share a few keys, so that a partition can put a reader and a writer on different sides. */
export const scenarioFor = ({ type, policy, mode, replicas, fields = '' }: Store): Scenario =>
  scenarioFrom(`
question: Does a failover lose a write or serve a stale read?
duration: 10s
components:
  east: { type: clients, rate: 10/s, reads: 50%, keys: 4, calls: { db: { timeout: 300ms, retries: 1 } } }
  west: { type: clients, rate: 10/s, reads: 50%, keys: 4, calls: { db: { timeout: 300ms, retries: 1 } } }
  db: { type: ${type}, replicas: "${replicas}, ${mode}", failover policy: ${policy}, ${fields} }
checks: { reads: never stale, writes: never lost }`);

/**
 * Generates one or two partitions, in which each link between the sides drops or delays its messages. Nodes crash or
 * pause around their ends, when the delayed messages arrive. The default profiles seldom combine faults in this way.
 */
function failoverFaults({ policy, replicas }: Store, seed: string, freezesClocks: boolean): Fault[] {
  const random = new RandomStream(seed, 'failover faults');
  const nodes = Array.from({ length: replicas + 1 }, (_, i) => `db.${i + 1}`);
  const members = policy === 'operator' ? [...nodes, 'db.operator'] : nodes;
  const faults: Fault[] = [];
  let at = s(2);
  for (let left = 1 + random.int(2); left > 0; left--) {
    const window = { at, for: ms(800) + random.int(ms(1_700)) };
    const first = at === s(2) ? 'db.1' : random.pick(nodes);
    const side = members.filter((id) => id === first || random.chance(0.2));
    const others = members.filter((id) => !side.includes(id));
    for (const one of side) {
      for (const other of others) {
        faults.push(random.pick([clog, partitionOneWay])({ ...window, from: one, to: other }));
        if (random.chance(0.8)) faults.push(random.pick([clog, partitionOneWay])({ ...window, from: other, to: one }));
      }
    }
    if (others.length > 0 && random.chance(0.6)) {
      faults.push(partitionOneWay({ ...window, from: 'east', to: others }));
      faults.push(partitionOneWay({ ...window, from: 'west', to: side }));
    }
    if (freezesClocks) faults.push(clockFreeze({ ...window, node: first, clock: 'monotonic' }));
    at += window.for;
    for (const node of members) {
      if (!random.chance(0.35)) continue;
      const stop = random.pick([crash, crash, pause]);
      faults.push(stop({ node, at: at - random.int(ms(400)), for: ms(50) + random.int(s(1)) }));
    }
    at += random.int(s(1));
  }
  return faults;
}

/** Returns the checks that a run violates. A check that is undecided fails the test, because it shows nothing. */
export function violatedBy(scenario: Scenario, seed: string, faults: readonly Fault[]): string[] {
  const { verdicts } = run(scenario, { seed, faults });
  expect(verdicts.map(({ status }) => status)).toEqual([DECIDED, DECIDED]);
  return verdicts.filter(({ status }) => status === 'violated').map(({ check }) => check);
}

/** Runs up to `count` schedules, and returns the seed of the first that violates each check. */
export function searchFailovers(store: Store, count: number, freezesClocks = false): Record<string, string> {
  const scenario = scenarioFor(store);
  const found: Record<string, string> = {};
  for (let k = 0; k < count && !(found.reads && found.writes); k++) {
    const seed = `failover-${k}`;
    for (const check of violatedBy(scenario, seed, failoverFaults(store, seed, freezesClocks))) found[check] ??= seed;
  }
  return found;
}

/** Matches a result of `searchFailovers` that has exactly these checks. */
export const seedsOf = (checks: readonly string[]) =>
  Object.fromEntries(checks.map((check) => [check, expect.any(String)]));
