/** Names the request, the read and the write that have caused a race. */
import type { DifferingCell } from '../../sim/world/clients/experiment.ts';
import type { GatedCall } from '../calls/gate-types.ts';
import { textOf } from '../clients/sessions/template.ts';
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
import { cellsOf, nameOfFact, type Fact } from './outcomes.ts';
import type { Case } from './plan.ts';
import { hasExtraRows } from './race-rules.ts';

const REMEDIES = {
  'lost update':
    'Lock the row with SELECT … FOR UPDATE in a transaction, or check a version column. If no check depends on the value, it is enough to compute it in the UPDATE itself.',
  'check-then-insert race':
    'Add a unique constraint. If the rule counts rows or compares ranges, lock a parent row with SELECT … FOR UPDATE before the check, or use SERIALIZABLE with a retry.',
  'check-then-act race':
    'Lock the row with SELECT … FOR UPDATE in a transaction before the check, or repeat the check in the WHERE clause of the UPDATE and test its row count.',
  'race on a key': 'Use one atomic command, such as INCR or SET NX, or a script, or WATCH with MULTI.',
};

/** The remedy if the request that inserts has failed and left no duplicate, as when a constraint has rejected its row. */
const FAILED_INSERT =
  'Make the writes of the request one transaction, so that a failure undoes them all. If the row may exist already, use INSERT … ON CONFLICT.';

/** The remedy if the other request has deleted what the inserting one had read. A unique constraint would not help. */
const INSERT_AFTER_DELETE =
  'Lock the row with SELECT … FOR UPDATE in a transaction before the check. If an ORM saves a deleted row again, use an UPDATE and test its row count.';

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
  /** Whether the expected values include those of every serial order. */
  readonly coversAllOrders: boolean;
  /** For each allowed execution, a cell in which the interleaving differs from it. */
  readonly contrasts: readonly DifferingCell[];
  /** The amount that both requests have spent, although it was enough for only one. */
  readonly spent: Fact | undefined;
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

const statusText = (execution: Execution): string => statusesOf(execution).join(' and ');

/** Names the executions that have the expected values. */
function basisOf({ coversAllOrders, isAccepted, execution }: Race): string {
  if (coversAllOrders) return 'in either order';
  if (isAccepted) return 'in the order with these outcomes';
  return `without the failed ${execution.exchanges.some(isOk) ? 'request' : 'requests'}`;
}

/** `cell` has a value that no allowed execution has. */
function damageText(race: Race, cells: readonly DifferingCell[], cell: DifferingCell | undefined): string {
  const { execution, serial, sameData, spent } = race;
  const got = `they get ${statusText(execution)}`;
  if (sameData !== undefined)
    return `${got}, but leave the data of the order in which they get ${statusText(sameData)}`;
  if (cell !== undefined) return cellText(cell, basisOf(race));
  const mixed = [...race.contrasts, ...cells].map(
    ({ table, column, actual }) => `${table}${column ? `.${column} is` : ' has'} ${actual}`,
  );
  if (race.isAccepted && mixed.length > 0)
    return `${[...new Set(mixed)].slice(0, 3).join(' and ')}, which no serial order gives together`;
  const inTurn = `in turn they get ${[...new Set(serial.map(statusText))].join(', or ')}`;
  if (spent === undefined) return `${got}; ${inTurn}`;
  const { change, column = '' } = spent;
  const fall = [change.before, change.after].map((row) => textOf(cellsOf(row).get(column))).join(' to ');
  return `${got}, but ${nameOfFact(spent)} falls only once, from ${fall}; ${inTurn}`;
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
  const twin = callAt(addressOf(execution.caught as GatedCall, execution.calls), lone.calls);
  const [a, b] = script.routes;
  const isJob = twin !== undefined && backgroundOf(lone).includes(twin);
  const first = isJob ? `the job of ${a}` : a;
  const subject =
    first === b ? `${a} ${script.b === 'same' ? 'twice' : 'in two requests'} at once` : `${b} during ${first}`;
  const users = typeof script.b === 'object' && script.b.user !== script.a.user ? ', by two users' : '';
  const diagnosis = diagnose(lab, write, cell, race.isAccepted && sameData === undefined);
  const [source = 'data'] = [...footprintOf(read ? [read] : []).reads, ...tables];
  const hasFailedInsert =
    diagnosis === 'check-then-insert race' &&
    !isOk(execution.exchanges[side]) &&
    ![...tables].some((table) => hasExtraRows(table, execution, serial));
  const followsDelete =
    diagnosis === 'check-then-insert race' &&
    execution.exchanges[1 - side]?.request.method === 'DELETE' &&
    execution.exchanges[side]?.request.method !== 'DELETE' &&
    execution.allCalls.some((one) => one.name.startsWith('DELETE') && footprintOf([one]).writes.has(source));
  const route = script.routes[side] as string;
  const data = cells.length > 0 ? dataOf(cells) : [race.spent ? nameOfFact(race.spent) : source];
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
    sentence: `${subject}${users}: ${damageText(race, cells, cell)}`,
    evidence: {
      ...evidenceOf(held, execution),
      expectedStatuses,
      ...(!race.coversAllOrders && { excludesAnOrder: true }),
      ...(sameData && { dependsOnStatuses: true }),
      ...(write && (!race.isAccepted || cell === undefined || tables.has(cell.table)) && { staleWrite: callOf(write) }),
      ...(read && { staleRead: callOf(read) }),
      cells: shown.slice(0, MAX_CELLS),
      diagnosis,
      remedy: hasFailedInsert ? FAILED_INSERT : followsDelete ? INSERT_AFTER_DELETE : REMEDIES[diagnosis],
      ignore: [],
    },
  };
}
