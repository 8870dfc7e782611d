/**
 * The SWIM group membership and failure detection protocol (Das, Gupta and Motivala, DSN 2002).
 *
 * In each protocol period, a member pings one peer. If no ack arrives within the ping timeout, it asks K other members
 * to probe indirectly, so one bad link does not cause a false positive. A peer with no ack by the end of the period
 * becomes suspect, and the suspicion is disseminated. The peer is declared dead unless it refutes the suspicion in time
 * with a higher incarnation. Updates are piggybacked on pings and acks, so the load per member does not depend on the
 * group size.
 *
 * Guarantees: with `probing: 'round-robin'`, every member detects a crash within 2n − 1 of its own periods, regardless
 * of message loss (strong completeness). The first detection takes e/(e − 1) periods on average, and all members learn
 * of it O(log n) periods later. A member that can reach most others is unlikely to be declared dead, and less likely
 * with a larger K and a longer suspicion. An isolated member and the rest of the group declare each other dead: SWIM is
 * not consensus.
 *
 * Extensions, as in memberlist: members periodically exchange their full state, even with dead members (`syncEvery`). A
 * member that is suspected or dead is told so in the next message to it. After a crash, a member learns its incarnation
 * from its peers, so it needs no disk. Suspicions are timed in the observer's own periods, so a pause of the observer
 * causes no false positives.
 */
import { checkOptions, defineModel, type Actor, type Context } from '../../sim/internal.ts';
import { isPresent } from './opinion.ts';
import { nextProbed } from './probe-order.ts';
import { everything, learn, piggybacked, setOpinion, spread } from './swim-dissemination.ts';
import { SWIM_OPTIONS, readSwimOptions, spreadTime, type SwimOptions, type SwimSettings } from './swim-options.ts';
import { copyRef, type SwimProtocol, type SwimRef } from './swim-protocol.ts';
import type { SwimMember, SwimState } from './swim-state.ts';

type SwimContext = Context<SwimState>;

/**
 * Creates a member of a SWIM group, which combines a probing failure detector with gossip of membership updates. Its
 * counters are `probes`, `unanswered`, `refutations` and `declared-dead`.
 * @throws ConfigError if an option is invalid.
 */
export function swim(options: SwimOptions): Actor<SwimState, SwimProtocol> {
  checkOptions(options, SWIM_OPTIONS, 'swim');
  const settings = readSwimOptions(options);
  const tell = (state: SwimState, to: SwimRef, ctx: SwimContext) => carrierTo(to, state, settings, ctx);
  return defineModel<SwimState, SwimProtocol>({
    role: 'member',
    vocabulary: { changing: ['joining'] },
    init: (ctx) =>
      boot(
        settings,
        ctx,
        settings.nodes.some(({ id }) => id === ctx.self.id),
      ),
    recover: (_disk, ctx) => boot(settings, ctx, false),
    start(state, ctx) {
      ctx.setTimer('period', settings.stagger ? ctx.random.between(1, settings.period) : settings.period);
      if (state.status === 'joining')
        syncWith(
          state,
          settings.nodes.filter(({ id }) => id !== ctx.self.id),
          true,
          ctx,
        );
    },
    on: {
      ping(state, { from, number, news }, ctx) {
        if (state.status === 'left') return;
        learn(state, news, settings, ctx);
        ctx.send(from, 'ack', { number, ...tell(state, from, ctx) });
      },
      ack(state, { number, news }, ctx) {
        learn(state, news, settings, ctx);
        if (state.probe?.number === number) state.probe.answered = true;
        const relayed = state.relayed.get(number);
        if (relayed === undefined) return;
        state.relayed.delete(number);
        const asker = copyRef(relayed.asker);
        ctx.send(asker, 'ack', { number: relayed.number, ...tell(state, asker, ctx) });
      },
      pingRequest(state, { from, number, target, news }, ctx) {
        if (state.status === 'left') return;
        learn(state, news, settings, ctx);
        state.number++;
        state.relayed.set(state.number, { asker: from, number, period: state.period });
        ctx.send(target, 'ping', { number: state.number, ...tell(state, target, ctx) });
      },
      sync(state, { from, answer, news }, ctx) {
        if (state.status === 'left') return;
        learn(state, news, settings, ctx);
        if (answer) syncWith(state, [from], false, ctx);
        else if (state.status === 'joining') state.status = 'member';
      },
      leave(state, _message, ctx) {
        state.status = 'left';
        spread(state, ctx.self.id);
        for (const { member, ...opinion } of state.members.values()) {
          const to = copyRef(member);
          if (isPresent(opinion)) ctx.send(to, 'sync', { answer: false, ...tell(state, to, ctx) });
        }
      },
    },
    timers: {
      period: (state, ctx) => beginPeriod(state, settings, ctx),
      indirect: (state, ctx) => askOthers(state, settings, ctx),
    },
    phase: ({ status }) => status,
  });
}

/** Returns the fields that every message to `to` carries: the sender and the piggybacked updates. */
const carrierTo = (to: SwimRef, state: SwimState, settings: SwimSettings, ctx: SwimContext) => ({
  from: ctx.self as SwimRef,
  news: piggybacked(state, to, settings, ctx),
});

/** Returns the initial state, in which all seed members are assumed to be alive. */
function boot({ nodes }: SwimSettings, ctx: SwimContext, belongs: boolean): SwimState {
  const others = nodes.filter(({ id }) => id !== ctx.self.id);
  return {
    status: belongs || others.length === 0 ? 'member' : 'joining',
    incarnation: 0,
    period: 0,
    health: 0,
    probe: undefined,
    number: 0,
    probes: { order: ctx.random.shuffle(others.map(({ id }) => id)), next: 0 },
    members: new Map(
      others.map(({ id, index }) => [
        id,
        { member: { id, index }, status: 'alive', incarnation: 0, suspectedIn: 0 } satisfies SwimMember,
      ]),
    ),
    // A new or restarted member announces itself.
    news: new Map(belongs ? [] : [[ctx.self.id, 0]]),
    relayed: new Map(),
    late: new Map(),
    unanswered: new Map(),
    revision: 0,
  };
}

/** Sends the full membership table to a random one of `partners`. */
function syncWith(state: SwimState, partners: readonly SwimRef[], answer: boolean, ctx: SwimContext): void {
  if (partners.length === 0) return;
  const partner = copyRef(ctx.random.pick(partners));
  ctx.send(partner, 'sync', { from: ctx.self as SwimRef, news: everything(state, ctx), answer });
}

function beginPeriod(state: SwimState, settings: SwimSettings, ctx: SwimContext): void {
  if (state.status === 'left') return;
  state.period++;
  checkProbe(state, settings, ctx);
  ctx.setTimer('period', settings.period * (state.health + 1));
  declareDead(state, settings, ctx);
  for (const [number, { period }] of state.relayed) if (period < state.period - 1) state.relayed.delete(number);
  const { syncEvery } = settings;
  if (state.status === 'joining' || (syncEvery > 0 && state.period % syncEvery === 0)) {
    const known = Array.from(state.members.values()).filter(({ status }) => status !== 'left');
    syncWith(
      state,
      known.map(({ member }) => member),
      true,
      ctx,
    );
  }
  const target = chooseTarget(state, settings, ctx);
  if (target === undefined) return;
  state.number++;
  state.probe = { target: target.id, number: state.number, answered: false };
  ctx.count('probes');
  ctx.send(target, 'ping', { number: state.number, ...carrierTo(target, state, settings, ctx) });
  ctx.setTimer('indirect', settings.pingTimeout * (state.health + 1));
}

function chooseTarget(state: SwimState, { probing }: SwimSettings, ctx: SwimContext): SwimRef | undefined {
  const { probes, members } = state;
  const isRandom = probing === 'random' && probes.order.length > 0;
  const id = isRandom ? ctx.random.pick(probes.order) : nextProbed(probes, ctx.random);
  const member = id === undefined ? undefined : members.get(id)?.member;
  return member && copyRef(member);
}

/** Starts indirect probes if the direct ping has timed out. */
function askOthers(state: SwimState, settings: SwimSettings, ctx: SwimContext): void {
  const { probe } = state;
  if (probe === undefined || probe.answered) return;
  state.late.set(probe.target, (state.late.get(probe.target) ?? 0) + 1);
  state.revision++;
  const target = state.members.get(probe.target)?.member;
  if (target === undefined) return;
  const helpers = ctx.random.shuffle(state.probes.order.filter((id) => id !== probe.target));
  for (const id of helpers.slice(0, settings.indirect)) {
    const helper = state.members.get(id)?.member;
    if (helper === undefined) continue;
    const to = copyRef(helper);
    ctx.send(to, 'pingRequest', {
      number: probe.number,
      target: copyRef(target),
      ...carrierTo(to, state, settings, ctx),
    });
  }
}

/** At the end of a period, suspects the probe's target if no direct or indirect ack has arrived. */
function checkProbe(state: SwimState, settings: SwimSettings, ctx: SwimContext): void {
  const { probe } = state;
  state.probe = undefined;
  if (probe === undefined) return;
  if (probe.answered) {
    state.health = Math.max(0, state.health - 1);
    return;
  }
  ctx.count('unanswered');
  state.health = Math.min(settings.maxHealth, state.health + 1);
  state.unanswered.set(probe.target, (state.unanswered.get(probe.target) ?? 0) + 1);
  state.revision++;
  const target = state.members.get(probe.target);
  if (target?.status !== 'alive') return;
  const { member, incarnation } = target;
  setOpinion(state, { member, incarnation, status: settings.suspicion === 0 ? 'dead' : 'suspect' }, ctx);
}

/** Declares members dead whose suspicion has timed out. */
function declareDead(state: SwimState, settings: SwimSettings, ctx: SwimContext): void {
  const { suspicion = 3 * spreadTime(state.members.size + 1) } = settings;
  for (const { status, member, incarnation, suspectedIn } of state.members.values()) {
    if (status === 'suspect' && state.period - suspectedIn >= suspicion)
      setOpinion(state, { member, incarnation, status: 'dead' }, ctx);
  }
}
