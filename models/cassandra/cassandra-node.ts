/**
 * A node of a Cassandra-style store (Lakshman and Malik, "Cassandra: a decentralized structured storage system", 2010;
 * Apache Cassandra 4). It reuses the ring, hints, SSTables and Merkle trees of models/dynamo, and adds replicas per
 * data centre, a consistency level per request, and last-write-wins values.
 *
 * Guarantees: a read sees the last write acknowledged before it, and no later read returns anything older, if (1) the
 * read and write levels overlap, (2) timestamps increase in write order (one writer per row, or clock skew below the
 * gap between writes), and (3) replicas acknowledge only after fsync. Of two concurrent writes, one is lost. A deleted
 * row stays deleted if no message is delayed for longer than gc_grace, and either no replica misses the deletion for
 * longer than gc_grace or only repaired tombstones are purged.
 *
 * Files: placement (replication-strategy.ts), levels (consistency-level.ts), versions and tie-breaking
 * (row-versions.ts), requests (coordinate-write.ts, coordinate-read.ts, coordinate-find.ts), materialised views
 * (views.ts), deletions (tombstones.ts), repair (repair.ts).
 *
 * Simplifications: each node detects failures from its own calls, not by gossip. Reads
 * fetch whole rows, not digests. There are no lightweight transactions.
 */
import { checkOptions, defineModel, type Actor, type Flow, byName } from '../../sim/internal.ts';
import type { ComponentProtocol, ComponentRequest, ComponentResponse } from '../base/component-request.ts';
import { comparingSteps } from '../dynamo/anti-entropy.ts';
import { rounds } from '../dynamo/background.ts';
import { groupFlush, recoveredTables } from '../storage/commit-log.ts';
import { booted, phaseOf, requireServing } from '../dynamo/dynamo-state.ts';
import { noTables, type Recovered } from '../storage/cell-state.ts';
import { responseOf, type Written } from '../dynamo/generic-requests.ts';
import { maintenanceFlows, startMaintenance } from '../dynamo/maintenance.ts';
import { replyTo, withPlan } from '../dynamo/ring-plan.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { handOff } from '../dynamo/hinted-handoff.ts';
import { initialMembers } from '../dynamo/membership.ts';
import { keepSorted } from '../storage/sorted-cells.ts';
import type { CassandraProtocol } from './cassandra-protocol.ts';
import {
  CASSANDRA_OPTIONS,
  cassandraSettings,
  type CassandraOptions,
  type CassandraSettings,
} from './cassandra-settings.ts';
import type { CassandraContext, CassandraState } from './cassandra-state.ts';
import { find, ownMatches } from './coordinate-find.ts';
import { own, read } from './coordinate-read.ts';
import { keepCopy, write, type RowCopy } from './coordinate-write.ts';
import { holds, mark, repair } from './repair.ts';
import { compact } from './tombstones.ts';
import { ownSection, readView } from './views.ts';
import { DYNAMO_VOCABULARY } from '../dynamo/dynamo-wording.ts';

/**
 * Creates a node of a Cassandra-style store with tunable consistency levels, read repair, hinted handoff and
 * tombstones.
 * @throws ConfigError if an option is invalid.
 */
export function cassandraNode(options: CassandraOptions): Actor<CassandraState, CassandraProtocol & ComponentProtocol> {
  checkOptions(options, CASSANDRA_OPTIONS, 'cassandra');
  const settings = cassandraSettings(options);
  return defineModel<CassandraState, CassandraProtocol & ComponentProtocol>({
    role: 'replica',
    vocabulary: DYNAMO_VOCABULARY,
    init: (ctx) => withPlan(begun(noTables(), settings), settings, ctx),
    recover: (disk, ctx) => withPlan(begun(recoveredTables(disk, settings, ctx), settings), settings, ctx, disk),
    start({ broken }, ctx) {
      if (!broken) begin(settings, ctx);
    },
    on: {
      ...comparingSteps(settings),
      repaired: (state, request) => mark(state, request),
    },
    flows: {
      write: (request, ctx) => write(request, settings, ctx),
      read: (request, ctx) => read(request, settings, ctx),
      holds: (request, ctx) => holds(request, settings, ctx),
      *fetch(request, ctx) {
        requireServing(ctx.state);
        return replyTo(request, yield* own(request.key, settings, ctx), ctx);
      },
      *store(copy, ctx) {
        requireServing(ctx.state);
        yield* keepCopy(copy as RowCopy, settings, ctx);
        return replyTo(copy, undefined, ctx);
      },
    },
    optionalFlows: {
      ...maintenanceFlows(settings),
      ask: (asked, ctx) => ask(asked, settings, ctx),
      find: (request, ctx) => find(request, settings, ctx),
      matches: (request, ctx) => ownMatches(request, settings, ctx),
      view: (request, ctx) => readView(request, settings, ctx),
      section: ({ begins }, ctx) => ownSection(begins, settings, ctx),
    },
    timers: {
      compaction(state, ctx) {
        ctx.setTimer('compaction', settings.compactEvery);
        if (!state.broken) compact(state, settings, ctx);
      },
      ...groupFlush(settings),
    },
    phase: phaseOf,
  });
}

/** Serves a component request. Rows hold their values in the same form as the cells of a Dynamo node. */
function* ask(asked: ComponentRequest, settings: CassandraSettings, ctx: CassandraContext): Flow<ComponentResponse> {
  const { op, operation = newIdempotencyKey(ctx), key = operation, value = operation } = asked;
  if (op === 'read') {
    const row = yield* read({ key, level: settings.readLevel }, settings, ctx);
    return { ...responseOf(ctx), value: (row.value as Written | null)?.value ?? null };
  }
  const written: Written = { value, at: ctx.clock.wall };
  yield* write({ key, value: written, level: settings.writeLevel }, settings, ctx);
  return responseOf(ctx);
}

/** Returns the initial state. The boot number is constant, because versions do not depend on it. */
const begun = (tables: Recovered, { members }: CassandraSettings): CassandraState => ({
  ...booted(1, initialMembers(members), tables),
  ready: true,
  lastTimestamp: 0,
  downSince: byName(),
  repaired: byName(),
});

function begin(settings: CassandraSettings, ctx: CassandraContext): void {
  const { fsync, groupEvery, compactEvery, handOffEvery, repairEvery } = settings;
  ctx.spawn(keepSorted(settings, ctx));
  startMaintenance(settings, ctx);
  if (fsync === 'group') ctx.setTimer('flush', groupEvery);
  ctx.setTimer('compaction', compactEvery);
  if (handOffEvery !== undefined) ctx.spawn(rounds(handOffEvery, ctx, () => handHintsOver(settings, ctx)));
  if (repairEvery !== undefined) ctx.spawn(rounds(repairEvery, ctx, () => repair(settings, ctx)));
}

function* handHintsOver(settings: CassandraSettings, ctx: CassandraContext): Flow {
  // The node may have been paused since the last compaction, so drop expired hints first.
  ctx.update((state) => compact(state, settings, ctx));
  yield* handOff(settings, ctx);
}
