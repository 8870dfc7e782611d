/**
 * Converts a history to the form that the consistency checkers use: one chain of steps per client, with keys and values
 * numbered.
 *
 * Within a session, an operation precedes another if it completed before the other was invoked. A write with an unknown
 * outcome follows its client's earlier operations but precedes nothing, because it may take effect late. It therefore
 * gets a chain of its own. Reads without a known result and failed writes are dropped, but failed writes are kept
 * separately to identify aborted reads.
 */
import { clientText } from '../../history/client-groups.ts';
import type { OptionFields } from '../../base/options.ts';
import { ConfigError } from '../../base/errors.ts';
import type { Operation } from '../../history/operation.ts';
import { casArguments, ValueNumbers } from '../linearizability/register-step.ts';

/** The `from` of a step that reads nothing, and the `to` of a step that writes nothing. */
export const NONE = -1;

export interface SessionStep {
  readonly op: Operation;
  /** The index of the step, in invocation order. */
  readonly index: number;
  readonly key: number;
  /** The number of the value that a read or compare-and-set observed, or NONE. The initial value has number 0. */
  readonly from: number;
  /** The number of the value that a write or compare-and-set stored, or NONE. */
  readonly to: number;
  /** Whether the operation is known to have happened. */
  readonly definite: boolean;
  /** The number of the client. */
  readonly client: number;
  readonly chain: number;
  /** The position of the step in its chain. */
  readonly place: number;
}

export interface SessionOptions {
  /**
   * The value of every key before its first write.
   * @defaultValue `null`
   */
  readonly initial?: unknown;
}

export const SESSION_OPTIONS: OptionFields<SessionOptions> = { initial: true };

export interface Sessions {
  readonly steps: readonly SessionStep[];
  /**
   * The chains of step indexes. The first `clients` chains are the sessions. Each further chain holds one write with an
   * unknown outcome.
   */
  readonly chains: readonly (readonly number[])[];
  readonly clients: number;
  readonly keys: number;
  readonly values: ValueNumbers;
  /** For each step with an unknown outcome, its client's previous step. Otherwise NONE. */
  readonly after: readonly number[];
  /** The failed writes, keyed by `slotOf(key, value)`. */
  readonly failed: ReadonlyMap<string, Operation>;
  /** The reason why the history does not consist of sequential sessions, or undefined if it does. */
  readonly problem: string | undefined;
}

type Draft = { -readonly [K in keyof SessionStep]: SessionStep[K] };

/** Combines a key number and a value number into a map key. */
export const slotOf = (key: number, value: number): string => `${key}/${value}`;

/**
 * Extracts the sessions from a history of reads, writes and compare-and-sets.
 * @throws ConfigError if it contains any other operation.
 */
export function sessionsOf(operations: readonly Operation[], { initial }: SessionOptions = {}): Sessions {
  const ordered = operations.toSorted((a, b) => a.invoked - b.invoked);
  const values = new ValueNumbers(initial);
  const keys = new Map<string, number>();
  const clients = new Map<string, number>();
  const failed = new Map<string, Operation>();
  const drafts: Draft[] = [];
  for (const op of ordered) {
    const [from, to] = effect(op, values);
    const key = numberOf(keys, op.key);
    if (op.outcome === 'fail' && to !== NONE) failed.set(slotOf(key, to), op);
    if (op.outcome === 'fail' || (from === NONE && to === NONE)) continue;
    const definite = op.outcome === 'ok';
    drafts.push({
      op,
      index: drafts.length,
      key,
      from,
      to,
      definite,
      client: numberOf(clients, op.client),
      chain: 0,
      place: 0,
    });
  }
  return { ...chained(drafts, clients.size), keys: keys.size, values, failed };
}

function chained(
  drafts: readonly Draft[],
  clients: number,
): Pick<Sessions, 'steps' | 'chains' | 'clients' | 'after' | 'problem'> {
  const chains: number[][] = Array.from({ length: clients }, () => []);
  const after: number[] = [];
  let problem: string | undefined;
  for (const step of drafts) {
    const own = chains[step.client] as number[];
    const previous = own.at(-1) ?? NONE;
    after.push(step.definite ? NONE : previous);
    const before = drafts[previous];
    if (before !== undefined && before.op.completed > step.op.invoked) {
      problem ??= `${clientText(step.op)} ran operations ${before.op.id} and ${step.op.id} concurrently, but a session must be sequential`;
    }
    step.chain = step.definite ? step.client : chains.length;
    if (!step.definite) chains.push([]);
    const chain = chains[step.chain] as number[];
    step.place = chain.length;
    chain.push(step.index);
  }
  return { steps: drafts, chains, clients, after, problem };
}

function numberOf(numbers: Map<string, number>, name: string): number {
  let number = numbers.get(name);
  if (number === undefined) numbers.set(name, (number = numbers.size));
  return number;
}

function effect(op: Operation, values: ValueNumbers): readonly [number, number] {
  switch (op.f) {
    case 'read':
      return [op.outcome === 'ok' && op.output !== undefined ? values.of(op.output) : NONE, NONE];
    case 'write':
      return [NONE, values.of(op.input)];
    case 'cas': {
      const [from, to] = casArguments(op);
      return [values.of(from), values.of(to)];
    }
    default:
      throw new ConfigError(`operation ${op.id}: f`, op.f, "'read', 'write' or 'cas'");
  }
}
