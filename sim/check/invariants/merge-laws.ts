/**
 * Checks the laws of state-based CRDTs (Shapiro, Preguiça, Baquero and Zawirski, "Conflict-free replicated data types",
 * SSS 2011): merge is commutative, associative and idempotent, and states only grow in the order that merge defines.
 *
 * `brokenMergeLaw` tests three states, for use in property-based tests. `mergeInvariants` tests each new state in a run
 * against the replica's previous state, itself, and the latest states of two other replicas. Each state change costs
 * seven merges. To check that replicas with the same updates are equal, use `stronglyConverges`.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { copyOf } from '../../base/values/copy-of.ts';
import type { Check, NodeView } from '../core/check.ts';
import {
  INVARIANT_OPTIONS,
  InvariantObserver,
  isRunning,
  sharedChecks,
  type InvariantOptions,
} from './shared-observer.ts';
import { plural } from '../../base/text.ts';
import { comparableJson } from '../../base/values/comparable.ts';

/** The merge function of a state-based CRDT, with its notion of equality. */
export interface MergeLaws<T> {
  /** Returns the least upper bound of two states, without modifying either. */
  merge(a: T, b: T): T;
  /**
   * Returns a string that is equal for equal states.
   * @defaultValue Canonical JSON, with Sets and Maps sorted.
   */
  textOf?(state: T): string;
}

const MERGE_LAWS_OPTIONS: OptionFields<MergeLaws<never>> = { merge: 'a function that merges two states', textOf: true };

/** A merge law that does not hold, with a description of the counterexample. */
export interface BrokenLaw {
  readonly law: 'commutative' | 'associative' | 'idempotent' | 'absorbing';
  readonly sentence: string;
  /** The two states that the law requires to be equal, as strings. */
  readonly results?: readonly [string, string];
}

const textBy = <T>({ textOf }: MergeLaws<T>, state: T): string => textOf?.(state) ?? canonicalJson(state);
const keyBy = <T>({ textOf }: MergeLaws<T>, state: T): string => textOf?.(state) ?? comparableJson(state);

/** Returns the first CRDT merge law that three states violate, or undefined if they satisfy all. */
export function brokenMergeLaw<T>(laws: MergeLaws<T>, a: T, b: T, c: T): BrokenLaw | undefined {
  const broken = (law: BrokenLaw['law'], what: string, left: T, right: T): BrokenLaw | undefined => {
    if (keyBy(laws, left) === keyBy(laws, right)) return undefined;
    const one = textBy(laws, left);
    const other = textBy(laws, right);
    return { law, sentence: `merge is not ${law}: ${what}: ${one} and ${other}`, results: [one, other] };
  };
  const ab = laws.merge(a, b);
  return (
    broken('idempotent', 'merge(a, a) differs from a', laws.merge(a, a), a) ??
    broken('commutative', 'merge(a, b) differs from merge(b, a)', ab, laws.merge(b, a)) ??
    broken('absorbing', 'merge(merge(a, b), a) differs from merge(a, b)', laws.merge(ab, a), ab) ??
    broken(
      'associative',
      'merge(merge(a, b), c) differs from merge(a, merge(b, c))',
      laws.merge(ab, c),
      laws.merge(a, laws.merge(b, c)),
    )
  );
}

export interface MergeOptions<S, T> extends InvariantOptions, MergeLaws<T> {
  /** Returns the replicated value in a node's state, as plain data. */
  readonly view: (state: S) => T;
}

const MERGE_OPTIONS: OptionFields<MergeOptions<never, never>> = {
  ...INVARIANT_OPTIONS,
  ...MERGE_LAWS_OPTIONS,
  view: "a function from a node's state to the view that the check reads",
};

const GROWS = 'states only grow';
const LAWS = 'merge is commutative, associative and idempotent';

/**
 * Checks that the states of a CRDT only grow, and that its merge is commutative, associative and idempotent. Returns
 * one check for each.
 */
export function mergeInvariants<S, T>(options: MergeOptions<S, T>): readonly Check[] {
  checkOptions(options, MERGE_OPTIONS, 'mergeInvariants');
  const states = ({ states: count }: MergeReading<S, T>): string => plural(count, 'state');
  return sharedChecks<MergeReading<S, T>>({
    ...options,
    begin: (view, breaches) => new MergeReading(options, view, breaches),
    properties: [
      { name: GROWS, promise: 'each state of a replica contains its previous state', held: states },
      { name: LAWS, promise: 'merging gives the same result in any order and when repeated', held: states },
    ],
  });
}

class MergeReading<S, T> extends InvariantObserver<MergeOptions<S, T>> {
  states = 0;
  private readonly latest = new Map<string, { readonly life: number; readonly state: T; readonly key: string }>();

  handled(node: NodeView): void {
    if (!isRunning(node)) return;
    const { id, life } = node;
    const live = this.options.view(node.state as S);
    const key = keyBy(this.options, live);
    const before = this.latest.get(id);
    if (before?.key === key && before.life === life) return;
    this.states++;
    const state = copyOf(live);
    // Growth is not required across a restart, because a crash may lose state that was not durable.
    if (before !== undefined && before.life === life) this.checkGrowth(id, before.state, state, key);
    this.latest.set(id, { life, state, key });
    const others = [...this.latest].filter(([other]) => other !== id).map(([, known]) => known.state);
    const [b = before?.state ?? state, c = b] = others;
    const broken = brokenMergeLaw(this.options, state, b, c);
    if (broken === undefined) return;
    const [first, second] = [...this.latest.keys()].filter((other) => other !== id);
    const states = `${id}, ${first ?? id} and ${second ?? first ?? id}`;
    const facts = {
      law: broken.law,
      a: textBy(this.options, live),
      b: textBy(this.options, b),
      c: textBy(this.options, c),
    };
    this.breaches.report(LAWS, `merge-not-${broken.law}`, {
      sentence: `${broken.sentence}, for the states of ${states}`,
      values: { one: broken.results?.[0], other: broken.results?.[1], states },
      nodes: [id, ...(first === undefined ? [] : [first]), ...(second === undefined ? [] : [second])],
      facts,
    });
  }

  private checkGrowth(id: string, before: T, state: T, key: string): void {
    if (keyBy(this.options, this.options.merge(before, state)) === key) return;
    const was = textBy(this.options, before);
    const is = textBy(this.options, state);
    this.breaches.report(GROWS, 'state-shrank', {
      sentence: `${id} went from ${was} to ${is}, which does not contain it`,
      values: { from: was, to: is },
      nodes: [id],
      facts: { from: was, to: is },
    });
  }
}
