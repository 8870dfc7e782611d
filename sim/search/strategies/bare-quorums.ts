/**
 * The part of a storm in which each broadcast reaches only a random majority, or sometimes fewer nodes. Some bugs need
 * successive majorities that barely overlap. Light random loss seldom produces them, and heavy loss stops the protocol.
 *
 * Responses and the messages of clients are spared, so that the protocol keeps making progress. The result is a `loss`
 * and a `reorder` fault, each with a list of messages.
 */
import { valueAt } from '../../base/collections.ts';
import type { LiveFaults, OpenList } from '../../faults/inject/live-faults.ts';
import { Arena } from '../../faults/nemesis/arena.ts';
import { idsOf } from '../../faults/nemesis/generator.ts';
import { allowsKinds } from '../../faults/nemesis/limits.ts';
import { logUniform, type Setting } from '../../faults/nemesis/targeted-arena.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import { loss, reorder } from '../../faults/constructors/index.ts';
import { RandomStream } from '../../random/stream.ts';
import { EventKind } from '../../world/event-kind.ts';
import type { Node } from '../../world/node.ts';
import type { NodeStep } from '../../world/steps.ts';
import type { World } from '../../world/world.ts';
import { messageKind, noteBroadcasts, SMALLEST_GROUP, type FanOuts } from './broadcasts.ts';
import type { QuorumMix, StormMix } from './storm-mix.ts';

export type BroadcastSurvey = (peers: ReadonlySet<string>) => FanOuts;

/** Each kind of message has its own probabilities. */
interface Odds {
  /** All copies of a broadcast are late. */
  readonly late: number;
  /** A broadcast reaches less than a majority. */
  readonly few: number;
  /** A message that is no broadcast is lost. */
  readonly single: number;
}

type Fate = 'loss' | 'reorder' | undefined;

const MAX_MESSAGES = 1_000;
/** The share of the storms that bare quorums replace. They take most from those with only a bad network, which are similar. */
const SHARES = { network: 0.75, others: 0.1 } as const;

/** Returns the nodes between which the profile and the limits allow a kind of fault. */
function peersFor(kind: NonNullable<Fate>, { topology, limits, profile }: Setting): readonly NemesisNode[] {
  const arena = new Arena(topology, limits, profile.unrestricted);
  if (!profile.families.includes(kind) || !arena.offers(kind) || !allowsKinds(limits, [{ kind }])) return [];
  return arena.targets(kind).filter(({ role }) => role !== 'client');
}

/** Returns bare quorums for about a quarter of the mixes. Programs get none, because their messages are only bytes. */
export function sampleQuorums(setting: Setting, mix: StormMix, survey: BroadcastSurvey): QuorumMix | undefined {
  const random = new RandomStream(mix.seed, 'quorums');
  // They replace all other faults, including those that a measurement of timing needs.
  if (setting.limits.stressed !== undefined) return undefined;
  if (!random.chance(mix.parts.every((part) => part === 'network') ? SHARES.network : SHARES.others)) return undefined;
  const { nodes } = setting.topology;
  const peers = peersFor('loss', setting);
  const roles = [...new Set(peers.map(({ role }) => role))];
  const hasGroup = roles.some((role) => nodes.filter((node) => node.role === role).length >= SMALLEST_GROUP);
  if (mix.most === 0 || nodes.some(({ hasProcess }) => hasProcess) || !hasGroup) return undefined;
  return {
    delay: logUniform(random, Math.ceil(mix.length / 3), mix.length),
    mostMessages: MAX_MESSAGES,
    fanOuts: () => survey(new Set(idsOf(peers))),
  };
}

/** Returns the bare quorums of a mix, if the scenario broadcasts. */
export const quorumsOf = ({ quorums }: StormMix): QuorumMix | undefined =>
  quorums !== undefined && quorums.fanOuts().size > 0 ? quorums : undefined;

export class BareQuorums {
  private readonly setting: Setting;
  private readonly mix: StormMix & QuorumMix;
  private readonly random: RandomStream;
  private readonly peers: ReadonlySet<string>;
  /** A message's fate is due before the rest of its step is known, so the last broadcast of its kind predicts that. */
  private readonly fanOuts: Map<string, number>;
  private readonly odds = new Map<string, Odds>();
  /** The fates of the messages that the current step has yet to send, by kind. */
  private readonly pending = new Map<string, Fate[]>();
  private affected = 0;

  constructor(setting: Setting, mix: StormMix & QuorumMix, random: RandomStream) {
    this.setting = setting;
    this.mix = mix;
    this.random = random;
    this.peers = new Set(idsOf(peersFor('loss', setting)));
    this.fanOuts = new Map(mix.fanOuts());
  }

  get isDone(): boolean {
    return this.affected >= this.mix.mostMessages;
  }

  begin(live: LiveFaults, { network, nodes, messages }: World): void {
    const affect = this.addFaults(live);
    const onSend: typeof network.onSend = (sender, receiver, kind, message, index): void => {
      const from = nodes[sender] as Node;
      const to = nodes[receiver] as Node;
      if (kind === EventKind.response || from === to || !this.peers.has(from.id)) return;
      const fate = this.nextFate(from, messages.names[message] as string, to);
      // A stream that waits for a retransmission already delays the message. Further losses would stop it.
      if (fate === undefined || network.link(from, to).backlog.length > 0) return;
      if (affect[fate]?.(from, to, index) === true) this.affected++;
    };
    network.onSend = onSend;
  }

  step(step: NodeStep): void {
    if (this.pending.size === 0) return;
    this.pending.clear();
    noteBroadcasts(step, this.peers, this.fanOuts);
  }

  private addFaults(live: LiveFaults): Partial<Record<NonNullable<Fate>, OpenList>> {
    const { setting, mix } = this;
    const { heal, minDuration, maxDuration } = setting.limits;
    const length = Math.min(maxDuration, heal - mix.from);
    const at = this.random.between(mix.from, heal - length);
    const between = (ends: readonly string[]) => ({ at, from: ends, to: ends, probability: 1 });
    const peers = [...this.peers];
    if (peers.length < 2) return {};
    const lose = live.addOpenList(loss({ ...between(peers), id: 'F1', for: length }));
    // The last delayed message must arrive before the time for recovery starts.
    const arena = new Arena(setting.topology, setting.limits, setting.profile.unrestricted);
    const window = arena.whole(Math.min(mix.delay, Math.floor(length / 2), setting.limits.timing.delay ?? Infinity), 0);
    const sending = Math.min(length, heal - at - window);
    const ends = idsOf(peersFor('reorder', setting));
    if (mix.most < 2 || ends.length < 2 || window === 0 || sending < minDuration) return { loss: lose };
    const delay = reorder({ ...between(ends), id: 'F2', for: sending, window });
    return { loss: lose, reorder: live.addOpenList(delay) };
  }

  private nextFate(from: Node, name: string, to: Node): Fate {
    const kind = messageKind(from, name, to);
    const fates = valueAt(this.pending, kind, () => []);
    if (fates.length === 0) fates.push(...this.sampleFates(kind, from.role === to.role));
    return fates.pop();
  }

  private sampleFates(kind: string, isSenderMember: boolean): readonly Fate[] {
    const { random } = this;
    // The mix's seed chooses these, so that a second search has the same ones.
    const odds = valueAt(this.odds, kind, () => sampleOdds(new RandomStream(this.mix.seed, kind)));
    const receivers = this.fanOuts.get(kind);
    if (receivers === undefined) return [random.chance(odds.single) ? 'loss' : undefined];
    const needed = isSenderMember ? (receivers + 1) >> 1 : (receivers >> 1) + 1;
    const reached = random.chance(odds.few) ? random.int(needed) : needed;
    const fate = random.chance(odds.late) ? 'reorder' : undefined;
    return random.shuffle(Array.from({ length: receivers }, (_, i): Fate => (i < reached ? fate : 'loss')));
  }
}

const sampleOdds = (random: RandomStream): Odds => ({
  late: random.pick([0, 0.3, 0.5]),
  few: random.pick([0, 0.3, 0.7]),
  single: random.pick([0, 0.3, 0.7]),
});
