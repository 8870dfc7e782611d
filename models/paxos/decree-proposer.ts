/** The proposer of single-decree Paxos, which is also the distinguished learner ("Paxos made simple", §2.2 to §2.4). */
import { CallError, reject, type Flow, type NodeRef, type Op, type Waitable } from '../../sim/index.ts';
import { ballotAbove } from './ballots.ts';
import { accept, prepare } from './decree-acceptor.ts';
import {
  decreeOf,
  type DecreeContext,
  type DecreePromise,
  type DecreeProposal,
  type SingleDecreeProtocol,
  type SingleDecreeSettings,
  type SingleDecreeState,
} from './decree-state.ts';

type Acceptor = NodeRef<SingleDecreeProtocol>;

/** Runs ballots until a value is chosen. After `maxWait`, it rejects the request with an indefinite outcome. */
export function* propose(
  { decree, value }: DecreeProposal,
  settings: SingleDecreeSettings,
  ctx: DecreeContext,
): Flow<{ readonly value: string }> {
  const deadline = ctx.clock.monotonic + settings.maxWait;
  for (let attempt = 0; ; attempt++) {
    const chosen = ctx.state.decrees[decree]?.chosen ?? null;
    if (chosen !== null) return { value: chosen };
    if (ctx.clock.monotonic >= deadline)
      throw reject('no-quorum', `${ctx.self.id} gave up on ${decree}`, undefined, false);
    try {
      return { value: yield* ballotFor({ decree, value }, settings, ctx) };
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (ctx.state.broken !== '') throw error;
      // Duelling proposers can preempt each other forever, so back off for a random time (§2.4).
      const most = settings.backoff * (1 << Math.min(attempt, 5));
      if (most > 0) yield* ctx.sleep(1 + ctx.random.int(most));
    }
  }
}

/**
 * Runs both phases of one ballot.
 * @throws CallError if no quorum is reached because of rejections or timeouts.
 */
function* ballotFor(
  { decree, value: own }: DecreeProposal,
  settings: SingleDecreeSettings,
  ctx: DecreeContext,
): Flow<string> {
  const ballot = ctx.update((state) => nextBallot(state, decree, settings, ctx));
  // Persist the proposer's own promise first. Otherwise a crash could make it reuse the ballot.
  const first = yield* prepare({ decree, ballot }, settings, ctx);
  const deadline = settings.attempt;
  const others = settings.nodes.filter(({ id }) => id !== ctx.self.id);
  const promises = yield* ctx.quorum<DecreePromise>(
    settings.prepareQuorum - 1,
    others.map((node) =>
      observeBallot(decree, ctx, ctx.call(node, 'prepare', { decree, ballot }, { timeout: deadline })),
    ),
  );
  const value = bound([first, ...promises]) ?? own;
  const proposal = { decree, ballot, value };
  const ask = (node: Acceptor): Waitable<{ readonly accepted: true }> =>
    node.id === ctx.self.id
      ? accept(proposal, settings, ctx)
      : observeBallot(decree, ctx, ctx.call(node, 'accept', proposal, { timeout: deadline }));
  yield* ctx.quorum(settings.acceptQuorum, settings.nodes.map(ask));
  ctx.note(`${value} is chosen for ${decree} in ballot ${ballot}`);
  ctx.update((state) => {
    decreeOf(state, decree).chosen = value;
  });
  for (const node of others) ctx.send(node, 'learn', { decree, value });
  return value;
}

function nextBallot(
  state: SingleDecreeState,
  decree: string,
  { nodes }: SingleDecreeSettings,
  ctx: DecreeContext,
): number {
  const there = decreeOf(state, decree);
  const place = nodes.findIndex(({ id }) => id === ctx.self.id);
  return ballotAbove(Math.max(there.seen, there.promised), place, nodes.length);
}

/**
 * Returns the value of the highest-numbered vote (§2.2, P2c), or undefined if there is none and the proposer may use
 * its own value.
 */
function bound(promises: readonly DecreePromise[]): string | undefined {
  let highest: DecreePromise['vote'] = null;
  for (const { vote } of promises) if (vote !== null && vote.ballot > (highest?.ballot ?? -1)) highest = vote;
  return highest?.value;
}

/** Awaits a call, and if it is rejected, records the ballot that the next attempt must exceed. */
function* observeBallot<T>(decree: string, ctx: DecreeContext, asked: Op<T>): Flow<T> {
  try {
    return yield* asked;
  } catch (error) {
    const detail = error instanceof CallError ? error.detail : undefined;
    if (typeof detail === 'object' && detail !== null && 'promised' in detail) {
      const promised = Number(detail.promised);
      ctx.update((state) => {
        const there = decreeOf(state, decree);
        there.seen = Math.max(there.seen, promised);
      });
    }
    throw error;
  }
}
