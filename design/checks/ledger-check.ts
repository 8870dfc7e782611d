/** The checks `writes`, `messages`, `effects` and `payments` of a YAML design. Each reads one account of the ledger. */
import { sum } from '../../sim/base/collections.ts';
import { undecided } from '../../sim/base/diagnostics/undecided.ts';
import {
  checkOptions,
  withPending,
  type Check,
  type NodeRef,
  type OptionFields,
  type Verdict,
} from '../../sim/index.ts';
import type { Account } from '../ledger/account.ts';
import type { Balance } from '../ledger/run-ledger.ts';
import { callsTo } from '../ledger/entry.ts';
import type { Reading, RequestLedger } from '../ledger/request-ledger.ts';
import { duplicateWitness, lossWitness } from '../ledger/witnesses.ts';
import { notEvaluated, withoutWrites } from './component-verdicts.ts';
import { ledgerPlot } from './ledger-plot.ts';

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
          const witness = duplicateWitness(account, balance) ?? lossWitness(account, balance, view);
          if (witness === undefined && isReplaced(account, reading))
            return { ...notEvaluated(name, 'it handled no request, and has a fallback'), irrelevant: true };
          if (witness === undefined) return verdictWithoutLoss(name, account, balance);
          // Reports show the operations of a witness.
          reading.needHistory();
          const plot = view.wantsPlots === true && { plot: ledgerPlot(account, balance, witness) };
          const message = witness.sentence + (witness.facts?.['kind'] === 'twice' ? '' : lostBeyondLedger(balance));
          return { check: name, kind: 'history', status: 'violated', message, witness, ...plot };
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

function lostBeyondLedger(balance: Balance): string {
  const lostIn = (part: Balance): number => sum(part.losses.map(({ count }) => count));
  const count = lostIn(balance.where(({ isPromised, client }) => !isPromised && client !== undefined));
  if (count === 0 || count === lostIn(balance)) return '';
  return `. The ledger leaves out ${count} of the lost ones, because their users had no successful response`;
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
