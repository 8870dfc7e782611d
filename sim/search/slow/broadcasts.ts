/**
 * The two styles that decide, for each broadcast, which nodes get it when. Random delays and losses seldom give the orders that
 * quorum protocols are vulnerable to, and heavy ones stop the protocol. Responses are spared, so that it keeps making progress.
 */
import { ms, type Micros } from '../../base/time.ts';
import { linkDelay, loss, reorder } from '../../faults/constructors/index.ts';
import type { OpenList } from '../../faults/inject/live-faults.ts';
import { idsOf } from '../../faults/nemesis/generator.ts';
import { weightedIndex } from '../../faults/nemesis/step-kinds.ts';
import { logUniform } from '../../faults/nemesis/targeted-arena.ts';
import { RandomStream } from '../../random/stream.ts';
import { messageKind, noteBroadcasts, type Broadcast } from './pace.ts';
import { targetsFor, type Sending, type Stage, type Watcher } from './slow-mix.ts';
import { mix } from '../../random/mix.ts';
import { type Node } from '../../world/nodes/node.ts';

/** The list that a message joins, if any. */
type Fate = OpenList | undefined;

/** Decides the fates of the messages of one kind that a step sends. `broadcast` is undefined if they are single ones. */
type Rule = (broadcast: Broadcast | undefined, first: Sending) => (to: Node) => Fate;

/** `ruleOf` gets a stream that the mix's seed gives to a kind of message, so that a second search treats it alike. */
function watcherOf({ pace, seed, world }: Stage, ruleOf: (odds: RandomStream, kind: string) => Rule): Watcher {
  // A message's fate is due before the rest of its step is known, so the last broadcast of its kind predicts that.
  const broadcasts = new Map(pace.broadcasts);
  const rules = new Map<string, Rule>();
  const ofStep = new Map<string, ReturnType<Rule>>();
  return {
    sending(message): void {
      const { from, to, name, index } = message;
      if (name === undefined) return;
      const kind = messageKind(from, name, to);
      const rule = rules.getOrInsertComputed(kind, () => ruleOf(new RandomStream(seed, kind), kind));
      const fate = ofStep.getOrInsertComputed(kind, () => rule(broadcasts.get(kind), message))(to);
      // A stream that waits for a retransmission already delays the message. Further losses would stop it.
      if (fate !== undefined && world.network.link(from, to).backlog.length === 0) fate(from, to, index);
    },
    step(step): void {
      if (ofStep.size === 0) return;
      ofStep.clear();
      noteBroadcasts(step, broadcasts);
    },
  };
}

/**
 * The orders in which a kind of broadcast arrives. For a few timeouts at a time, all senders have the same *odd* member. It then has
 * what the others lack, and a majority may or may not include it.
 */
const ORDERS = ['odd first', 'odd last', 'any first'] as const;
/** The share of the storms in which only one kind reaches the odd member first, and the others tend to miss it. */
const ONE_KIND = 0.7;

/** A broadcast reaches one node long before the others, or one node after them. */
export function lateBroadcasts(stage: Stage): Watcher {
  const { setting, arena, scale, from, until, random } = stage;
  const ends = idsOf(targetsFor({ family: 'delay', kind: 'link-delay' }, setting));
  const delayedBy = (wanted: Micros): Fate => {
    const extra = arena.whole(Math.min(wanted, Math.floor((until - from) / 2)), 1);
    // The last delayed message must arrive before the time for recovery starts.
    return stage.addList(linkDelay({ at: from, for: until - from - extra, from: ends, to: ends, extra }));
  };
  const own = new RandomStream(stage.seed, 'delays');
  const long = delayedBy(own.between(Math.ceil(0.6 * scale), Math.ceil(0.95 * scale)));
  const short = delayedBy(logUniform(own, ms(2), Math.max(ms(2), Math.ceil(scale / 4))));
  const period = scale * own.between(2, 10);
  const oddAmong = (members: readonly number[]): number => {
    const salt = mix(Math.floor(stage.world.now / period));
    return members.reduce((odd, one) => (mix(salt ^ one) > mix(salt ^ odd) ? one : odd));
  };
  const kinds = [...stage.pace.broadcasts];
  const leading = own.chance(ONE_KIND) && kinds[weightedIndex(own, kinds, ([, { count }]) => Math.sqrt(count))]?.[0];
  return watcherOf(stage, (odds, kind) => {
    const order = leading ? (kind === leading ? 'odd first' : 'odd last') : odds.pick(ORDERS);
    return (broadcast) => {
      if (broadcast === undefined) return () => undefined;
      const { members } = broadcast;
      const odd = order === 'any first' ? random.pick(members) : oddAmong(members);
      if (order === 'odd last')
        return random.chance(0.5) ? (to) => (to.index === odd ? short : undefined) : () => undefined;
      const fate = random.chance(order === 'odd first' ? 0.9 : 0.5) ? long : short;
      return (to) => (to.index === odd ? undefined : fate);
    };
  });
}

/**
 * A broadcast reaches only a random majority, or sometimes fewer nodes. Some bugs need successive majorities that barely overlap.
 * The messages of clients are spared.
 */
export function bareQuorums(stage: Stage): Watcher {
  const { setting, arena, from, until, random } = stage;
  const on = (kind: 'loss' | 'reorder') => {
    const ends = idsOf(targetsFor({ family: kind, kind }, setting).filter(({ role }) => role !== 'client'));
    return ends.length < 2 ? undefined : { at: from, from: ends, to: ends, probability: 1 };
  };
  const links = { loss: on('loss'), reorder: on('reorder') };
  const lost = links.loss && stage.addList(loss({ ...links.loss, for: until - from }));
  const window = arena.whole(Math.min(stage.scale, Math.floor((until - from) / 2)), 1);
  const late = links.reorder && stage.addList(reorder({ ...links.reorder, for: until - from - window, window }));
  return watcherOf(stage, (odds) => {
    const lateShare = odds.pick([0, 0.3, 0.5]);
    const fewShare = odds.pick([0, 0.3, 0.7]);
    const singleShare = odds.pick([0, 0.3, 0.7]);
    return (broadcast, first) => {
      if (broadcast === undefined) return () => (random.chance(singleShare) ? lost : undefined);
      const { receivers } = broadcast;
      const needed = first.from.role === first.to.role ? (receivers + 1) >> 1 : (receivers >> 1) + 1;
      const reached = random.chance(fewShare) ? random.int(needed) : needed;
      const fate = random.chance(lateShare) ? late : undefined;
      const fates = random.shuffle(Array.from({ length: receivers }, (_, i) => (i < reached ? fate : lost)));
      let sent = 0;
      return () => fates[sent++ % receivers];
    };
  });
}
