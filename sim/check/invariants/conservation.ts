/**
 * Checks that transfers conserve a total, as in Jepsen's bank test (Kingsbury).
 *
 * Clients transfer money between accounts and read all balances. Every successful read must return exactly the expected
 * accounts, each with a numeric, non-negative balance, and the balances must add up to the total. The check takes O(n ·
 * accounts).
 */
import { clientText } from '../../history/client-groups.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { ConfigError } from '../../base/errors.ts';
import type { Operation } from '../../history/operation.ts';
import type { Check, RunView } from '../core/check.ts';
import { notEvaluated } from '../core/not-evaluated.ts';
import { noneNamed } from '../core/operation-names.ts';
import type { Verdict } from '../core/verdict.ts';

export interface ConservationOptions {
  /** The sum of all balances that every read must observe. */
  readonly total: number;
  /** The names of all accounts, at least one. */
  readonly accounts: readonly string[];
  /**
   * Whether an account may be overdrawn.
   * @defaultValue `false`
   */
  readonly mayBeNegative?: boolean;
  /**
   * The name of the operation that returns the balance of each account.
   * @defaultValue `'read'`
   */
  readonly f?: string;
  /**
   * The title of the check.
   * @defaultValue `'nothing is created or lost'`
   */
  readonly name?: string;
}

const CONSERVATION_OPTIONS: OptionFields<ConservationOptions> = {
  total: 'a finite number',
  accounts: 'a list of accounts',
  mayBeNegative: 'true or false',
  f: true,
  name: true,
};

/**
 * Checks that every read of all accounts sums to the same total (the bank test). A missing, unknown or overdrawn
 * account also violates it.
 * @throws ConfigError if an option is invalid.
 */
export function conservation(options: ConservationOptions): Check {
  checkOptions(options, CONSERVATION_OPTIONS, 'conservation');
  const { total, accounts, f = 'read', name = 'nothing is created or lost' } = options;
  if (!Number.isFinite(total)) throw new ConfigError('conservation.total', total, 'a number');
  if (accounts.length === 0) throw new ConfigError('conservation.accounts', accounts, 'at least one name');
  const verdict = (view: RunView): Verdict => {
    const base = { check: name, kind: 'history' } as const;
    const reads = view.operations.filter((op) => op.f === f && op.outcome === 'ok' && op.output !== undefined);
    for (const read of reads) {
      const wrong = wrongIn(read, options);
      if (wrong === undefined) continue;
      const sentence = `${clientText(read)} saw ${canonicalJson(read.output)} (#${read.id}): ${wrong}`;
      const witness = {
        sentence,
        at: read.completedAt,
        operations: [read.id],
        mandatory: [read.id],
        ...(read.node === undefined ? {} : { nodes: [read.node] }),
        facts: { total, seen: read.output },
      };
      return { ...base, status: 'violated', message: sentence, witness };
    }
    if (reads.length === 0)
      return notEvaluated(
        { name, kind: 'history' },
        noneNamed(f, 'f', view.operations, ({ output }) => output !== undefined),
      );
    return { ...base, status: 'held', message: `${total} in ${reads.length} reads of ${accounts.length} accounts` };
  };
  return {
    name,
    kind: 'history',
    promise: `every ${f} sees ${total} in ${accounts.length} accounts`,
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

/** Each transfer of a fraction adds a rounding error. The cap keeps a lost cent visible in any total. */
const RELATIVE_ERROR = 1e-12;
const MAX_ERROR = 1e-3;

function wrongIn({ output }: Operation, options: ConservationOptions): string | undefined {
  const { total, accounts, mayBeNegative = false } = options;
  if (typeof output !== 'object' || output === null) return 'no balances';
  const balances = output instanceof Map ? (output as ReadonlyMap<string, unknown>) : new Map(Object.entries(output));
  for (const account of balances.keys()) if (!accounts.includes(account)) return `there is no account ${account}`;
  let sum = 0;
  let magnitude = 0;
  for (const account of accounts) {
    const balance = balances.get(account);
    if (typeof balance !== 'number' || !Number.isFinite(balance)) return `account ${account} has no balance`;
    if (balance < 0 && !mayBeNegative) return `account ${account} is overdrawn`;
    sum += balance;
    magnitude += Math.abs(balance);
  }
  const tolerance = Math.min(magnitude * RELATIVE_ERROR, MAX_ERROR);
  return Math.abs(sum - total) <= tolerance ? undefined : `the sum is ${sum}, not ${total}`;
}
