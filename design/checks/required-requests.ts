/** Selects the requests that a delivery check covers: those sent to the component, and those acknowledged on the way to it. */
import {
  clientNodeOf,
  ConfigError,
  type NodeRef,
  type Operation,
  type OptionFields,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import type { BacklogSource } from './backlog.ts';
import { withoutWrites } from './component-verdicts.ts';
import { watchHandovers, type Handover } from './handovers.ts';
import { Causes, deliveriesIn, isAcknowledged, originOf, receivedCalls, type ReceivedCall } from './received-calls.ts';
import { requestIdOf, scopedOperations, type RequestScope } from './request-scope.ts';

/** The options that all delivery checks have. */
export interface DeliveryOptions {
  /** The name of the check. */
  readonly name: string;
  /**
   * The components that acknowledge a request on its way to the checked one.
   * @defaultValue None.
   */
  readonly handovers?: readonly Handover[];
  /**
   * The places where a request can wait on its way to the component.
   * @defaultValue None.
   */
  readonly backlog?: readonly BacklogSource[];
  /**
   * The clients whose requests are checked.
   * @defaultValue All requests are checked.
   */
  readonly clients?: readonly NodeRef[];
  /** @deprecated Omit it, so that the check observes which requests reach the component. */
  readonly scope?: RequestScope;
}

export const DELIVERY_OPTIONS: OptionFields<DeliveryOptions> = {
  name: 'the name of the check',
  handovers: true,
  backlog: true,
  clients: true,
  scope: true,
};

/** The name that verdicts use for every operation in scope, whether or not it writes a key. */
export const REQUEST = 'request';

export interface RequiredRequests {
  /** One operation for each idempotency key, which is its input. It is `ok` if it was acknowledged. */
  readonly requests: readonly Operation[];
  /** Returns the idempotency keys of the messages or effects with these ids, without those that the check does not cover. */
  keysOf(ids: Iterable<string>): string[];
}

/** Workers acknowledge a message by completing its job. */
type Acknowledgement = Pick<ReceivedCall, 'caller' | 'node' | 'sentAt' | 'acknowledgedAt'>;

/** The id of a request that is not in the history. */
const UNKNOWN = -1;

const asRequest = (key: string, call: Acknowledgement, cause: Operation | undefined): Operation => ({
  id: cause?.id ?? UNKNOWN,
  client: call.caller,
  f: REQUEST,
  key: '',
  input: key,
  output: undefined,
  outcome: isAcknowledged(call) ? 'ok' : 'info',
  invoked: call.sentAt,
  completed: call.acknowledgedAt,
  invokedAt: call.sentAt,
  completedAt: call.acknowledgedAt,
  node: call.node,
});

function jobsOf(
  workers: readonly NodeRef[],
  messages: ReadonlyMap<string, unknown>,
  view: RunView,
): Map<string, Acknowledgement> {
  const ids = new Set(workers.map(({ id }) => id));
  const jobs = new Map<string, Acknowledgement>();
  for (const job of view.operations) {
    const node = clientNodeOf(job);
    if (!ids.has(node)) continue;
    const key = originOf(String(job.input), messages);
    const acknowledgedAt = job.outcome === 'ok' ? job.completedAt : Infinity;
    if (acknowledgedAt <= (jobs.get(key)?.acknowledgedAt ?? Infinity))
      jobs.set(key, { caller: job.key, node, sentAt: job.invokedAt, acknowledgedAt });
  }
  return jobs;
}

/** Starts observing `nodes`. The returned function takes the ids of the messages or effects that the component has at the end. */
export function watchRequests(
  view: RunView,
  { scope, clients, handovers = [] }: DeliveryOptions,
  nodes: readonly NodeRef[],
  workers?: readonly NodeRef[],
): (present: readonly string[]) => RequiredRequests {
  if (scope !== undefined)
    return (present) => {
      const keysOf = (ids: Iterable<string>): string[] => [...ids].map(requestIdOf);
      const arrived = new Set(keysOf(present));
      return {
        keysOf,
        requests: scopedOperations(view.operations, scope, (id) => arrived.has(id)).map((op) => ({
          ...op,
          f: REQUEST,
        })),
      };
    };
  if (nodes.length === 0) throw new ConfigError('nodes', nodes, 'a list of the nodes that acknowledge requests');
  const calls = receivedCalls(view, nodes);
  const notPassedOn = watchHandovers(view, handovers);
  return (present) => {
    const causes = new Causes(view, clients);
    const sent = workers === undefined ? deliveriesIn(calls) : jobsOf(workers, deliveriesIn(calls), view);
    const acknowledged = [...sent].filter(([, call]) => isAcknowledged(call));
    const all = new Map([...sent, ...notPassedOn([...present, ...acknowledged.map(([key]) => key)]), ...acknowledged]);
    return {
      requests: [...all].flatMap(([key, call]) => (causes.isChecked(key) ? asRequest(key, call, causes.of(key)) : [])),
      keysOf: (ids) => [...ids].filter((id) => causes.isChecked(id)).map((id) => originOf(id, all)),
    };
  };
}

/** Relates a verdict about `requests` to the history of the run. */
export function inHistory(verdict: Verdict, requests: readonly Operation[], { operations: history }: RunView): Verdict {
  if (requests.length === 0 && verdict.status === 'undecided') return withoutWrites(verdict.check);
  if (verdict.witness === undefined) return verdict;
  const { lost, ...witness } = verdict.witness;
  const operations = [...new Set(witness.operations)].filter((id) => id !== UNKNOWN);
  const node = requests.find(({ id, completedAt }) => id === lost?.operation && completedAt === witness.at)?.node;
  const isKnown = lost !== undefined && node !== undefined && history[lost.operation]?.outcome === 'ok';
  const loss = isKnown ? { lost: { ...lost, stored: { node, at: witness.at } } } : {};
  return { ...verdict, witness: { ...witness, operations, mandatory: operations, ...loss } };
}
