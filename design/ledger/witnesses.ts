/** The evidence of a repeated effect or a loss, for the listed checks and the default ones. */
import { sum } from '../../sim/base/collections.ts';
import { instantText, NEVER, type Micros, type RunView, type Witness } from '../../sim/index.ts';
import { idempotencyKeyOf } from '../observation/received-calls.ts';
import type { Account } from './account.ts';
import { callsTo } from './entry.ts';
import type { Item } from './items.ts';
import type { Balance } from './run-ledger.ts';

/** The number of lost requests that a witness lists. */
const SHOWN = 5;

const allowsRepeats = (account: Account): boolean => 'shards' in account || 'queue' in account;

/** Returns the time of the second effect: the component's second reply, or else the end of the second job. */
export function repeatedAt({ entry, key }: Item, account: Account): Micros {
  const calls = callsTo(entry, 'nodes' in account ? account.nodes : []);
  const candidates = [
    calls.filter((call) => idempotencyKeyOf(call) === key).map(({ repliedAt }) => repliedAt),
    calls.map(({ repliedAt }) => repliedAt),
    (entry.jobs ?? []).map(({ completedAt }) => completedAt),
  ];
  const seconds = candidates.flatMap((times) => times.filter((at) => at < NEVER).sort((a, b) => a - b)[1] ?? []);
  return seconds[0] ?? entry.touchedAt;
}

/** A store may apply a write again, and a queue may deliver a message again. Only an effect must happen once. */
export function duplicateWitness(account: Account, balance: Balance, repeats = balance.repeats): Witness | undefined {
  const repeated = allowsRepeats(account) ? [] : repeats;
  const [first] = repeated;
  if (first === undefined) return undefined;
  const { request } = first.entry;
  const more = repeated.length === 1 ? '' : `; ${repeated.length} requests took effect more than once`;
  const operations = request === undefined ? [] : [request.id];
  return {
    sentence: `request ${first.key} took effect ${first.held?.times} times${more}`,
    at: repeatedAt(first, account),
    operations,
    mandatory: operations,
    facts: { kind: 'twice', ok: balance.acknowledged, done: balance.count('done'), twice: repeated.length },
  };
}

const acceptedAt = ({ accepted, entry }: Item): number => accepted?.at ?? entry.request?.completedAt ?? entry.openedAt;

export function lossWitness(
  account: Account,
  balance: Balance,
  view: RunView,
  losses = balance.losses,
): Witness | undefined {
  const { acknowledged } = balance;
  const lost = (losses[0]?.items ?? []).toSorted((a, b) => acceptedAt(a) - acceptedAt(b));
  const [first] = lost;
  if (first === undefined) return undefined;
  const count = sum(losses.map((one) => one.count));
  const { accepted, failedAt, status, held } = first;
  const causes = losses.map((one) => (losses.length === 1 ? one.cause : `${one.count} ${one.cause}`)).join(', ');
  const operations = [...new Set(lost.flatMap((one) => one.entry.request?.id ?? []))].slice(0, SHOWN);
  const failoverHint = 'shards' in account && account.failoverHint;
  const silent = silentLoss(first, count, acknowledged);
  return {
    sentence: `${count} of ${acknowledged} acknowledged ${account.unit} are lost: ${held?.missing === undefined || losses.length > 1 ? `${causes}. ` : ''}${exampleOf(first)}`,
    at: silent ? acceptedAt(first) : (failedAt ?? held?.missing?.missingAt ?? view.end),
    operations: status?.failedJob === undefined ? operations : [...operations.slice(0, 1), status.failedJob.id],
    ...(accepted && { nodes: [accepted.node] }),
    facts: { kind: allowsRepeats(account) ? 'lost' : 'missing', acknowledged, lost: count },
    ...(silent && { lost: { ...silent, ...(failoverHint && { failoverHint }) } }),
  };
}

/** A loss is silent if the work was stored and no job failed. Reports date it by the crash or the failover that followed. */
function silentLoss({ accepted, failedAt, held, entry }: Item, count: number, acknowledged: number): Witness['lost'] {
  const { request } = entry;
  const wasStored = held?.missing === undefined || held.missing.missingAt > held.missing.acknowledgedAt;
  if (!wasStored || failedAt !== undefined || accepted === undefined || request === undefined) return undefined;
  return { operation: request.id, count, acknowledged, stored: { node: accepted.node, at: accepted.at } };
}

function exampleOf(item: Item): string {
  const { key, accepted, held, status, entry } = item;
  if (held?.missing !== undefined) {
    const { caller, value, node, acknowledgedAt, missingAt } = held.missing;
    return (
      `${caller} wrote ${JSON.stringify(value)} to ${held.missing.key}, acknowledged by ${node} at ${instantText(acknowledgedAt)}, ` +
      (missingAt <= acknowledgedAt ? 'but an older value won' : `and at ${instantText(missingAt)} it is missing`)
    );
  }
  const { request } = entry;
  const start =
    request?.outcome === 'ok'
      ? `succeeded at ${instantText(request.completedAt)}`
      : `${accepted?.node} accepted at ${instantText(acceptedAt(item))}`;
  const job = status?.failedJob;
  const end = job === undefined ? '' : `; its last job failed at ${instantText(job.completedAt)} (${job.error})`;
  return `The first is request ${key}, which ${start}${end}`;
}
