/** Scenario checks for eventual consistency and strong eventual consistency. */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { durationText, parseDuration, type Duration, type Micros } from '../../base/time.ts';
import { undecided, unevaluated } from '../../base/diagnostics/undecided.ts';
import { clientNodeOf } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';
import { comparableJson } from '../../base/values/comparable.ts';
import type { Check, NodeView, RunView } from '../core/check.ts';
import { resumedAt } from '../core/predicates.ts';
import { nodesOfRoles } from '../core/roles.ts';
import { notEvaluated } from '../core/not-evaluated.ts';
import { namesOf, noneNamed } from '../core/operation-names.ts';
import type { Verdict } from '../core/verdict.ts';
import type { ConsistencyResult } from './consistency-witness.ts';
import { checkConvergence, StrongConvergence, type Elements, type ReplicaState } from './convergence.ts';
import { showsNothing } from '../../world/event-loop.ts';
import type { Node } from '../../world/nodes/node.ts';
import { watchInputs } from '../core/constant-inputs.ts';
import {
  Contacts,
  excusedPermanently,
  isDown,
  ReplicaFaults,
  withUnobserved,
  type ReplicaGroup,
} from './replica-faults.ts';

export interface ConvergesOptions {
  /** Returns the states that must be equal at the end of the run, one per replica. Name each after its node. */
  readonly states: (view: RunView) => Iterable<ReplicaState>;
  /**
   * The time that replicas have to converge after the last fault on them has healed and the last operation has ended.
   * @defaultValue `'1s'`, or as long as nodes that use `fetch` or WebSockets may need to reconnect.
   */
  readonly within?: Duration;
  /**
   * For replicas that store a collection, describes how to compare its elements with the adds and removes in the
   * history.
   * @defaultValue Only equality is checked.
   */
  readonly elements?: Elements;
  /**
   * The title of the check.
   * @defaultValue `'the replicas converge'`
   */
  readonly name?: string;
}

const CONVERGES_OPTIONS: OptionFields<ConvergesOptions> = {
  states: 'a function from the view of a run to the states of its replicas',
  within: true,
  elements: true,
  name: true,
};

/**
 * Checks eventual consistency: all replicas are in the same state at the end of the run. The result is undecided if the
 * run ends too early, or if a permanent fault separates the replicas that differ. Faults on unrelated nodes are ignored.
 */
export function converges(options: ConvergesOptions): Check {
  checkOptions(options, CONVERGES_OPTIONS, 'converges');
  const { within = '1s', name = 'the replicas converge' } = options;
  const rest = parseDuration(within, `${name}: within`);
  return {
    name,
    kind: 'eventually',
    recoveryTime: rest,
    ...(options.within === undefined && { hasDefaultDeadline: true }),
    comparesNodes: true,
    promise: `all replicas are in the same state ${durationText(rest)} after the last fault and the last operation`,
    begin(view) {
      watchInputs(view, name, (spied) => [...options.states(spied)]);
      return { finish: () => ({ check: name, kind: 'eventually', ...finalOutcome(options, rest, view) }) };
    },
  };
}

/**
 * Infers the group of the replicas that a scenario names. Nodes that are connected to them other than through a client
 * belong to it: as replicas if they have the same role, and otherwise as relays.
 */
function groupOf(names: readonly string[], contacts: Contacts, { nodes, operations }: RunView): ReplicaGroup {
  const named = nodes.filter(({ id }) => names.includes(id));
  if (named.length === 0 || named.length < names.length) return { replicas: nodes.map(({ id }) => id) };
  const peers = new Set(nodes.filter((node) => named.some(({ role }) => role === node.role)).map(({ id }) => id));
  const clients = new Set(operations.filter(({ background }) => background !== true).map(clientNodeOf));
  const areClients = names.some((id) => clients.has(id));
  const members = [...contacts.around(names, (id) => !clients.has(id) || (areClients && peers.has(id)))];
  return { replicas: members.filter((id) => peers.has(id)), relays: members.filter((id) => !peers.has(id)) };
}

type Outcome = Omit<Verdict, 'check' | 'kind'>;

function finalOutcome({ states, elements }: ConvergesOptions, within: Micros, view: RunView): Outcome {
  const down = new Set(view.nodes.filter(({ status }) => isDown(status)).map(({ id }) => id));
  let given: readonly ReplicaState[];
  try {
    given = [...states(view)];
  } catch (error) {
    // The function may assume that every node has a state.
    if (view.healedAt !== undefined || down.size === 0) throw error;
    return undecided('fault-never-heals', `the states cannot be read while ${[...down].join(', ')} is down`);
  }
  const unshown = (view.nodes as readonly Node[]).filter(showsNothing).map(({ state }) => state);
  if (given.length > 0 && given.every((one) => unshown.includes(one?.state)))
    return undecided('nothing-to-evaluate', 'the replicas never call node.show, so there is no state to compare');
  const running = given.filter((one) => !down.has(one?.replica) || view.faults.length === 0);
  const result = checkConvergence(running, view.operations, view.end, elements);
  const contacts = new Contacts(view);
  const group = groupOf(
    given.map(({ replica }) => replica),
    contacts,
    view,
  );
  const faults = new ReplicaFaults(view, contacts, group);
  const connected = contacts.around(group.replicas);
  const isRelated = (node: string): boolean => connected.has(node) || contacts.of(node).size === 0;
  const operations = view.operations.filter((op) => isRelated(clientNodeOf(op)));
  const open = operations.filter(({ outcome }) => outcome === 'pending').length;
  if (open > 0)
    return undecided('work-pending', `${open} operations were still open at the end, so the system was not quiescent`);
  const from = operations.reduce((latest, op) => Math.max(latest, op.completedAt), faults.settledAt);
  const resumed = result.status === 'violated' ? resumedAt(view, faults.settledAt) : 0;
  const early = faults.endsEarly(within, Math.max(from, resumed));
  if (early !== undefined) return early;
  if (faults.hasPermanent && result.witness?.facts?.['kind'] === 'diverged') {
    const pair = differingPairs(running).find(
      ([a, b]) => faults.overdueAt({ nodes: [a.replica, b.replica], from, until: view.end }, within) !== undefined,
    );
    return pair === undefined ? excusedPermanently('the replicas differ') : checkConvergence(pair, [], view.end);
  }
  const misnamed = elements && misnamedChanges(elements, view.operations, result);
  if (misnamed !== undefined) return unevaluated(misnamed);
  const excuse = faults.hasPermanent
    ? excuseFor(result, group, down, elements !== undefined || running.length > 1)
    : undefined;
  if (excuse !== undefined) return excuse;
  return result.status === 'held'
    ? { ...result, message: withUnobserved(result.message, group.replicas, view) }
    : result;
}

/** Returns why a result says nothing after a permanent fault. A state `isCompared` with another or with the history. */
function excuseFor(
  { message, witness }: ConsistencyResult,
  { replicas }: ReplicaGroup,
  down: ReadonlySet<string>,
  isCompared: boolean,
): Outcome | undefined {
  if (!isCompared && replicas.length > 1)
    return unevaluated('a permanent fault leaves fewer than two replicas to compare', 'fault-never-heals');
  // The missing add or remove may be on a replica that is down.
  const isMissing = ['lost', 'resurrected'].includes(String(witness?.facts?.['wrong']));
  return isMissing && replicas.some((id) => down.has(id)) ? excusedPermanently(message) : undefined;
}

function differingPairs(states: readonly ReplicaState[]): readonly (readonly [ReplicaState, ReplicaState])[] {
  const texts = states.map(({ state }) => comparableJson(state));
  return states.flatMap((a, i) => states.flatMap((b, j) => (i < j && texts[i] !== texts[j] ? [[a, b] as const] : [])));
}

/** Returns a reason if clients add or remove elements under other names. Replicas that differ are a violation anyway. */
function misnamedChanges(
  { add = 'add', remove = 'remove' }: Elements,
  operations: readonly Operation[],
  { status, witness }: ConsistencyResult,
): string | undefined {
  if (status === 'undecided' || witness?.facts?.['kind'] === 'diverged') return undefined;
  const others = operations.filter(({ f, input }) => f !== add && f !== remove && input !== undefined);
  if (others.length === 0) return undefined;
  const recorded = namesOf(operations);
  if (!recorded.includes(add)) return noneNamed(add, 'add', operations, (one) => others.includes(one));
  if (witness?.facts?.['wrong'] !== 'lost' || recorded.includes(remove)) return undefined;
  const lost = comparableJson(operations.find(({ id }) => id === witness.operations[0])?.input ?? null);
  const removal = others.find(({ input }) => comparableJson(input) === lost);
  return removal && noneNamed(remove, 'remove', operations, (one) => one === removal);
}

export interface StronglyConvergesOptions {
  /**
   * Returns the updates delivered to a replica and its state, or undefined if the node is not currently a replica. Both
   * are plain data. The order of arrays matters, and that of Sets and Maps does not.
   */
  readonly view: (node: NodeView) => { readonly delivered: unknown; readonly state: unknown } | undefined;
  /**
   * The roles of the nodes to watch.
   * @defaultValue All nodes.
   */
  readonly roles?: readonly string[];
  /**
   * The title of the check.
   * @defaultValue `'same deliveries, same state'`
   */
  readonly name?: string;
}

const STRONGLY_CONVERGES_OPTIONS: OptionFields<StronglyConvergesOptions> = {
  view: 'a function from a node to its delivered updates and its state',
  roles: true,
  name: true,
};

/**
 * Checks strong eventual consistency: replicas that have received the same updates are in the same state. It is
 * evaluated after every event on a replica.
 */
export function stronglyConverges(options: StronglyConvergesOptions): Check {
  checkOptions(options, STRONGLY_CONVERGES_OPTIONS, 'stronglyConverges');
  const { view: look, roles, name = 'same deliveries, same state' } = options;
  return {
    name,
    kind: 'always',
    promise: 'replicas that were delivered the same updates are in the same state',
    watches: (view) => nodesOfRoles(view, roles, `${name}: roles`).map(({ id }) => id),
    begin(view) {
      const watch = new StrongConvergence();
      let samples = 0;
      return {
        handled(node): void {
          const sample = node.status === 'up' ? look(node) : undefined;
          if (sample === undefined) return;
          samples++;
          watch.note({
            replica: node.id,
            at: view.now,
            delivered: comparableJson(sample.delivered),
            state: comparableJson(sample.state),
          });
        },
        finish: () =>
          samples === 0
            ? notEvaluated({ name, kind: 'always' }, 'no replica was seen')
            : { check: name, kind: 'always', ...watch.result() },
      };
    },
  };
}
