/**
 * The ledger of a design. A request that a client saw succeed owes every write, message and effect on its route, and so does everything
 * that a component on that route has acknowledged. The ledger follows each of these to the end of the run.
 */
import {
  ConfigError,
  checkOptions,
  type Audit,
  type AuditFindings,
  type LedgerRow,
  type OptionFields,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import type { Account } from './account.ts';
import { RunLedger, type Balance } from './run-ledger.ts';
import type { Timeline } from './progress.ts';
import { ledgerDiagnostics, promised, type AccountBalance } from './default-checks.ts';

/** The options of `requestLedger`. */
export interface RequestLedgerOptions {
  /** The components that keep writes, hold messages or have effects. */
  readonly accounts: readonly Account[];
}

const OPTIONS: OptionFields<RequestLedgerOptions> = { accounts: 'a list of components' };

/** Pass it to a scenario's `audits`, and to `ledgerCheck`. */
export interface RequestLedger extends Audit {
  /**
   * Starts recording a run for a check, and returns a function that balances one account when the run has ended.
   * @internal
   */
  read(view: RunView, account: string): () => Reading;
  /**
   * Starts recording a run for a check, and returns a function that gives the progress of deferred work when the run has ended.
   * @internal
   */
  readProgress(view: RunView): () => readonly Timeline[];
  /** @internal */
  account(name: string): Account;
}

export interface Reading {
  readonly balance: Balance;
  /** Tells the ledger which items the check covers, so that it does not report them again. */
  cover(balance: Balance): void;
  /** Repeats the run with its history if that has been dropped. */
  needHistory(): void;
}

interface Run {
  readonly runLedger: RunLedger;
  readonly covered: AccountBalance[];
}

/** Creates a ledger. As an audit, it adds a table to the result, and fails a run for the losses and repeated effects that no check covers. */
export function requestLedger(options: RequestLedgerOptions): RequestLedger {
  const { accounts } = checkOptions(options, OPTIONS, 'requestLedger');
  const runs = new WeakMap<RunView['nodes'], Run>();
  const runOf = (view: RunView): Run => {
    const run = runs.get(view.nodes) ?? { runLedger: new RunLedger(view, accounts), covered: [] };
    runs.set(view.nodes, run);
    return run;
  };
  const account = (name: string): Account => {
    const found = accounts.find((one) => one.name === name);
    if (found === undefined)
      throw new ConfigError('account', name, `one of ${accounts.map((one) => one.name).join(', ')}`);
    return found;
  };
  return {
    followsWork: true,
    account,
    read(view, name) {
      const { runLedger, covered } = runOf(view);
      runLedger.isChecked = true;
      return () => ({
        balance: runLedger.balanceOf(account(name)),
        cover: (balance) => void covered.push({ account: account(name), balance }),
        needHistory: () => runLedger.requireFullHistory(),
      });
    },
    readProgress(view) {
      const { runLedger } = runOf(view);
      return () => runLedger.timelinesOfWork();
    },
    begin(view) {
      if (accounts.length === 0) return () => ({});
      const run = runOf(view);
      view.recordDisruptions?.();
      return (verdicts) => findingsOf(accounts, run, verdicts, view);
    },
  };
}

function findingsOf(
  accounts: readonly Account[],
  { runLedger, covered }: Run,
  verdicts: readonly Verdict[],
  view: RunView,
): AuditFindings {
  const balances = accounts.map((account) => ({ account, balance: runLedger.balanceOf(account) }));
  return {
    progress: () => runLedger.timelinesOfWork(),
    ledger: balances
      .map(promised)
      .map(({ account, balance }) => rowOf(account, balance))
      .filter(({ acknowledged, optionalLost }) => acknowledged + optionalLost > 0),
    warnings: [...ledgerDiagnostics(balances, covered, verdicts, view), ...runLedger.warningsAboutFailed()],
  };
}

const rowOf = ({ name, unit }: Account, balance: Balance): LedgerRow => ({
  component: name,
  unit,
  acknowledged: balance.acknowledged,
  done: balance.count('done'),
  repeated: balance.count('repeated'),
  deadLettered: balance.count('deadLettered'),
  pending: balance.count('pending'),
  unknown: balance.count('unknown'),
  lost: balance.count('lost'),
  losses: balance.losses.map(({ cause, count }) => ({ cause, count })),
  optionalLost: balance.count('optionalLost'),
});
