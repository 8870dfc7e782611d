/** Names the request, the read and the write that have caused a race. */
import type { DifferingCell } from '../../sim/world/experiment.ts';
import type { GatedCall } from '../calls/gate-types.ts';
import {
  addressOf,
  callAt,
  conflicts,
  digestOf,
  footprintOf,
  intersects,
  mayWrite,
  traceOf,
  type Footprint,
} from './calls.ts';
import { callOf, cellText, dataOf, evidenceOf, MAX_CELLS, statusesOf, type Finding } from './findings.ts';
import { backgroundOf } from './interleave.ts';
import { isOk, type Execution, type Lab } from './lab.ts';
import type { Case } from './plan.ts';

const REMEDIES = {
  'lost update':
    'Lock the row with SELECT … FOR UPDATE in a transaction, or check a version column. If no check depends on the value, it is enough to compute it in the UPDATE itself.',
  'check-then-insert race':
    'Add a unique constraint. If the rule counts rows or compares ranges, lock a parent row with SELECT … FOR UPDATE before the check, or use SERIALIZABLE with a retry.',
  'check-then-act race':
    'Lock the row with SELECT … FOR UPDATE in a transaction before the check, or repeat the check in the WHERE clause of the UPDATE and test its row count.',
  'race on a key': 'Use one atomic command, such as INCR or SET NX, or a script, or WATCH with MULTI.',
};

/** An interleaving that no serial order explains. In each pair, the held request comes first. */
export interface Race {
  readonly held: Case;
  readonly execution: Execution;
  readonly serial: readonly Execution[];
  /** The held request alone. */
  readonly lone: Execution;
  readonly footprints: readonly [Footprint, Footprint];
  /** Whether a serial order accepts the same requests. */
  readonly isAccepted: boolean;
  /** The serial order that leaves this data with other statuses, if a response has misinformed its user. */
  readonly sameData: Execution | undefined;
}

interface Blame {
  readonly side: 0 | 1;
  readonly write: GatedCall | undefined;
  readonly read: GatedCall | undefined;
}

/** Finds the first of the `later` calls that writes, and the `earlier` read of data that the other request has changed. */
function blameWithin(side: 0 | 1, earlier: readonly GatedCall[], later: readonly GatedCall[], other: Footprint): Blame {
  const writes = later.filter((call) => mayWrite(call) && !call.isToProgram);
  const write = writes.find((call) => conflicts(footprintOf([call]), other)) ?? writes[0];
  const reads = earlier.filter((call) => !mayWrite(call) && intersects(footprintOf([call]).reads, other.writes));
  const written = footprintOf(write ? [write] : []).writes;
  return {
    side,
    write,
    read: reads.findLast((call) => intersects(footprintOf([call]).reads, written)) ?? reads.at(-1),
  };
}

/** Whether a call only reads one of these keys. A cache has a check of its own. */
export const checksKey = (lab: Lab, call: GatedCall, keys: ReadonlySet<string>): boolean =>
  lab.isToKeys(call) &&
  !mayWrite(call) &&
  [...footprintOf([call]).reads].some((key) => keys.has(key) && !lab.habits.volatileKeys?.includes(key));

/** The held request acts on outdated data, unless the other one has read such data and then waited for a lock. */
function blame(lab: Lab, { held, execution, footprints }: Race): Blame {
  const { calls, allCalls, caught, releasedAt = 0, exchanges } = execution;
  if (held.isLockstep) {
    const checked = calls.findIndex((call) => checksKey(lab, call, footprints[1].writes)) + 1;
    return blameWithin(0, calls.slice(0, checked), calls.slice(checked), footprints[1]);
  }
  const heldAt = calls.indexOf(caught as GatedCall);
  const during = calls.slice(heldAt + 1).filter(({ at }) => at < releasedAt);
  const later = calls.slice(heldAt + 1 + during.length);
  if (held.action === 'hold commit') {
    // Even an atomic statement loses to another route that reads and writes in separate steps.
    const other = blameWithin(1, during, [...during, ...later], footprints[0]);
    const [a, b] = held.script.routes;
    return a !== b && other.read !== undefined ? other : { side: 0, write: caught, read: caught };
  }
  const isWaiting = (exchanges[1]?.end ?? 0) > releasedAt;
  const blockedAt = during.findIndex(
    ({ repliedAt = Infinity, isToProgram }) => isWaiting && !isToProgram && repliedAt >= releasedAt,
  );
  const blocked = during[blockedAt];
  if (blocked !== undefined) {
    const resumed = later.filter(({ at, from }) => from === blocked.from && at >= (blocked.repliedAt ?? 0));
    const waiter = blameWithin(1, during.slice(0, blockedAt), [blocked, ...resumed], footprints[0]);
    if (waiter.read !== undefined) return waiter;
  }
  const before = allCalls.slice(0, allCalls.indexOf(caught as GatedCall));
  if (held.action === 'hold reply') return blameWithin(0, [...before, caught as GatedCall], later, footprints[1]);
  return blameWithin(0, before, [caught as GatedCall, ...later], footprints[1]);
}

function diagnose(
  lab: Lab,
  write: GatedCall | undefined,
  cell: DifferingCell | undefined,
  isAccepted: boolean,
): keyof typeof REMEDIES {
  if (write !== undefined && lab.isToKeys(write)) return 'race on a key';
  if (write?.name.startsWith('INSERT') === true && cell?.column === undefined) return 'check-then-insert race';
  return isAccepted ? 'lost update' : 'check-then-act race';
}

export function describeRace(lab: Lab, race: Race, cells: readonly DifferingCell[]): Finding {
  const { held, execution, serial, lone, sameData } = race;
  const { script } = held;
  const { side, write, read } = blame(lab, race);
  const expectedStatuses = [...new Map(serial.map(statusesOf).map((one) => [one.join(), one])).values()];
  const tables = footprintOf(write ? [write] : []).writes;
  // Each value may be that of some order, and only their combination wrong.
  const wrong = cells.filter(({ actual, expected }) => !expected.includes(actual));
  const isOverdrawn = ({ actual, expected }: DifferingCell): boolean =>
    Number(actual) < 0 && expected.every((one) => Number(one) >= 0);
  const cell = wrong.find(isOverdrawn) ?? wrong.find(({ table }) => tables.has(table)) ?? wrong[0];
  const inTurn = expectedStatuses.map((one) => one.join(' and ')).join(', or ');
  const statuses = `they get ${statusesOf(execution).join(' and ')}; in turn they get ${inTurn}`;
  const mixed = cells.map(({ table, column, actual }) => `${table}${column ? `.${column} is` : ' has'} ${actual}`);
  const otherwise =
    race.isAccepted && mixed.length > 0
      ? `${mixed.slice(0, 3).join(' and ')}, which no serial order gives together`
      : statuses;
  const twin = callAt(addressOf(execution.caught as GatedCall, execution.calls), lone.calls);
  const [a, b] = script.routes;
  const isJob = twin !== undefined && backgroundOf(lone).includes(twin);
  const first = isJob ? `the job of ${a}` : a;
  const subject =
    first === b ? `${a} ${script.b === 'same' ? 'twice' : 'in two requests'} at once` : `${b} during ${first}`;
  const users = typeof script.b === 'object' && script.b.user !== script.a.user ? ', by two users' : '';
  const diagnosis = diagnose(lab, write, cell, race.isAccepted && sameData === undefined);
  const [source = 'data'] = [...footprintOf(read ? [read] : []).reads, ...tables];
  const damage =
    sameData === undefined
      ? cell && cellText(cell, 'in either order')
      : `they get ${statusesOf(execution).join(' and ')}, but leave the data of the order in which they get ${statusesOf(sameData).join(' and ')}`;
  const route = script.routes[side] as string;
  const data = cells.length > 0 ? dataOf(cells) : [source];
  const shown = cell === undefined ? cells : [cell, ...cells.filter((one) => one !== cell)];
  return {
    data,
    // Unlike a statement, the name of a Redis command does not say which field it reads.
    site:
      read && (lab.isToKeys(read) ? data.find((name) => name.startsWith(`${source}.value.`)) : String(digestOf(read))),
    trace: traceOf(lone.calls),
    ...(serial.every(({ exchanges }) => !exchanges.every(isOk)) && { isBoundary: true }),
    ...(read && write && { culprits: [read, write].map(callOf) }),
    violation: { code: isJob && side === 0 ? 'outdated-read-in-job' : 'outdated-read', subject: route, data: source },
    route,
    sentence: `${subject}${users}: ${damage ?? otherwise}`,
    evidence: {
      ...evidenceOf(held, execution),
      expectedStatuses,
      ...(sameData && { dependsOnStatuses: true }),
      ...(write && (!race.isAccepted || cell === undefined || tables.has(cell.table)) && { staleWrite: callOf(write) }),
      ...(read && { staleRead: callOf(read) }),
      cells: shown.slice(0, MAX_CELLS),
      diagnosis,
      remedy: REMEDIES[diagnosis],
      ignore: [],
    },
  };
}
