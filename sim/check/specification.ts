/** Sequential specifications, which define how an object behaves when one client uses it at a time. */
import { wholeNumber } from '../base/numbers.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { canonicalJson } from '../base/values/json.ts';
import { ConfigError } from '../base/errors.ts';
import type { Operation } from '../history/operation.ts';
import { appendStoreModel } from './linearizability/append-store.ts';
import { checkObject } from './linearizability/check-object.ts';
import { counterModel } from './linearizability/counter.ts';
import { elementSetModel } from './linearizability/element-set.ts';
import { fencedLockModel } from './linearizability/fenced-lock.ts';
import { fifoQueueModel } from './linearizability/fifo-queue.ts';
import { growOnlySetModel } from './linearizability/grow-only-set.ts';
import { timestampOracleModel, uniqueIdsModel } from './linearizability/issued-ids.ts';
import { REGISTER_OPTIONS, checkRegister, type RegisterOptions } from './linearizability/linearizable-register.ts';
import { mutexModel, ownedLockModel } from './linearizability/locks.ts';
import type { Call, ObjectModel } from './linearizability/object-model.ts';
import type { Replay } from './linearizability/order-witness.ts';
import type { LinearizabilityResult } from './linearizability/per-object.ts';
import { casArguments } from './linearizability/register-step.ts';
import { valueKey } from './linearizability/span.ts';

/**
 * An object's sequential specification, together with its decision procedure. Operations with different keys apply to
 * independent objects.
 */
export interface Specification extends Replay {
  readonly name: string;
  /** The names of the operations to check. Other operations are ignored. */
  readonly operations: readonly string[];
  /**
   * The operations whose results reveal nothing about the object, so that they cannot cause a violation by themselves.
   * @defaultValue None.
   */
  readonly blind?: readonly string[];
  /**
   * Checks operations for linearizability.
   * @throws ConfigError for an operation that the object does not support.
   */
  decide(operations: readonly Operation[]): LinearizabilityResult;
}

/** Limits the search of a linearizability checker. */
export interface SearchBudget {
  /**
   * The maximum number of search steps for all objects together, after which the result is `undecided`. A step takes
   * about a microsecond.
   * @defaultValue `2_000_000`
   */
  readonly budget?: number;
}

const SEARCH_BUDGET_OPTIONS: OptionFields<SearchBudget> = { budget: true };
const INITIAL_OPTIONS: OptionFields<SearchBudget & { readonly initial?: unknown }> = { budget: true, initial: true };

/**
 * Specifies a register with `read`, `write` and `cas` (compare-and-set, with input `[from, to]`). With keys, it is a
 * key-value store.
 */
export function register(options: RegisterOptions = {}): Specification {
  checkOptions(options, REGISTER_OPTIONS, 'register');
  return {
    name: 'register',
    operations: ['read', 'write', 'cas'],
    blind: ['write'],
    decide: (operations) => checkRegister(operations, options),
    observes: (f) => f === 'read',
    partOf: ({ key }) => key,
    acceptor() {
      let value = valueKey(options.initial);
      return ({ f, input, output, outcome }) => {
        if (f === 'write') value = valueKey(input);
        else if (f === 'cas') {
          const [from, to] = casArguments({ input });
          if (valueKey(from) !== value) return false;
          value = valueKey(to);
        } else if (outcome === 'ok' && output !== undefined) return valueKey(output) === value;
        return true;
      };
    },
  };
}

export function specificationOf<S>(
  model: ObjectModel<S>,
  { budget }: SearchBudget,
  blind: readonly string[] = [],
): Specification {
  const { partOf } = model;
  return {
    name: model.name,
    operations: model.operations,
    blind,
    decide: (operations) => checkObject(model, operations, budget),
    observes: (f) => model.observes(f),
    partOf: partOf === undefined ? ({ key }) => key : (operation) => `${operation.key} ${partOf(operation)}`,
    acceptor: () => model.acceptor?.() ?? stepping(model),
  };
}

function stepping<S>(model: ObjectModel<S>): (call: Call) => boolean {
  let state = model.init();
  return (call) => {
    const next = model.step(state, call);
    if (next !== undefined) state = next;
    return next !== undefined;
  };
}

/**
 * Specifies a store of appendable values: `append` adds its input to the end, `write` or `put` replaces the value, and
 * `read` or `get` returns it. `initial` is a string, or a list for a store of lists, and defaults to `''`.
 */
export function appendStore(
  options: SearchBudget & { readonly initial?: string | readonly unknown[] } = {},
): Specification {
  checkOptions(options, INITIAL_OPTIONS, 'appendStore');
  return specificationOf(appendStoreModel(options.initial ?? ''), options, ['append', 'write', 'put']);
}

/**
 * Specifies a counter: `add` adds its input, which may be negative and defaults to 1, and `read` returns the sum. A
 * read of null counts as the `initial` value, which defaults to 0.
 */
export function counter(options: SearchBudget & { readonly initial?: number } = {}): Specification {
  checkOptions(options, INITIAL_OPTIONS, 'counter');
  const { initial = 0 } = options;
  wholeNumber(initial, 'initial', { min: -Infinity, max: Number.MAX_SAFE_INTEGER });
  return specificationOf(counterModel(initial), options, ['add']);
}

/**
 * Specifies a grow-only set: `add` inserts its input, and `read` returns all elements as a list in any order. `initial`
 * defaults to the empty set.
 */
export function growOnlySet(options: SearchBudget & { readonly initial?: readonly unknown[] } = {}): Specification {
  checkOptions(options, INITIAL_OPTIONS, 'growOnlySet');
  return specificationOf(growOnlySetModel(options.initial ?? []), options, ['add']);
}

/**
 * Specifies a set with `add`, `remove` and `contains`, each with the element as input. `add` and `remove` may return
 * whether they changed the set.
 */
export function elementSet(options: SearchBudget = {}): Specification {
  checkOptions(options, SEARCH_BUDGET_OPTIONS, 'elementSet');
  return specificationOf(elementSetModel, options);
}

/**
 * Specifies a FIFO queue: `enqueue` appends its input, and `dequeue` returns the oldest value, or null if the queue is
 * empty.
 */
export function fifoQueue(options: SearchBudget = {}): Specification {
  checkOptions(options, SEARCH_BUDGET_OPTIONS, 'fifoQueue');
  return specificationOf(fifoQueueModel, options, ['enqueue']);
}

/** Specifies a mutex that any client may release: `acquire` and `release` alternate. */
export function mutex(options: SearchBudget = {}): Specification {
  checkOptions(options, SEARCH_BUDGET_OPTIONS, 'mutex');
  return specificationOf(mutexModel, options);
}

/**
 * Specifies a lock that only its holder may release. The holder is the operation's input if it has one, otherwise the
 * client.
 */
export function ownedLock(options: SearchBudget = {}): Specification {
  checkOptions(options, SEARCH_BUDGET_OPTIONS, 'ownedLock');
  return specificationOf(ownedLockModel, options);
}

/**
 * Specifies a lock with fencing tokens: `acquire` returns increasing tokens, and `use`, with a token as input, is
 * accepted only in token order.
 */
export const fencedLock = (): Specification => specificationOf(fencedLockModel, {});

/** Specifies an id generator: no two `generate` operations return the same id. */
export const uniqueIds = (): Specification => specificationOf(uniqueIdsModel, {});

/**
 * Specifies a timestamp oracle: each `timestamp` returns a value greater than all that were returned before it was
 * invoked.
 */
export const timestampOracle = (): Specification => specificationOf(timestampOracleModel, {});

export interface SpecificationOptions<S> extends SearchBudget {
  /** The name of the object, as shown in verdicts. */
  readonly name: string;
  /** The names of the operations that the object supports. */
  readonly operations: readonly string[];
  /** Returns the initial state. */
  init(): S;
  /**
   * Returns the state after `call`, or undefined if the call could not have had its result in `state`. It must not
   * modify its arguments. States are plain data, compared by canonical JSON. An outcome of 'info' means that the call
   * may have taken effect with any output, and `output` is then undefined. Failed operations are never passed in.
   */
  step(state: S, call: Call): S | undefined;
  /**
   * The read-only operations. The search places them without branching.
   * @defaultValue None.
   */
  readonly observers?: readonly string[];
  /**
   * Whether `step` depends on the client. The search is faster if it does not.
   * @defaultValue `true`
   */
  readonly byClient?: boolean;
}

const SPECIFICATION_OPTIONS: OptionFields<SpecificationOptions<never>> = {
  ...SEARCH_BUDGET_OPTIONS,
  name: 'a short name',
  operations: 'a list of names',
  init: 'a function that returns the initial state',
  step: 'a function of a state and a call',
  observers: true,
  byClient: 'true or false',
};

/**
 * Creates a custom sequential specification, which is checked by the general search.
 * @throws ConfigError if the name is empty or there are no operations.
 */
export function specification<S>(options: SpecificationOptions<S>): Specification {
  checkOptions(options, SPECIFICATION_OPTIONS, 'specification');
  const { name, operations, observers = [], byClient = true } = options;
  if (name === '') throw new ConfigError('specification.name', name, 'a name');
  if (operations.length === 0) throw new ConfigError('specification.operations', operations, 'at least one name');
  const unknown = observers.find((f) => !operations.includes(f));
  if (unknown !== undefined)
    throw new ConfigError('specification.observers', unknown, `one of ${canonicalJson(operations)}`);
  const model: ObjectModel<S> = {
    name,
    noun: name,
    operations,
    init: () => options.init(),
    step: (state, call) => options.step(state, call),
    observes: (f) => observers.includes(f),
    byClient,
  };
  return specificationOf(model, options);
}
