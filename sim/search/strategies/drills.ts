/**
 * Drills are sequences of severe faults on the calls of programs. A search tries each before it repeats one.
 *
 * A leak, a duplicate or an uncaught error stays visible, so a drill has many faults. A later fault can release a stuck
 * client, so the drills end in different ways. A restart erases a client's broken state, so few of them kill it.
 */
import { Arena } from '../../faults/nemesis/arena.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import type { Setting } from '../../faults/nemesis/targeted-arena.ts';
import type { RandomStream } from '../../random/stream.ts';
import { CALL_MOVES } from './call-moves.ts';

export interface Stage {
  readonly move: keyof typeof CALL_MOVES;
  /** The fault's length, as a share of the time for faults. The default is the shortest length. */
  readonly share?: number;
  /** Takes the length from one of the timers of the call's ends instead, if the fault can outlast any. */
  readonly outlasts?: 'longest' | 'any';
  /** Whether a first stage starts shortly after the first call of any kind, instead of waiting for a chosen one. */
  readonly isEarly?: true;
  /**
   * Keeps the link of the previous fault. `reconnect` aims at one of the first calls after it,
   * `during` starts shortly before it ends, and `end` starts as it ends.
   */
  readonly follows?: 'reconnect' | 'during' | 'end';
  /** Whether it waits for the gap between two durable writes of a request, and for another pair than earlier stages. */
  readonly isBetweenWrites?: true;
  /** Whether the load rises during the fault, so that requests queue for the client's connections when it ends. */
  readonly fillsPool?: true;
}

export interface Sequence {
  readonly stages: readonly Stage[];
  /** The share of the time without faults that passes before the first stage. */
  readonly lateness: number;
  /** Whether writes are split throughout, if the limits allow another fault. */
  readonly splits: boolean;
  /** If set, all stages are on one link: the one with this number, modulo the number of links. */
  readonly focus?: number;
}

/** The way in which the primary of a replicated service fails. */
type Failover = 'pause' | 'crash';
type Drill = readonly Stage[] | Failover;

const times = (count: number, ...stages: Stage[]): Stage[] => Array.from({ length: count }, () => stages).flat();

/**
 * The first drills cover the commonest triggers of crashes and hangs: resets, a late response, a restart, and a long
 * silence. They alternate with those of wrong results: pauses, slow links and closed sessions.
 */
const drills = (): readonly Drill[] => [
  [
    { move: 'loseResponse' },
    ...times(2, { move: 'loseRequest', follows: 'reconnect' }),
    { move: 'breakResponse', share: 0.1 },
    { move: 'holdResponse', share: 0.3 },
    { move: 'stopServer', share: 1 },
  ],
  'pause',
  [
    { move: 'crashServer', share: 0.8 },
    { move: 'killServer', share: 1, follows: 'end' },
  ],
  [
    { move: 'pauseWork', share: 0.45 },
    { move: 'pauseClient', share: 0.4 },
  ],
  [
    { move: 'killClient' },
    { move: 'pauseWork', share: 0.3 },
    { move: 'holdResponse', share: 0.3 },
    { move: 'crashServer', share: 0.1 },
  ],
  times(3, { move: 'slowResponses', share: 0.9 }),
  [{ move: 'killServer', share: 1 }],
  [
    { move: 'holdResponse', fillsPool: true },
    ...times(3, { move: 'closeSession', follows: 'reconnect' }),
    { move: 'closeSession' },
    ...times(2, { move: 'holdResponse', share: 0.25 }),
  ],
  [
    { move: 'loseRequest' },
    ...times(2, { move: 'loseRequest', follows: 'reconnect' }),
    ...times(5, { move: 'breakResponse', share: 0.1 }),
  ],
  [
    { move: 'slowResponses', share: 0.8 },
    ...times(2, { move: 'loseResponse' }, { move: 'loseResponse', follows: 'reconnect' }),
    { move: 'loseRequest' },
    { move: 'pauseServer', share: 0.3, follows: 'reconnect' },
  ],
  times(8, { move: 'killClient' }),
  times(2, { move: 'holdResponse', share: 0.2 }, { move: 'holdRequest', share: 0.2 }),
  times(2, ...times(3, { move: 'loseResponse' }), { move: 'loseRequest' }),
  times(4, { move: 'holdResponse', share: 0.08 }, { move: 'loseRequest', follows: 'during' }),
  [...times(2, { move: 'fillDisk', share: 0.1 }), ...times(6, { move: 'crashWriter' })],
  [
    { move: 'killServer', share: 0.35 },
    { move: 'crashServer', share: 0.3 },
  ],
  [{ move: 'cut', share: 1 }],
  'crash',
  [
    { move: 'loseRequest' },
    { move: 'pauseServer', share: 0.6, follows: 'end' },
    { move: 'crashServer', follows: 'end' },
  ],
  [
    { move: 'loseRequest' },
    { move: 'breakResponse', share: 0.2, follows: 'end' },
    ...times(3, { move: 'resetIdle' }, { move: 'loseRequest', follows: 'reconnect' }),
  ],
  times(3, { move: 'stopServer', share: 0.05 }, { move: 'killServer', follows: 'reconnect' }),
  times(4, { move: 'closeOnRequest' }, { move: 'closeSession', follows: 'reconnect' }),
];

/** The first drills spread over all links. The others stay on one, because a deep bug needs several faults there. */
const SPREAD_DRILLS = 8;

/** With sessions, whose checks see partial writes, one drill in this many interrupts requests between their writes. */
const GAP_PERIOD = 4;

/** Returns the profiles that take turns for drills: the widest, and those that add moves. */
export function drillTurns(profiles: readonly NemesisProfile[]): readonly NemesisProfile[] {
  const movesOf = ({ families }: NemesisProfile) =>
    Object.values(CALL_MOVES).filter(({ family }) => families.includes(family));
  const widest = profiles.toSorted((a, b) => movesOf(b).length - movesOf(a).length);
  const turns = widest.filter((profile, i) => {
    const covered = widest
      .slice(0, i)
      .flatMap((one) => (one.unrestricted === profile.unrestricted ? movesOf(one) : []));
    return movesOf(profile).some((move) => !covered.includes(move));
  });
  return turns.length > 0 ? turns : profiles;
}

/** Repeats a random pair of moves, of which the second hits the recovery from the first. */
function pairedStages(families: NemesisProfile['families'], random: RandomStream): Stage[] {
  const moves = (Object.keys(CALL_MOVES) as Stage['move'][]).filter((move) =>
    families.includes(CALL_MOVES[move].family),
  );
  const stage = (): Stage => ({ move: random.pick(moves), share: random.pick([0, 0.03, 0.1, 0.25]) });
  return times(4, stage(), { ...stage(), follows: random.pick(['reconnect', 'reconnect', 'end'] as const) });
}

function offeredFamilies({ topology, limits, profile }: Setting): NemesisProfile['families'] {
  const arena = new Arena(topology, limits, profile.unrestricted);
  return profile.families.filter((family) => arena.offers(family));
}

/** Returns a drill without the stages that the setting excludes. After the first round, starts, lengths and endings vary. */
export function drillAt(turn: number, setting: Setting, random: RandomStream): Sequence | Failover {
  const { topology, limits, profile } = setting;
  const arena = new Arena(topology, limits, profile.unrestricted);
  const families = offeredFamilies(setting);
  const seeksGaps = families.includes('loss') && topology.nodes.some(({ hasSessions }) => hasSessions === true);
  if (seeksGaps && turn % GAP_PERIOD === 0)
    return { stages: times(8, { move: 'loseRequest', isBetweenWrites: true }), lateness: 0, splits: false };
  const k = seeksGaps ? turn - Math.ceil(turn / GAP_PERIOD) : turn;
  const possible = drills().flatMap((drill): Drill[] => {
    if (typeof drill === 'string')
      return families.includes(drill) && arena.failoverTargets(drill).length > 0 ? [drill] : [];
    const stages = drill.filter(({ move }) => families.includes(CALL_MOVES[move].family));
    return stages.length > 0 ? [stages] : [];
  });
  const drill = possible[k] ?? (possible.length === 0 ? [] : random.pick(possible));
  if (typeof drill === 'string') return drill;
  if (k < SPREAD_DRILLS && k < possible.length) return { stages: drill, lateness: 0, splits: k < 2 };
  if (k < possible.length || drill.length === 0) return { stages: drill, lateness: 0, splits: false, focus: k };
  if (random.chance(0.5))
    return { stages: pairedStages(families, random), lateness: 0.3 * random.next(), splits: false, focus: k };
  const count = random.pick([drill.length, random.between(1, drill.length)]);
  const stages = drill
    .slice(0, count)
    .map((stage) => ({ ...stage, share: (stage.share ?? 0) * random.pick([0.1, 0.3, 1, 1, 2]) }));
  return { stages, lateness: 0.8 * random.next(), splits: random.chance(0.3), focus: k };
}

/** The moves that keep one end of a call waiting. Partitions have only one move, so it has two turns. */
const TIMER_MOVES: readonly Stage['move'][] = [
  'cut',
  'pauseClient',
  'killServer',
  'holdResponse',
  'pauseWork',
  'pauseServer',
  'killClient',
  'cut',
  'stopServer',
  'holdRequest',
  'crashServer',
];

/** Returns a drill with one move, so that no other kind of fault hides the effect of an expired timer. */
export function timerDrillAt(k: number, setting: Setting, random: RandomStream): Sequence {
  const families = offeredFamilies(setting);
  const moves = TIMER_MOVES.filter((move) => families.includes(CALL_MOVES[move].family));
  if (moves.length === 0) return { stages: [], lateness: 0, splits: false };
  const move = moves[k] ?? random.pick(moves);
  const forms: readonly Stage[][] = [
    [{ move, share: 0.6, outlasts: 'longest' }],
    // A short timer leaves time to try several calls.
    times(4, { move, share: 0.15, outlasts: 'any' }),
    // A retry budget is a sum of timers that start only during the fault, so it may need all the time there is.
    [{ move, share: 1, isEarly: true }],
  ];
  const stages = k < moves.length ? (forms[k % forms.length] as Stage[]) : random.pick(forms);
  // Squaring favours early starts, which leave time for long timers.
  const start = random.next();
  return { stages, lateness: start * start, splits: false };
}
