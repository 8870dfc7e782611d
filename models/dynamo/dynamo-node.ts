/**
 * A node of a Dynamo-style store (DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007). All
 * nodes are identical and perform every role.
 *
 * The guarantees assume that hinted handoff, read repair and anti-entropy are on, that versioning keeps concurrent
 * updates (dottedVersionVectors), and that replicas acknowledge only after fsync. An acknowledged put is not lost
 * unless W of the nodes that acknowledged it fail permanently before the others catch up. Once the replicas can
 * communicate, they converge on a state that contains or supersedes the put. A put is accepted as long as any W nodes
 * are reachable. A get may miss the last put even if R + W > N, because two sloppy quorums need not overlap.
 *
 * Files: versions (models/versioning), placement (preference-list.ts), writes and reads (coordinate-put.ts,
 * coordinate-get.ts), outages (reachability.ts, hinted-handoff.ts), divergence (anti-entropy.ts, merkle-tree.ts),
 * ring membership (membership.ts, resizing.ts), storage (commit-log.ts, sorted-cells.ts).
 *
 * Simplifications: every value fits in one message, and old membership entries are never removed.
 */
import {
  CallError,
  checkOptions,
  copyOf,
  defineModel,
  ms,
  type Actor,
  type DiskView,
  type Flow,
} from '../../sim/internal.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { comparingSteps, compareWith } from './anti-entropy.ts';
import { othersIn, peerAt, rounds } from './background.ts';
import { consult, keepDurably, knownCell, OWN } from '../storage/cell-tables.ts';
import { durable, groupFlush, recoveredTables } from '../storage/commit-log.ts';
import { get } from './coordinate-get.ts';
import { coordinate, put } from './coordinate-put.ts';
import type { DynamoProtocol, StoreRequest } from './dynamo-protocol.ts';
import { DYNAMO_OPTIONS, dynamoSettings, type DynamoOptions, type DynamoSettings } from './dynamo-settings.ts';
import { noTables } from '../storage/cell-state.ts';
import {
  booted,
  phaseOf,
  requireServing,
  spendServiceTime,
  type DynamoContext,
  type DynamoState,
} from './dynamo-state.ts';
import { ask } from './generic-requests.ts';
import { handOff } from './hinted-handoff.ts';
import { maintenanceFlows, startMaintenance } from './maintenance.ts';
import { changeMember, initialMembers, reconcileMembers, ringOf, type Members } from './membership.ts';
import { callPeer } from './reachability.ts';
import { replyTo, withPlan } from './ring-plan.ts';
import { keepSorted } from '../storage/sorted-cells.ts';
import { recoverLog } from '../base/recover-log.ts';
import { DYNAMO_VOCABULARY, formatCell } from './dynamo-wording.ts';

// Only the last record of these logs is used, so a torn write falls back to the previous record.
const BOOTS = 'boots';
const MEMBERSHIP = 'membership';
const BOOT_AGAIN = ms(100);

/**
 * Creates a node of a Dynamo-style store with sloppy quorums, hinted handoff, read repair and Merkle-tree anti-entropy.
 * @throws ConfigError if an option is invalid.
 */
export function dynamoNode(options: DynamoOptions): Actor<DynamoState, DynamoProtocol & ComponentProtocol> {
  checkOptions(options, DYNAMO_OPTIONS, 'dynamo');
  const settings = dynamoSettings(options);
  return defineModel<DynamoState, DynamoProtocol & ComponentProtocol>({
    role: 'replica',
    vocabulary: DYNAMO_VOCABULARY,
    init: (ctx) => withPlan(booted(1, initialMembers(settings.members), noTables()), settings, ctx),
    recover(disk, ctx) {
      const members = lastOf<Members>(MEMBERSHIP, disk, ctx) ?? initialMembers(settings.members);
      const state = booted((lastOf<number>(BOOTS, disk, ctx) ?? 0) + 1, members, recoveredTables(disk, settings, ctx));
      return withPlan(state, settings, ctx, disk);
    },
    start(_state, ctx) {
      ctx.spawn(boot(settings, ctx));
      if (settings.fsync === 'group') ctx.setTimer('flush', settings.groupEvery);
    },
    on: stepsOf(settings),
    flows: {
      get: ({ key }, ctx) => get(key, settings, ctx),
      put: (request, ctx) => put(request, settings, ctx),
      *coordinate(request, ctx) {
        yield* spendServiceTime(settings, ctx);
        return yield* coordinate(request, settings, ctx);
      },
      *fetch(request, ctx) {
        const { key } = request;
        requireServing(ctx.state);
        yield* spendServiceTime(settings, ctx);
        yield* consult(key, settings, ctx);
        ctx.narrator?.say(`has ${formatCell(knownCell(ctx.state, key, settings), settings)} for ${key}`);
        return replyTo(request, copyOf(knownCell(ctx.state, key, settings)), ctx);
      },
      store: (request, ctx) => store(request, settings, ctx),
      *change({ node, status }, ctx) {
        ctx.update((state) => learn(state, changeMember(copyOf(state.members), node, status), ctx));
        yield* durable({ ...settings, fsync: 'always' }, ctx);
      },
    },
    optionalFlows: { ...maintenanceFlows(settings), ask: (asked, ctx) => ask(asked, settings, ctx) },
    timers: groupFlush(settings),
    phase: phaseOf,
  });
}

function lastOf<T>(file: string, disk: DiskView, ctx: DynamoContext): T | undefined {
  return recoverLog<T>(file, disk, ctx).at(-1);
}

const stepsOf = (settings: DynamoSettings): NonNullable<Actor<DynamoState, DynamoProtocol>['on']> => ({
  gossip(state, { members }, ctx) {
    requireServing(state);
    learn(state, reconcileMembers(state.members, members), ctx);
    return copyOf(state.members);
  },
  ...comparingSteps(settings),
});

/** Adopts a membership history and logs it. */
function learn(state: DynamoState, members: Members, ctx: DynamoContext): void {
  if (members === state.members) return;
  requireServing(state);
  ctx.disk.append(MEMBERSHIP, members);
  state.members = copyOf(members);
  state.ring = ringOf(members);
}

function* store(request: StoreRequest, settings: DynamoSettings, ctx: DynamoContext): Flow<unknown> {
  const { key, cell, hintFor = OWN } = request;
  requireServing(ctx.state);
  yield* spendServiceTime(settings, ctx);
  yield* keepDurably(hintFor === ctx.self.id ? OWN : hintFor, { key, cell }, settings, ctx);
  ctx.narrator?.say(
    `receives ${key} = ${formatCell(cell, settings)}${hintFor === OWN || hintFor === ctx.self.id ? '' : ` as a hint for ${hintFor}`}`,
  );
  return replyTo(request, undefined, ctx);
}

/** Makes the boot number durable, then starts serving and starts the background tasks. */
function* boot(settings: DynamoSettings, ctx: DynamoContext): Flow {
  if (ctx.state.broken) return;
  while (!ctx.state.ready) {
    try {
      ctx.disk.append(BOOTS, ctx.state.boot);
      yield* syncOrStop(ctx, (state) => void (state.broken = true));
      ctx.update((state) => void (state.ready = true));
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (ctx.state.broken) return;
      // The disk is full.
      yield* ctx.sleep(BOOT_AGAIN);
    }
  }
  const { antiEntropyEvery, handOffEvery, gossipEvery } = settings;
  ctx.spawn(keepSorted(settings, ctx));
  startMaintenance(settings, ctx);
  if (settings.resizing === undefined) ctx.spawn(rounds(gossipEvery, ctx, () => gossip(settings, ctx)));
  if (handOffEvery !== undefined) ctx.spawn(rounds(handOffEvery, ctx, () => handOff(settings, ctx)));
  if (antiEntropyEvery !== undefined)
    ctx.spawn(rounds(antiEntropyEvery, ctx, (n) => compareWith(peerAt(n, ctx), settings, ctx)));
}

/** Exchanges membership histories with a member picked at random. */
function* gossip(settings: DynamoSettings, ctx: DynamoContext): Flow {
  try {
    const members = copyOf(ctx.state.members);
    const theirs = yield* callPeer(ctx.random.pick(othersIn(ctx)), 'gossip', { members }, settings, ctx);
    ctx.update((state) => learn(state, reconcileMembers(state.members, theirs), ctx));
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
  }
}
