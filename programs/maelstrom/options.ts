/** The options of `maelstrom()`. They are Maelstrom's flags, with the same units and defaults. */
import type { Fault } from '../../sim/index.ts';
import type { TOPOLOGIES } from './workloads/topology-names.ts';

export const NEMESES = ['partition', 'kill', 'pause'] as const;
export const LATENCY_DISTRIBUTIONS = ['constant', 'uniform', 'exponential'] as const;

export interface MaelstromOptions {
  /** The name of the workload, such as `echo`, `broadcast` or `lin-kv`. */
  readonly workload: string;
  /** The node's program: a JavaScript, TypeScript or `.wasm` file, or a Go package. It is relative to the scenario file. */
  readonly bin: string | URL;
  /**
   * The program's command-line arguments.
   * @defaultValue `[]`
   */
  readonly args?: readonly string[];
  /**
   * The number of nodes, which are named `n0`, `n1` and so on.
   * @defaultValue Five nodes, named `n1` to `n5`.
   */
  readonly nodeCount?: number;
  /**
   * The time for which clients send requests, in seconds.
   * @defaultValue `60`
   */
  readonly timeLimit?: number;
  /**
   * The approximate number of requests per second, of all clients together.
   * @defaultValue `5`
   */
  readonly rate?: number;
  /**
   * The number of clients, or a multiple of the number of nodes, such as `'2n'`.
   * @defaultValue `'1n'`
   */
  readonly concurrency?: number | string;
  /**
   * The mean latency of messages between nodes and services, in milliseconds. It does not apply to clients.
   * @defaultValue `0`
   */
  readonly latency?: number;
  /**
   * The distribution of the latency.
   * @defaultValue `'constant'`
   */
  readonly latencyDist?: (typeof LATENCY_DISTRIBUTIONS)[number];
  /**
   * The kinds of fault that a run injects and a search generates.
   * @defaultValue `[]`
   */
  readonly nemesis?: readonly (typeof NEMESES)[number][];
  /**
   * The mean time between the start and the end of a fault, and between faults, in seconds.
   * @defaultValue `10`
   */
  readonly nemesisInterval?: number;
  /**
   * The neighbours that the `broadcast` workload suggests to the nodes.
   * @defaultValue `'grid'`
   */
  readonly topology?: (typeof TOPOLOGIES)[number];
  /**
   * The consistency models that transactions must satisfy.
   * @defaultValue `['strict-serializable']`
   */
  readonly consistencyModels?: readonly string[];
  /**
   * The fraction of operations that must succeed, or `'total'` for all.
   * @defaultValue No requirement.
   */
  readonly availability?: number | 'total';
  /**
   * The number of keys that are in use at a time.
   * @defaultValue It depends on the workload.
   */
  readonly keyCount?: number;
  /**
   * The maximum number of reads and writes in a transaction.
   * @defaultValue `4`
   */
  readonly maxTxnLength?: number;
  /**
   * The number of writes after which a key is retired.
   * @defaultValue `16`
   */
  readonly maxWritesPerKey?: number;
  /**
   * The maximum number of messages between servers per operation. Maelstrom has no such flag.
   * @defaultValue No limit.
   */
  readonly maxMsgsPerOp?: number;
  /**
   * The maximum median of the stable latencies of `broadcast` and `g-set`, in milliseconds. Maelstrom has no such flag.
   * @defaultValue No limit.
   */
  readonly maxMedianLatency?: number;
  /**
   * The maximum stable latency of `broadcast` and `g-set`, in milliseconds. Maelstrom has no such flag.
   * @defaultValue No limit.
   */
  readonly maxLatency?: number;
  /**
   * The number of messages between servers after which the run stops as undecided. It replaces the detection of message
   * storms, so a large value lets a chatty solution run to the end. Maelstrom has no such flag.
   * @defaultValue A budget that grows with the numbers of nodes and operations.
   */
  readonly maxMessages?: number;
  /**
   * The name of the scenario.
   * @defaultValue `maelstrom-` and the name of the workload.
   */
  readonly name?: string;
  /**
   * The seed of a run that does not specify one.
   * @defaultValue The name of the scenario.
   */
  readonly seed?: string;
  /**
   * Returns the faults to inject, such as those of a regression test that a search has printed.
   * @defaultValue Random faults of the kinds in `nemesis`.
   */
  readonly faults?: () => readonly Fault[];
}
