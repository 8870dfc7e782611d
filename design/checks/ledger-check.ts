/** The checks `writes`, `messages`, `effects` and `payments` of a YAML design. Each reads one account of the ledger. */
import { undecided } from '../../sim/base/undecided.ts';
import {
  checkOptions,
  instantText,
  withPending,
  type Check,
  type NodeRef,
  type OptionFields,
  type RunView,
  type Verdict,
  type Witness,
} from '../../sim/index.ts';
import type { Account } from '../ledger/account.ts';
import type { Balance } from '../ledger/run-ledger.ts';
import { callsTo } from '../ledger/entry.ts';
import type { Item } from '../ledger/items.ts';
import type { Reading, RequestLedger } from '../ledger/request-ledger.ts';
import { notEvaluated, withoutWrites } from './component-verdicts.ts';
import { ledgerPlot, repeatedAt } from './ledger-plot.ts';

/** The options of `ledgerCheck`. */
export interface LedgerCheckOptions {
  /** The name of the check. */
  readonly name: string;
  readonly ledger: RequestLedger;
  /** The name of the component's account. */
  readonly account: string;
  /**
   * The clients whose requests are checked.
   * @defaultValue All requests are checked.
   */
  readonly clients?: readonly NodeRef[];
}

const OPTIONS: OptionFields<LedgerCheckOptions> = {
  name: 'the name of the check',
  ledger: 'a requestLedger',
  account: 'the name of an account',
  clients: true,
};

/** The number of lost requests that a witness lists. */
const SHOWN = 5;

const allowsRepeats = (account: Account): boolean => 'shards' in account || 'queue' in account;

function promiseOf(account: Account): string {
  if ('shards' in account) return 'every acknowledged write is kept until a later one replaces it';
  if ('queue' in account) return 'every acknowledged message is processed or kept in a dead-letter queue';
  return 'every successful request takes effect once, and no request twice';
}

/**
 * Checks that nothing which is owed to a component is lost, and that no effect happens twice. Work that is still on its way leaves the
 * check undecided, unless something will process it and its backlog is not growing.
 */
export function ledgerCheck(options: LedgerCheckOptions): Check {
  const { name, ledger, clients } = checkOptions(options, OPTIONS, 'ledgerCheck');
  const account = ledger.account(options.account);
  return {
    name,
    kind: 'history',
    findsLosses: true,
    needsHistory: false,
    promise: promiseOf(account),
    begin(view) {
      const read = ledger.read(view, account.name);
      return {
        finish() {
          const reading = read();
          const balance = reading.balance.where(({ client }) => clients?.some(({ id }) => id === client) ?? true);
          reading.cover(balance);
          const witness = duplicate(account, balance) ?? loss(account, balance, view);
          if (witness === undefined && isReplaced(account, reading))
            return { ...notEvaluated(name, 'it handled no request, and has a fallback'), irrelevant: true };
          if (witness === undefined) return verdictWithoutLoss(name, account, balance);
          // Reports show the operations of a witness.
          reading.needHistory();
          const plot = view.wantsPlots === true && { plot: ledgerPlot(account, balance, witness) };
          return { check: name, kind: 'history', status: 'violated', message: witness.sentence, witness, ...plot };
        },
      };
    },
  };
}

/** Returns true if a component has alternatives and has not handled any call, so that their verdicts cover every request. */
function isReplaced(account: Account, { balance, needHistory }: Reading): boolean {
  if (!('alternatives' in account) || balance.acknowledged > 0 || balance.count('unowed') === 0) return false;
  needHistory();
  return balance.items.every(({ entry }) => callsTo(entry, account.nodes).every((one) => one.repliedAt === Infinity));
}

function duplicate(account: Account, balance: Balance): Witness | undefined {
  const repeated = allowsRepeats(account) ? [] : balance.items.filter(({ state }) => state === 'repeated');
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

function loss(account: Account, balance: Balance, view: RunView): Witness | undefined {
  const { losses, acknowledged } = balance;
  const lost = (losses[0]?.items ?? []).toSorted((a, b) => acceptedAt(a) - acceptedAt(b));
  const [first] = lost;
  if (first === undefined) return undefined;
  const count = balance.count('lost');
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

function summaryOf(account: Account, balance: Balance): string {
  const { acknowledged } = balance;
  const done = balance.count('done', 'repeated');
  const deadLettered = `${balance.count('deadLettered')} dead-lettered`;
  if ('queue' in account)
    return `${acknowledged} acknowledged, ${done} processed, ${deadLettered}, ${balance.count('repeated')} processed again`;
  const parked = balance.count('deadLettered') === 0 ? '' : `, ${deadLettered}`;
  if ('shards' in account) return `${acknowledged} acknowledged ${account.unit}, none lost${parked}`;
  return `${acknowledged} acknowledged, ${done} took effect, none twice${parked}`;
}

/** The ledger's table counts only the requests that users saw succeed. */
function beyondLedger(balance: Balance): string {
  const count = balance.where(({ isPromised, client }) => !isPromised && client !== undefined).acknowledged;
  return count === 0 || count === balance.acknowledged ? '' : ` (${count} of them for requests that did not succeed)`;
}

function verdictWithoutLoss(check: string, account: Account, balance: Balance): Verdict {
  const { acknowledged, pendingRisks: risks } = balance;
  const base = { check, kind: 'history' } as const;
  if (acknowledged === 0) {
    const sent = balance.count('unowed', 'optionalLost');
    return sent === 0 ? withoutWrites(check) : notEvaluated(check, `none of ${sent} ${account.unit} was acknowledged`);
  }
  const unknown = balance.count('unknown');
  if (unknown > 0) {
    const why = 'a component that could hold them is down or has no primary at the end of the run';
    return {
      ...base,
      ...undecided('state-unreadable', `${unknown} of ${acknowledged} ${account.unit} cannot be read: ${why}`),
    };
  }
  const pending = balance.count('pending');
  if (risks.length > 0) {
    const message = `${pending} of ${acknowledged} ${account.unit} are still pending, and ${risks.map((risk) => risk.message).join(', and ')}`;
    return { ...base, ...undecided('backlog-at-risk', message), pending, risks };
  }
  const held: Verdict = { ...base, status: 'held', message: summaryOf(account, balance) + beyondLedger(balance) };
  return withPending(held, { pending, done: acknowledged - pending, isKnown: true });
}
