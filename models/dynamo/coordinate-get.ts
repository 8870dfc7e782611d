/**
 * The read path (Dynamo, sections 4.3, 4.5 and 5). The coordinator queries the first N reachable nodes of the
 * preference list. It merges the first R responses and returns the siblings and their context. Once all nodes have
 * responded, it updates the stale owners (read repair).
 */
import { CallError, copyOf, type Flow } from '../../sim/index.ts';
import type { Reading } from '../versioning/versioning.ts';
import { consult, keep, keepDurably, knownCell, OWN } from '../storage/cell-tables.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { ownersOf, requireServing, spendServiceTime, type DynamoContext } from './dynamo-state.ts';
import { gather, type Answer } from './gather.ts';
import { callPeer, targetsFor } from './reachability.ts';
import { onCurrentRing } from './ring-plan.ts';
import { gatherSpeculatively } from './speculative-read.ts';
import { formatCell } from './dynamo-wording.ts';

type IsKnown = (value: unknown) => boolean;

export const get = (key: string, settings: DynamoSettings, ctx: DynamoContext, isKnown?: IsKnown): Flow<Reading> =>
  onCurrentRing(ctx, () => readQuorum(key, { ...settings, ...settings.forReads }, ctx, isKnown));

function* readQuorum(key: string, settings: DynamoSettings, ctx: DynamoContext, isKnown?: IsKnown): Flow<Reading> {
  requireServing(ctx.state);
  const { targets } = targetsFor(key, settings, ctx);
  const nodes = targets.map(({ node }) => node);
  const fetch = (node: string): Flow<unknown> => fetchFrom(node, key, settings, ctx);
  const needed = Math.min(settings.readQuorum, targets.length);
  const repair = settings.readRepair ? (all: Answers) => readRepair(key, all, settings, ctx) : undefined;
  const answers = yield* settings.speculativeRetry === undefined
    ? gather(
        nodes.map((node) => ({ node, flow: fetch(node) })),
        needed,
        settings.maxWait,
        ctx,
        repair,
      )
    : gatherSpeculatively([{ nodes, needed }], fetch, settings, ctx, repair);
  if (settings.readRepair === 'blocking') yield* repairQuorum(key, answers, settings, ctx);
  const { values, context } = settings.versioning.read(together(answers, settings), isKnown);
  ctx.narrator?.say(
    `reads ${key} and finds ${answers.map(({ from, reply }) => `${formatCell(reply, settings)} on ${from}`).join(', ')}`,
  );
  return { values, context };
}

type Answers = readonly Answer<unknown>[];

const together = (answers: Answers, { versioning }: DynamoSettings): unknown =>
  answers.reduce((merged, { reply }) => versioning.merge(merged, reply), versioning.empty);

function* fetchFrom(node: string, key: string, settings: DynamoSettings, ctx: DynamoContext): Flow<unknown> {
  if (node !== ctx.self.id) return yield* callPeer(node, 'fetch', { key }, settings, ctx);
  if (settings.speculativeRetry !== undefined) yield* spendServiceTime(settings, ctx);
  yield* consult(key, settings, ctx);
  return copyOf(knownCell(ctx.state, key, settings));
}

/** Stores the result on the nodes that have answered with less, so that a later quorum cannot return an older value. */
function* repairQuorum(key: string, answers: Answers, settings: DynamoSettings, ctx: DynamoContext): Flow {
  const cell = together(answers, settings);
  for (const { from, reply } of answers) {
    if (settings.versioning.compare(reply, cell) === 'equal') continue;
    ctx.narrator?.say(`starts a read repair of ${key} on ${from}`);
    if (from === ctx.self.id) yield* keepDurably(OWN, { key, cell }, settings, ctx);
    else yield* callPeer(from, 'store', { key, cell }, settings, ctx);
  }
}

/** Performs read repair: updates each stale owner independently. An owner that fails now is repaired later. */
function* readRepair(key: string, answers: Answers, settings: DynamoSettings, ctx: DynamoContext): Flow {
  const { versioning } = settings;
  const cell = together(answers, settings);
  const owners = ownersOf(key, ctx.state, settings);
  for (const { from, reply } of answers) {
    if (!owners.includes(from) || versioning.compare(reply, cell) === 'equal') continue;
    ctx.count('read repairs');
    ctx.narrator?.say(`starts a read repair of ${key} on ${from}`);
    try {
      if (from === ctx.self.id) ctx.update((state) => keep(state, OWN, key, cell, settings, ctx));
      else yield* callPeer(from, 'store', { key, cell }, settings, ctx);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
    }
  }
}
