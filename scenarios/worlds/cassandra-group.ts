/**
 * A Cassandra-style store with three nodes on three racks of one data centre and a replication factor of three. Each
 * row has one writer, so timestamps from a single increasing source order its writes. Variants differ in consistency
 * levels, timestamps and repair.
 */
import {
  clockOffset,
  crash,
  exponential,
  instantText,
  linearizable,
  ms,
  partitionPartial,
  register,
  s,
  sometimes,
  type Check,
  type Fault,
  type Micros,
  type NemesisLimits,
  type NodeRef,
  type Operation,
} from '../../sim/index.ts';
import {
  cassandraNode,
  networkTopologyStrategy,
  rowClient,
  rowVersions,
  type CassandraOptions,
  type CassandraProtocol,
  type RowClientOptions,
  type Versioning,
} from '../../models/index.ts';
import { HEALING_PROFILES, RECOVERABLE_FAULTS } from './tolerated-faults.ts';
import { restartRecoversData } from './durable-cells.ts';
import type { BuildContext } from './variants.ts';
import { someSuccess } from './stateful-checks.ts';

export interface CassandraGroup {
  readonly nodes: readonly NodeRef<CassandraProtocol>[];
  readonly clients: readonly NodeRef[];
}

type Levels = Pick<RowClientOptions, 'readLevel' | 'writeLevel'>;

export interface CassandraGroupOptions
  extends Levels, Pick<CassandraOptions, 'hintWindow' | 'gcGrace' | 'purge' | 'repairEvery'>, BuildContext {
  readonly timestamps?: 'client' | 'coordinator';
  /**
   * Whether clients delete rows after writing them. If so, more rows are used.
   * @defaultValue `false`
   */
  readonly deletes?: boolean;
}

const ROWS = 16;
/** The memtable is unrealistically small, so that a run has many flushes and compactions for crashes to interrupt. */
const MEMORY_RECORDS = 60;

/** Adds nodes n1…n3 and clients c1…c3. Clients stop one second before the end. */
export function cassandraGroup(options: CassandraGroupOptions): CassandraGroup {
  const { world, duration, readLevel, writeLevel, timestamps = 'client', deletes = false, ...store } = options;
  const nodes = world.refs<CassandraProtocol>('n', 3);
  const places = Object.fromEntries(nodes.map(({ id }, at) => [id, { datacentre: 'east', rack: `rack ${at + 1}` }]));
  const strategy = networkTopologyStrategy({ copies: { east: 3 }, places });
  const actor = cassandraNode({
    nodes,
    strategy,
    places,
    ranges: 4,
    virtualNodes: 8,
    treeDepth: 4,
    memoryRecords: MEMORY_RECORDS,
    timeout: ms(60),
    maxWait: ms(200),
    ...store,
  });
  for (const node of nodes) world.node(node, { actor });
  const rows = deletes ? Array.from({ length: ROWS }, (_, i) => `row-${i + 1}`) : ['x', 'y'];
  const clients = world.refs<Record<never, never>>('c', 3);
  for (const [at, node] of clients.entries()) {
    // c3 only reads.
    const writes = rows.filter((_, i) => i % 2 === at);
    const think = exponential({ mean: ms(deletes ? 100 : 80) });
    const until = duration - s(1);
    const client = {
      nodes,
      timeout: ms(250),
      reads: rows,
      writes,
      readLevel,
      writeLevel,
      timestamps,
      deletes,
      think,
      until,
    };
    world.node(node, { actor: rowClient(client) });
  }
  return { nodes, clients };
}

/** Partitions the third node from the other two, but not from the clients. */
export function partitionThirdNode(
  { nodes: [n1, n2, n3] }: CassandraGroup,
  window: { at: Micros; for: Micros },
): Fault[] {
  if (n1 === undefined || n2 === undefined || n3 === undefined) return [];
  return [
    partitionPartial({
      ...window,
      pairs: [
        [n1, n3],
        [n2, n3],
      ],
    }),
  ];
}

/** Crashes the third node. */
export const crashThirdNode = ({ nodes }: CassandraGroup, window: { at: Micros; for: Micros }): Fault[] => [
  crash({ ...window, node: nodes[2] as NodeRef }),
];

/** Sets the first node's wall clock ahead. */
export const skewFirstClock = (
  { nodes }: CassandraGroup,
  { by, ...window }: { at: Micros; for: Micros; by: Micros },
): Fault[] => [clockOffset({ ...window, node: nodes[0] as NodeRef, by })];

/**
 * The faults under which deleted rows stay deleted. Message delays and clock skew are bounded, because either can
 * resurrect a row if it exceeds gc_grace, which is one second here and ten days in practice.
 */
export const rowsStayDeleted: { readonly profiles: readonly string[]; readonly limits: NemesisLimits } = {
  profiles: HEALING_PROFILES,
  limits: { families: RECOVERABLE_FAULTS, maxClockSkew: '100ms', maxClockDriftPpm: 1_000, maxMessageDelay: '100ms' },
};

export const cassandraGroupChecks = ({ nodes }: CassandraGroup): readonly Check[] => [
  linearizable(register()),
  restartRecoversData(nodes, rowVersions() as Versioning),
  someSuccess('a write is acknowledged', 'write', { roles: ['client'] }),
  someSuccess('a read succeeds', 'read', { roles: ['client'] }),
];

export const deletionChecks = (group: CassandraGroup): readonly Check[] => [
  deletedStaysDeleted(),
  ...cassandraGroupChecks(group),
  sometimes('a row is deleted', ({ operations }) => operations.some((op) => isDeletion(op) && op.outcome === 'ok'), {
    roles: ['client'],
  }),
];

const isDeletion = ({ f, input }: Operation): boolean => f === 'write' && input === null;

/** Checks that no read returns a value for a row whose final deletion was acknowledged before the read began. */
function deletedStaysDeleted(): Check {
  const name = 'a deleted row stays deleted';
  return {
    name,
    kind: 'history',
    promise: 'no read returns a row that was deleted before the read began',
    begin: ({ operations }) => ({
      finish() {
        const deletions = new Map<string, Operation>();
        for (const op of operations) {
          const { key = '' } = op;
          if (isDeletion(op) && op.outcome === 'ok' && !deletions.has(key)) deletions.set(key, op);
        }
        for (const read of operations) {
          const deletion = deletions.get(read.key ?? '');
          if (read.f !== 'read' || read.outcome !== 'ok' || read.output === null) continue;
          if (deletion === undefined || deletion.completed > read.invoked) continue;
          return backAgain(name, deletion, read);
        }
        return { check: name, kind: 'history', status: 'held', message: `${deletions.size} rows were deleted` };
      },
    }),
  };
}

function backAgain(check: string, deletion: Operation, read: Operation) {
  const sentence =
    `${read.client} read ${JSON.stringify(read.output)} from ${read.key} at ${instantText(read.completedAt)} although ` +
    `${deletion.client} had deleted the row, acknowledged at ${instantText(deletion.completedAt)}`;
  const operations = [deletion.id, read.id];
  const witness = { sentence, at: read.completedAt, operations, mandatory: operations };
  return { check, kind: 'history', status: 'violated', message: sentence, witness } as const;
}
