/**
 * Lets several checks share one observer of the nodes. The observer does the common work once per event, and each
 * invariant gets its own verdict. The cost is the same however many of the checks a scenario uses.
 */
import type { OptionFields } from '../../base/options.ts';
import { ConfigError } from '../../base/errors.ts';
import { hint } from '../../base/nearest.ts';
import type { Micros } from '../../base/time.ts';
import type { ViolationIdentity } from '../../base/violation-identity.ts';
import type { NodeRef } from '../../world/actors/actor.ts';
import { titleAndId } from '../core/built-in-ids.ts';
import type { Check, CheckRun, NodeView, RunView } from '../core/check.ts';
import { nodesOfRoles } from '../core/roles.ts';
import { notEvaluated } from '../core/not-evaluated.ts';
import type { Verdict, Witness } from '../core/verdict.ts';

/** Selects the nodes whose states a group of invariants reads. */
export interface InvariantOptions {
  /**
   * The roles of the nodes to check.
   * @defaultValue All roles.
   */
  readonly roles?: readonly string[];
  /**
   * The nodes to check, for example if the system has several replica groups.
   * @defaultValue All nodes that have one of the roles.
   */
  readonly nodes?: readonly (NodeRef | string)[];
  /**
   * A label that is appended to the title of each check, to distinguish several groups in one scenario.
   * @defaultValue No label.
   */
  readonly group?: string;
}

export const INVARIANT_OPTIONS: OptionFields<InvariantOptions> = { roles: true, nodes: true, group: true };

/** The details of a violation of an invariant. */
export interface Violation {
  readonly sentence: string;
  /** The values besides the code that identify it (sim/base/violation-names.ts). */
  readonly values?: Omit<ViolationIdentity, 'code'>;
  /** The first two are also the values `node` and `peer`. */
  readonly nodes: readonly string[];
  readonly facts: Readonly<Record<string, unknown>>;
  /**
   * The ids of the operations involved.
   * @defaultValue None.
   */
  readonly operations?: readonly number[];
  /**
   * The time of the violation.
   * @defaultValue The current time.
   */
  readonly at?: Micros;
}

/** Records the first violation of each invariant. */
export class Violations {
  private readonly view: RunView;
  private readonly first = new Map<string, Witness>();

  constructor(view: RunView) {
    this.view = view;
  }

  of(property: string): Witness | undefined {
    return this.first.get(property);
  }

  /** Records a violation, unless the invariant already has one. */
  report(property: string, code: string, details: Violation): void {
    if (this.first.has(property)) return;
    const { sentence, values, nodes, facts, operations = [], at = this.view.now } = details;
    const [node, peer] = nodes;
    const violation = { code, ...(node !== undefined && { node }), ...(peer !== undefined && { peer }), ...values };
    this.first.set(property, { sentence, at, operations, nodes: [...new Set(nodes)], facts, violation });
  }
}

/** Observes the nodes during a run, on behalf of a group of invariants. */
export interface StateObserver {
  /** Called after a watched node has handled an event, crashed or booted. */
  handled(node: NodeView): void;
  /** Called when the run ends, to check the final state. */
  finish?(): void;
}

/** The base of an observer that is configured by the options of its invariants. */
export abstract class InvariantObserver<O> implements StateObserver {
  protected readonly options: O;
  protected readonly view: RunView;
  protected readonly breaches: Violations;

  constructor(options: O, view: RunView, breaches: Violations) {
    this.options = options;
    this.view = view;
    this.breaches = breaches;
  }

  abstract handled(node: NodeView): void;
}

export interface Property<R> {
  readonly name: string;
  readonly promise: string;
  /**
   * The kind of check.
   * @defaultValue `'always'`
   */
  readonly kind?: Verdict['kind'];
  /** Returns the message for a verdict of `held`, which summarises what was checked. */
  held(reading: R): string;
  /**
   * Returns the reason why the invariant is undecided although it was not violated, or undefined if it held.
   * @defaultValue It is never undecided.
   */
  open?(reading: R): string | undefined;
}

export interface SharedObserver<R extends StateObserver> extends InvariantOptions {
  begin(view: RunView, breaches: Violations): R;
  readonly properties: readonly Property<R>[];
}

interface Shared<R> {
  readonly reading: R;
  readonly breaches: Violations;
  /** Whether the state of at least one running node was read. */
  looked: boolean;
  finished: boolean;
}

export const isRunning = ({ status }: NodeView): boolean => status === 'up' || status === 'paused';

/**
 * Returns the names of the selected nodes, in creation order.
 * @throws ConfigError if there are none or a name is unknown.
 */
export function selectedNodes({ roles, nodes }: InvariantOptions, view: RunView): readonly string[] {
  const named = nodes?.map((node) => (typeof node === 'string' ? node : node.id));
  const known = view.nodes.map(({ id }) => id);
  const unknown = named?.find((id) => !known.includes(id));
  if (unknown !== undefined) {
    throw new ConfigError('invariants: nodes', unknown, `a node of this world${hint(unknown, known)}`);
  }
  const found = nodesOfRoles(view, roles, 'invariants: roles').filter(({ id }) => named?.includes(id) ?? true);
  if (found.length === 0)
    throw new ConfigError(
      'invariants: nodes',
      named,
      `at least one node${roles === undefined ? '' : ' with one of the roles'}`,
    );
  return found.map(({ id }) => id);
}

/** Creates one check per invariant. In each run, the first check to start feeds the shared observer. */
export function sharedChecks<R extends StateObserver>(options: SharedObserver<R>): readonly Check[] {
  const { group } = options;
  // Keyed by run, because a scenario's checks are created once and may be used in several runs.
  const runs = new WeakMap<RunView, Shared<R>>();
  const begun = (view: RunView): (CheckRun['handled'] & object) | undefined => {
    if (runs.has(view)) return undefined;
    const breaches = new Violations(view);
    const reading = options.begin(view, breaches);
    const shared = { reading, breaches, looked: false, finished: false };
    runs.set(view, shared);
    return (node) => {
      shared.looked ||= isRunning(node);
      reading.handled(node);
    };
  };
  return options.properties.map((property): Check => {
    const titled = titleAndId(property.name, group);
    const { promise, kind = 'always' } = property;
    return {
      ...titled,
      kind,
      promise,
      watches: (view) => selectedNodes(options, view),
      begin(view): CheckRun {
        const handled = begun(view);
        const finish = (): Verdict => verdictOf(property, runs.get(view) as Shared<R>, titled.name, kind);
        return handled === undefined ? { finish } : { handled, finish };
      },
    };
  });
}

function verdictOf<R extends StateObserver>(
  property: Property<R>,
  shared: Shared<R>,
  name: string,
  kind: Verdict['kind'],
): Verdict {
  const { reading, breaches } = shared;
  if (!shared.finished) reading.finish?.();
  shared.finished = true;
  const witness = breaches.of(property.name);
  const base = { check: name, kind };
  if (witness !== undefined) return { ...base, status: 'violated', message: witness.sentence, witness };
  if (!shared.looked) return notEvaluated({ name, kind }, 'no state of a watched node was seen');
  const open = property.open?.(reading);
  if (open !== undefined) return { ...base, status: 'undecided', message: open };
  return { ...base, status: 'held', message: property.held(reading) };
}
