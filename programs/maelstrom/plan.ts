/** Validates the options of a Maelstrom test, and derives everything that its runs have in common. */
import {
  checkOptions,
  ConfigError,
  numberWithin,
  oneOf,
  s,
  wholeNumber,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';
import { LATENCY_DISTRIBUTIONS, NEMESES, type MaelstromOptions } from './options.ts';
import { WORKLOADS } from './workloads/index.ts';
import { TOPOLOGIES } from './workloads/topology-names.ts';
import type { Workload, WorkloadFactory } from './workloads/workload.ts';

/** The time at which operations and faults begin. Operations begin later if the nodes are not ready by then. */
export const START: Micros = s(1);

export interface Plan {
  readonly options: MaelstromOptions;
  readonly workload: Workload;
  readonly nodes: readonly string[];
  readonly concurrency: number;
  readonly rate: number;
  readonly timeLimit: Micros;
  readonly latency: Micros;
  readonly nemesis: readonly (typeof NEMESES)[number][];
  readonly nemesisInterval: Micros;
}

const OPTIONS: OptionFields<MaelstromOptions> = {
  workload: 'the name of a workload, such as echo',
  bin: "the path of the node's program",
  args: true,
  nodeCount: true,
  timeLimit: true,
  rate: true,
  concurrency: true,
  latency: true,
  latencyDist: true,
  nemesis: true,
  nemesisInterval: true,
  topology: true,
  consistencyModels: true,
  availability: true,
  keyCount: true,
  maxTxnLength: true,
  maxWritesPerKey: true,
  maxMsgsPerOp: true,
  maxMedianLatency: true,
  maxLatency: true,
  maxMessages: true,
  name: true,
  seed: true,
  faults: true,
};

const MAX_NODES = 200;
const MAX_CLIENTS = 10_000;
const DAY = 86_400;

/** @throws ConfigError if an option is invalid. */
export function planOf(options: MaelstromOptions): Plan {
  checkOptions(options, OPTIONS, 'maelstrom');
  checkOptional(options);
  const { nodeCount, timeLimit = 60, rate = 5, latency = 0, nemesis = [], nemesisInterval = 10 } = options;
  const name = oneOf(options.workload, Object.keys(WORKLOADS), 'maelstrom.workload');
  const nodes =
    nodeCount === undefined
      ? ['n1', 'n2', 'n3', 'n4', 'n5']
      : Array.from({ length: wholeNumber(nodeCount, 'maelstrom.nodeCount', { max: MAX_NODES }) }, (_, i) => `n${i}`);
  if (!Array.isArray(nemesis)) throw new ConfigError('maelstrom.nemesis', nemesis, "a list, such as ['partition']");
  const seconds = (value: number, field: string, min: number): Micros =>
    Math.round(1e6 * numberWithin(value, `maelstrom.${field}`, { min, max: DAY }, 'a number of seconds'));
  const plan = {
    options,
    nodes,
    concurrency: concurrencyOf(options.concurrency ?? '1n', nodes.length),
    rate: numberWithin(rate, 'maelstrom.rate', { min: 0, max: 100_000 }, 'a number of requests per second'),
    timeLimit: seconds(timeLimit, 'timeLimit', 0.1),
    latency: Math.round(
      1e3 * numberWithin(latency, 'maelstrom.latency', { min: 0, max: 1e6 }, 'a number of milliseconds'),
    ),
    nemesis: [...new Set(nemesis.map((kind) => oneOf(kind, NEMESES, 'maelstrom.nemesis')))],
    nemesisInterval: seconds(nemesisInterval, 'nemesisInterval', 0.01),
  };
  const { topology, consistencyModels, keyCount, maxTxnLength, maxWritesPerKey } = options;
  const workload = (WORKLOADS[name] as WorkloadFactory)({
    nodes,
    concurrency: plan.concurrency,
    latency: plan.latency,
    topology,
    consistencyModels,
    keyCount,
    maxTxnLength,
    maxWritesPerKey,
  });
  return { ...plan, workload };
}

/** Checks the options that are used as they are. */
function checkOptional(options: MaelstromOptions): void {
  const { bin, latencyDist, topology, availability, consistencyModels } = options;
  if ((typeof bin !== 'string' || bin === '') && !(bin instanceof URL))
    throw new ConfigError('maelstrom.bin', bin, OPTIONS.bin);
  if (latencyDist !== undefined) oneOf(latencyDist, LATENCY_DISTRIBUTIONS, 'maelstrom.latencyDist');
  if (topology !== undefined) oneOf(topology, TOPOLOGIES, 'maelstrom.topology');
  if (consistencyModels !== undefined && !Array.isArray(consistencyModels))
    throw new ConfigError('maelstrom.consistencyModels', consistencyModels, "a list, such as ['read-committed']");
  if (availability !== undefined && availability !== 'total')
    numberWithin(availability, 'maelstrom.availability', { min: 0, max: 1 }, "'total' or a fraction");
  for (const field of ['keyCount', 'maxTxnLength', 'maxWritesPerKey', 'maxMessages'] as const)
    if (options[field] !== undefined) wholeNumber(options[field], `maelstrom.${field}`);
  for (const field of ['maxMsgsPerOp', 'maxMedianLatency', 'maxLatency'] as const)
    if (options[field] !== undefined) numberWithin(options[field], `maelstrom.${field}`, { min: 0 });
}

function concurrencyOf(given: number | string, nodeCount: number): number {
  const [, digits, perNode] = /^(\d+)(n?)$/.exec(String(given)) ?? [];
  const count = Number(digits) * (perNode === 'n' ? nodeCount : 1);
  if (count >= 1 && count <= MAX_CLIENTS) return count;
  const expected = `a number of clients from 1 to ${MAX_CLIENTS}, or a multiple of the node count such as 2n`;
  throw new ConfigError('maelstrom.concurrency', given, expected);
}
