/**
 * Shops that each run one node of a multi-primary store. Variants differ only in the conflict resolution policy.
 * Clients add items to baskets, remove them and count visitors. Each client uses only its local node, because a removal
 * applies to what that node has seen, and another node may not yet have what the client has read.
 */
import { undecided } from '../../sim/base/diagnostics/undecided.ts';
import {
  always,
  choice,
  clockOffset,
  converges,
  count,
  exponential,
  ms,
  partition,
  s,
  span,
  type Check,
  type Fault,
  type Micros,
  type NodeRef,
  type Operation,
  type RunView,
  type WorldBuilder,
} from '../../sim/index.ts';
import {
  kvClient,
  multiPrimary,
  multiPrimaryStore,
  type Change,
  type ConflictPolicy,
  type KvClientContext,
  type KvClientState,
  type MultiPrimaryOptions,
  type MultiPrimaryProtocol,
  type MultiPrimaryState,
  type StoredValue,
} from '../../models/index.ts';
import { endCheck, held, violated } from '../../models/base/end-check.ts';
import { CLIENT_FAULTS, healingNemesis } from './tolerated-faults.ts';
import { someSuccess } from './stateful-checks.ts';

export const BASKET_EDITS_SURVIVE = 'every acknowledged basket edit survives';
export const VISITORS_COUNTED = 'every acknowledged visitor is counted';

export const multiPrimaryParams = {
  nodes: count(3, { min: 2, max: 7, doc: 'number of nodes, each with one client' }),
  topology: choice<'mesh' | 'ring'>(
    'mesh',
    ['mesh', 'ring'],
    'a node replicates its writes to all others (mesh) or to the next one (ring)',
  ),
  faultFor: span('3s', 'how long the first node is isolated'),
  behind: span('1s', 'how far its clock is behind during that time'),
};

export interface MultiPrimaryGroup {
  readonly nodes: readonly NodeRef<MultiPrimaryProtocol>[];
  readonly clients: readonly NodeRef[];
  readonly policyOf: (key: string) => ConflictPolicy;
}

export interface MultiPrimaryGroupOptions extends Pick<MultiPrimaryOptions, 'topology' | 'fsync'> {
  readonly world: WorldBuilder;
  /** The conflict policy for baskets. */
  readonly baskets: ConflictPolicy;
  /** The conflict policy for the visitor counter. */
  readonly visitors: ConflictPolicy;
  readonly nodes: number;
  /** The length of the run. Clients stop three seconds before it ends. */
  readonly duration: Micros;
}

const VISITORS = 'visitors';
const BASKETS = ['basket-1', 'basket-2'];

/** Adds nodes n1… and one client for each, c1…. */
export function multiPrimaryGroup(options: MultiPrimaryGroupOptions): MultiPrimaryGroup {
  const { world, baskets, visitors, nodes: size, topology = 'mesh', fsync = 'always', duration } = options;
  const policyOf = (key: string): ConflictPolicy => (key === VISITORS ? visitors : baskets);
  const nodes = world.refs<MultiPrimaryProtocol>('n', size);
  for (const node of nodes)
    world.node(node, { actor: multiPrimary({ nodes, policy: policyOf, topology, fsync, role: `shop ${node.id}` }) });
  const clients = world.refs<Record<never, never>>('c', size);
  clients.forEach((ref, i) => {
    const store = multiPrimaryStore({ nodes: nodes.slice(i, i + 1) });
    const think = exponential({ mean: ms(130) });
    const keys = [...BASKETS, VISITORS];
    const until = duration - s(3);
    const client = kvClient({ store, keys, reads: 0.25, change: nextEdit, think, from: ms(200), until });
    world.node<KvClientState, Record<never, never>>(ref, { actor: client });
  });
  return { nodes, clients, policyOf };
}

/**
 * Generates the next edit: count a visitor, add a new item to a basket, or remove an item that was last read from it.
 */
function nextEdit(key: string, value: string, known: StoredValue | null, { random }: KvClientContext): Change {
  if (key === VISITORS) return { f: 'increment', key, by: 1 };
  const removes = random.chance(0.4);
  if (!removes || typeof known !== 'object' || known === null || known.length === 0) return { f: 'add', key, value };
  return { f: 'remove', key, value: random.pick(known) };
}

/** Clients get no clock faults: with a frozen clock they would write until the end, leaving no time to converge. */
export const multiPrimaryNemesis = healingNemesis({ roles: { client: CLIENT_FAULTS } });

/** Isolates the first node and its client, and sets the node's clock back. */
export const cutOffAndBehind = (
  { nodes, clients }: MultiPrimaryGroup,
  window: { readonly at: Micros; readonly for: Micros },
  behind: Micros,
): readonly Fault[] => [
  partition({
    ...window,
    groups: [
      [...nodes.slice(0, 1), ...clients.slice(0, 1)],
      [...nodes.slice(1), ...clients.slice(1)],
    ],
  }),
  ...(behind === 0 ? [] : [clockOffset({ ...window, node: nodes[0] as NodeRef, by: -behind })]),
];

type State = MultiPrimaryState;

function states(view: RunView, { nodes }: MultiPrimaryGroup): { readonly replica: string; readonly state: State }[] {
  return nodes.flatMap((node) => {
    const state = view.state<State>(node);
    return state === undefined ? [] : [{ replica: node.id, state }];
  });
}

const returned = (view: RunView, node: NodeRef): boolean => (view.state<State>(node)?.returned ?? 0) > 0;

export function multiPrimaryGroupChecks(group: MultiPrimaryGroup): readonly Check[] {
  const valueOf = ({ cells }: State, key: string): StoredValue | null => {
    const policy = group.policyOf(key);
    return policy.value(cells[key]?.state ?? policy.empty()).value;
  };
  const elements = (state: State): readonly unknown[] => BASKETS.flatMap((key) => valueOf(state, key) ?? []);
  return [
    converges({
      within: s(2),
      states: (view) => states(view, group).map(({ replica, state }) => ({ replica, state: state.cells })),
    }),
    converges({
      name: BASKET_EDITS_SURVIVE,
      within: s(2),
      states: (view) =>
        states(view, group)
          .slice(0, 1)
          .map(({ replica, state }) => ({ replica, state: elements(state) })),
      elements: { of: (state) => state as unknown[] },
    }),
    visitorsCounted((view) => {
      const [first] = states(view, group);
      return first === undefined ? undefined : Number(valueOf(first.state, VISITORS) ?? 0);
    }),
    always(
      'no change is replicated back to its origin',
      (view) => {
        const origin = group.nodes.find((node) => returned(view, node));
        return origin === undefined || `${origin.id} has received one of its own changes`;
      },
      {
        roles: group.nodes.map(({ id }) => `shop ${id}`),
      },
    ),
    someSuccess('an item is added to a basket', 'add', { roles: ['client'] }),
    someSuccess('an item is removed from a basket', 'remove', { roles: ['client'] }),
    someSuccess('a visitor is counted', 'increment', { roles: ['client'] }),
  ];
}

/**
 * Checks that the final count includes all acknowledged increments, plus any number of those with an unknown outcome.
 */
const visitorsCounted = (total: (view: RunView) => number | undefined): Check =>
  endCheck({
    name: VISITORS_COUNTED,
    kind: 'history',
    promise: 'the visitor count includes every acknowledged increment, and possibly some with an unknown outcome',
    evaluate(view) {
      const found = total(view);
      if (found === undefined) return undecided('state-unreadable', 'no node is up to report the count');
      const counts = view.operations.filter(({ f }) => f === 'increment');
      const number = (counted: (op: Operation) => boolean): number => counts.filter(counted).length;
      const sure = number(({ outcome }) => outcome === 'ok');
      const unknown = number(({ outcome }) => outcome === 'info' || outcome === 'pending');
      const message = `${found} counted; ${sure} acknowledged, ${unknown} of unknown outcome`;
      if (found >= sure && found <= sure + unknown) return held(message);
      return violated(message, { at: view.end, operations: [], facts: { found, sure, unknown } });
    },
  });
