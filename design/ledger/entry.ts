/** An entry holds everything that the ledger has observed about one request. */
import type { Micros, NodeRef, Operation, RunView } from '../../sim/index.ts';
import type { ReceivedCall } from '../observation/received-calls.ts';
import type { StoreWrite } from '../observation/store-writes.ts';

/** An asynchronous call with all its attempts, or an optional call that has failed. */
export interface SideCallRecord {
  readonly kind: 'async' | 'optional';
  readonly key: string;
  readonly endpoint: string;
  readonly caller: string;
  /** The incarnation of the caller. */
  readonly life: number;
  /** The first node of the callee. */
  readonly callee: string;
  readonly at: Micros;
  end?: { readonly at: Micros; readonly error: string | undefined };
}

export interface Entry {
  readonly id: string;
  /** The first and the last time at which the ledger saw a call for the request. */
  readonly openedAt: Micros;
  touchedAt: Micros;
  /** The client's operation or, for work that a worker creates, its job. */
  request?: Operation;
  readonly calls: ReceivedCall[];
  /** The number of its calls and commits that are in progress, or whose effect is unknown. */
  openCalls: number;
  /** The rows of its transactions. */
  rows?: StoreWrite[];
  /** The attempts of workers to process its messages. */
  jobs?: Operation[];
  sideCalls?: SideCallRecord[];
  /** Its events that an event handler has finished with. */
  handled?: { readonly handler: string; readonly id: string }[];
}

export const hasFailed = ({ request }: Entry): boolean => request?.outcome === 'fail' || request?.outcome === 'info';

export const isAmong = (id: string, nodes: readonly NodeRef[]): boolean => nodes.some((node) => node.id === id);

/** Returns the calls from other nodes to `nodes`. */
export const callsTo = ({ calls }: Entry, nodes: readonly NodeRef[]): readonly ReceivedCall[] =>
  calls.filter(({ node, caller }) => isAmong(node, nodes) && !isAmong(caller, nodes));

export const jobsFrom = ({ jobs = [] }: Entry, queue: NodeRef): readonly Operation[] =>
  jobs.filter(({ key }) => key === queue.id);

export const overlapsFault = ({ invokedAt, completedAt }: Operation, { faults }: RunView): boolean =>
  faults.some(({ at, until }) => at <= completedAt && invokedAt <= until);
