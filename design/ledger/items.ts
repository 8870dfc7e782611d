/** Lists what one request owes to one component, and decides the state of each item. */
import { clientNodeOf, type Micros, type RunView } from '../../sim/index.ts';
import { originOf } from '../observation/received-calls.ts';
import type { Account } from './account.ts';
import type { Entry } from './entry.ts';
import { lossCause, type LossCause } from './loss-cause.ts';
import type { WorkStatus, WorkStatuses } from './work-statuses.ts';
import { acceptancesOf, sideCallsOf, type Acceptance } from './handovers.ts';
import type { Held } from './holdings.ts';

/** An `unowed` item was sent to the component, but neither it nor anything on the way has acknowledged it. */
export type ItemState =
  | 'done'
  | 'repeated'
  | 'deadLettered'
  | 'pending'
  | 'unknown'
  | 'lost'
  | 'optionalLost'
  | 'unowed';

/** The part of an item that the ledger still counts after it has forgotten the request. */
export interface Tally {
  readonly state: ItemState;
  readonly count: number;
  readonly client: string | undefined;
  /** Whether a user saw the request succeed, or it was committed. */
  readonly isPromised: boolean;
  readonly shard?: number | undefined;
}

export interface Item extends Tally {
  readonly entry: Entry;
  readonly key: string;
  /** The component that took the work over last, if any has. */
  readonly accepted?: { readonly node: string; readonly at: Micros } | undefined;
  readonly held?: Held;
  /** Where a pending item waits, or where a lost one was dropped. */
  readonly status?: WorkStatus | undefined;
  readonly cause?: LossCause;
  readonly failedAt?: Micros | undefined;
  /** The number of the request's calls that the component has acknowledged, has anyway, or may have because it cannot be read. */
  readonly reached: number;
}

/** Returns the number of calls that a request must lead to at the component. */
export const debtOf = (entry: Entry, account: Account): number =>
  entry.request?.outcome === 'ok' ? debtOnSuccess(entry, account) : 0;

/** Returns what `debtOf` would if the request had succeeded. */
export function debtOnSuccess({ request }: Entry, account: Account): number {
  if (request === undefined || account.debts === undefined) return 0;
  const client = clientNodeOf(request);
  const debt = account.debts.find(({ clients, endpoint }) => clients.id === client && endpoint === request.endpoint);
  if (debt === undefined) return 0;
  return 'perRequest' in account && account.perRequest === true ? Math.min(1, debt.times ?? 1) : (debt.times ?? 1);
}

export interface Evidence {
  readonly view: RunView;
  /** Absent during the run. */
  readonly statuses?: WorkStatuses;
  /** Whether the component has received anything. If not, it has never been a fallback. */
  readonly isUsed: boolean;
}

const isReached = ({ times, status, acknowledged }: Held): boolean =>
  times !== 0 || status !== undefined || acknowledged !== undefined;

export function itemsOf(entry: Entry, account: Account, all: readonly Held[], evidence: Evidence): readonly Item[] {
  const { request } = entry;
  const handovers = (account.handovers ?? []).filter(({ standby }) => standby !== true || evidence.isUsed);
  const acceptances = handovers.flatMap((handover) => acceptancesOf(entry, handover, evidence.view));
  const debt = debtOf(entry, account);
  const common = {
    entry,
    count: 1,
    reached: all.filter(isReached).length,
    client: request && clientNodeOf(request),
    isPromised:
      (request?.outcome === 'ok' && request.background !== true) || acceptances.some((one) => one.isCommitted),
  };
  const isTakenOver = debt > 0 || acceptances.length > 0;
  const items = all.flatMap((held): Item | [] => {
    const { key, times, acknowledged: accepted, shard } = held;
    const item = (outcome: Outcome): Item => Object.assign({ key, shard, accepted, held }, common, outcome);
    if (times !== undefined && times > 1) return item({ state: 'repeated' });
    if (times === 1 && (accepted !== undefined || isTakenOver)) return item(doneOnce(entry, account, evidence));
    if (times === undefined && (accepted !== undefined || isTakenOver)) return item({ state: 'unknown' });
    if (accepted === undefined && (held.status === undefined || !isTakenOver)) return [];
    return item(missingInComponent(entry, account, held, evidence));
  });
  const open = new Map(acceptances.filter((one) => !one.isPassedOn).map((one) => [one.key, one]));
  const isPerRequest = 'perRequest' in account && account.perRequest === true;
  const acceptedKeys = new Set(acceptances.map(({ key }) => key));
  for (const { key } of items) open.delete(originOf(key, acceptedKeys));
  for (const acceptance of [...open.values()].slice(0, isPerRequest ? 1 - items.length : undefined))
    items.push({ ...common, key: acceptance.key, ...missingOnTheWay(entry, account, acceptance, evidence) });
  if (debt > items.length) {
    const acceptance = acceptances.findLast((one) => !one.isPassedOn);
    const shortfall = { key: entry.id, count: debt - items.length };
    items.push({ ...common, ...shortfall, ...missingOnTheWay(entry, account, acceptance, evidence) });
  }
  const skipped = handovers.flatMap((one) => sideCallsOf(entry, one)).filter(({ kind }) => kind === 'optional');
  if (skipped.length > 0) items.push({ ...common, key: entry.id, count: skipped.length, state: 'optionalLost' });
  if (items.length > 0 || all.length === 0) return items;
  return [{ key: entry.id, state: 'unowed', ...common }];
}

type Outcome = Pick<Item, 'state' | 'accepted' | 'status' | 'cause' | 'failedAt'>;

const outcomeOf = (status: WorkStatus): Outcome => ({
  state: status.state,
  status,
  ...(status.cause !== undefined && { cause: status.cause, failedAt: status.failedJob?.completedAt }),
});

/** Returns the states of a request in the places on its way, and whether one of those is down. */
function statusesOnTheWay(
  { id }: Entry,
  { backlog = [] }: Account,
  { statuses }: Evidence,
): [readonly WorkStatus[], boolean] {
  const sources = backlog.map((source) => statuses?.in(source));
  return [sources.flatMap((source) => source?.get(id) ?? []), sources.includes(undefined)];
}

/** An effect is not known to happen once while its message waits for a redelivery. */
function doneOnce(entry: Entry, account: Account, evidence: Evidence): Outcome {
  if (account.unit !== 'effects' || evidence.statuses === undefined) return { state: 'done' };
  const [statuses] = statusesOnTheWay(entry, account, evidence);
  const repeat = statuses.find(({ mayRepeat }) => mayRepeat === true);
  return repeat === undefined ? { state: 'done' } : outcomeOf(repeat);
}

/** The component has acknowledged the work and has not done it. A redelivery can still have an effect, but a write was lost once. */
function missingInComponent(entry: Entry, account: Account, held: Held, evidence: Evidence): Outcome {
  if (held.status !== undefined) return outcomeOf(held.status);
  const lost: Outcome = {
    state: 'lost',
    cause: lossCause('missing-from', account.name, `missing from ${account.name}`),
  };
  if ('shards' in account || 'queue' in account) return lost;
  const [statuses, isUnreadable] = statusesOnTheWay(entry, account, evidence);
  const pending = statuses.find(({ state }) => state === 'pending');
  if (pending !== undefined) return outcomeOf(pending);
  const givenUp = statuses.find(({ source }) => source.kind === 'processor' && source.group === account.name);
  if (givenUp !== undefined) return outcomeOf(givenUp);
  return isUnreadable ? { state: 'unknown' } : lost;
}

function missingOnTheWay(
  entry: Entry,
  account: Account,
  acceptance: Acceptance | undefined,
  evidence: Evidence,
): Outcome {
  const [statuses, isUnreadable] = statusesOnTheWay(entry, account, evidence);
  const find = (wanted: WorkStatus['state']): WorkStatus | undefined => statuses.find(({ state }) => state === wanted);
  const common = { accepted: acceptance };
  const pending = find('pending');
  if (pending !== undefined) return { ...common, ...outcomeOf(pending) };
  const isInProgress = acceptance?.isInProgress === true || entry.request?.outcome === 'pending';
  if (isInProgress) return { ...common, state: 'pending' };
  if (isUnreadable) return { ...common, state: 'unknown' };
  const status = find('deadLettered') ?? find('lost');
  if (status !== undefined) return { ...common, ...outcomeOf(status) };
  const cause = acceptance?.cause ?? lossCause('never-reached', account.name, `never passed on to ${account.name}`);
  return { ...common, state: 'lost', cause, failedAt: acceptance?.failedAt };
}
