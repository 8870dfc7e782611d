/** The faults of a test: those that Maelstrom's nemesis injects in one run, and the limits for a search. */
import {
  kill,
  ms,
  partition,
  partitionPartial,
  pause,
  type Fault,
  type Micros,
  type NemesisLimits,
  type RandomStream,
} from '../../sim/index.ts';
import { START, type Plan } from './plan.ts';

interface Window {
  readonly at: Micros;
  readonly for: Micros;
}

/** For each nemesis: its fault profile and family, and the kinds of fault that Maelstrom can produce. */
const SEARCHED = {
  partition: { profile: 'partitions', family: 'partition', kinds: ['partition', 'partition-partial', 'flapping'] },
  kill: { profile: 'crashes', family: 'crash', kinds: ['kill'] },
  pause: { profile: 'pauses', family: 'pause', kinds: ['pause'] },
} as const;

/** A test without a nemesis needs a profile too. Its limits then allow no fault. */
export function profilesOf({ nemesis }: Plan): string[] {
  const profiles = nemesis.map((name) => SEARCHED[name].profile);
  return profiles.length === 1 ? profiles : [...profiles, 'mixed'];
}

/** Faults affect only the nodes under test, and only during the main phase. */
export function limitsOf({ nemesis, nodes, timeLimit }: Plan, duration: Micros): NemesisLimits {
  return {
    roles: { client: [], service: [] },
    families: nemesis.map((name) => SEARCHED[name].family),
    kinds: nemesis.flatMap((name) => SEARCHED[name].kinds),
    maxConcurrentDown: nodes.length,
    mustHeal: [() => true],
    quietBefore: START,
    quietAfter: duration - START - timeLimit,
    minDuration: ms(50),
  };
}

/** Each nemesis alternates between starting and ending a fault. The first starts with the first operation. */
export function faultsOf(plan: Plan, random: RandomStream): Fault[] {
  const { nemesis, nodes } = plan;
  const partitions = nemesis.includes('partition') && nodes.length > 1 ? (['partition'] as const) : [];
  const outages = nemesis.filter((name) => name !== 'partition');
  return [
    ...windowsOf(plan, partitions, random).map(([, window]) => partitionOf(window, nodes, random)),
    ...windowsOf(plan, outages, random).flatMap(([name, window]) =>
      targetsOf(nodes, random).map((node) => (name === 'kill' ? kill : pause)({ ...window, node })),
    ),
  ].sort((a, b) => a.at - b.at);
}

/** Returns the active periods of several nemeses that share one sequence of random intervals. */
function windowsOf<T>({ timeLimit, nemesisInterval }: Plan, names: readonly T[], random: RandomStream): [T, Window][] {
  const end = START + timeLimit;
  const windows: [T, Window][] = [];
  const open = new Map<T, Micros>();
  const close = (name: T, at: Micros, until: Micros): void => void windows.push([name, { at, for: until - at }]);
  for (let now = START; now < end && names.length > 0; now += ms(1 + random.int(Math.ceil(nemesisInterval / 500)))) {
    const name = random.pick(names);
    const since = open.get(name);
    if (since === undefined) open.set(name, now);
    else if (open.delete(name)) close(name, since, now);
  }
  for (const [name, since] of open) close(name, since, end);
  return windows;
}

const majorityOf = (count: number): number => Math.floor(count / 2) + 1;
/** The largest number that is less than a third. */
const thirdOf = (count: number): number => Math.floor((count - 1) / 3);

/** Cuts off one node, less than a third or a minority, or forms a ring in which each node sees a different majority. */
function partitionOf(window: Window, nodes: readonly string[], random: RandomStream): Fault {
  const order = random.shuffle(nodes);
  const { length } = order;
  const reach = Math.floor(majorityOf(length) / 2);
  const sizes = [1, thirdOf(length), Math.floor(length / 2)].filter((size) => size > 0);
  const size = random.pick(2 * reach + 1 < length ? [...sizes, 'ring' as const] : sizes);
  if (size !== 'ring') {
    const side = new Set(order.slice(0, size));
    return partition({ ...window, groups: [true, false].map((is) => nodes.filter((node) => side.has(node) === is)) });
  }
  const pairs = order.flatMap((a, i) =>
    order.flatMap((b, j): [string, string][] => (j - i > reach && length - (j - i) > reach ? [[a, b]] : [])),
  );
  return partitionPartial({ ...window, pairs });
}

/** Picks any number of nodes, one, less than a third, a minority, a majority or all. */
function targetsOf(nodes: readonly string[], random: RandomStream): string[] {
  const { length } = nodes;
  const sizes = [random.between(1, length), 1, thirdOf(length), majorityOf(length) - 1, majorityOf(length), length];
  return random.shuffle(nodes).slice(0, random.pick(sizes.filter((size) => size > 0)));
}
