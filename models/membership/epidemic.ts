/**
 * Epidemic dissemination of updates (Demers et al. 1987): rumour mongering for speed, and anti-entropy for reliability.
 *
 * Rumour mongering (rumour-mongering.ts) sends new updates to random members until most seem to have them. Anti-entropy
 * never stops: every few rounds, a member compares its full state with a random peer and sends what the peer lacks
 * (push), fetches what it lacks itself (pull), or both. Anti-entropy alone reaches n members in log₂ n + ln n rounds
 * with push, in fewer with pull, and in log₃ n + O(ln ln n) with both. As long as any two members can occasionally
 * communicate, every update that one member retains reaches all of them.
 *
 * Updates are immutable and held only in memory. A member that crashes loses them and recovers them through
 * anti-entropy. Members compare lists of IDs, whereas real systems compare checksums or Merkle trees first.
 */
import {
  checkOptions,
  defineModel,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { checkDirection, type Direction } from './direction.ts';
import { RumourMongering, type HotRumours, type RumourOptions } from './rumour-mongering.ts';

interface EpidemicUpdate {
  readonly id: string;
  readonly value: string;
}

export interface EpidemicProtocol {
  /** Introduces a client's update at this member. */
  publish(update: EpidemicUpdate): void;
  rumours(message: { readonly from: EpidemicRef; readonly updates: readonly EpidemicUpdate[] }): void;
  /** Tells the sender of rumours which of them were new and which were already known. */
  feedback(message: { readonly news: readonly string[]; readonly known: readonly string[] }): void;
  /** Starts an anti-entropy exchange with the IDs of the updates that `from` has. */
  compare(message: { readonly from: EpidemicRef; readonly known: readonly string[]; readonly both: boolean }): void;
  /** Carries the updates that the receiver lacks, and the IDs of those that the sender lacks. */
  updates(message: {
    readonly from: EpidemicRef;
    readonly updates: readonly EpidemicUpdate[];
    readonly lacking: readonly string[];
  }): void;
}

type EpidemicRef = NodeRef<EpidemicProtocol>;

export interface EpidemicState {
  round: number;
  /** All updates that this member has received, by ID. */
  updates: Map<string, string>;
  hot: HotRumours;
}

export interface EpidemicOptions {
  /** All members of the group. */
  readonly nodes: readonly EpidemicRef[];
  /**
   * The duration of one round.
   * @defaultValue `'1s'`
   */
  readonly period?: Duration;
  /**
   * The rumour mongering settings, or `false` to use only anti-entropy.
   * @defaultValue Feedback and a counter, with k = 4.
   */
  readonly rumours?: RumourOptions | false;
  /**
   * The anti-entropy settings. With `false`, only rumours are used, so some members may never receive an update.
   * @defaultValue Push-pull every 10 rounds.
   */
  readonly antiEntropy?: { readonly every: number; readonly direction: Direction } | false;
  /**
   * Whether members start their rounds at random offsets instead of simultaneously.
   * @defaultValue `true`
   */
  readonly stagger?: boolean;
}

const EPIDEMIC_OPTIONS: OptionFields<EpidemicOptions> = {
  nodes: 'a list of nodes',
  period: true,
  rumours: true,
  antiEntropy: true,
  stagger: true,
};

type EpidemicContext = Context<EpidemicState>;

/**
 * Creates a member that spreads updates by gossip, using rumour mongering and anti-entropy. Its counters are
 * `rumours-sent` (one per update in a message) and `exchanges`.
 * @throws ConfigError if an option is invalid.
 */
export function epidemic(options: EpidemicOptions): Actor<EpidemicState, EpidemicProtocol> {
  checkOptions(options, EPIDEMIC_OPTIONS, 'epidemic');
  const { nodes, rumours = {}, antiEntropy = { every: 10, direction: 'push-pull' }, stagger = true } = options;
  const period = parsePeriod(options.period ?? '1s', 'epidemic.period');
  if (antiEntropy !== false) checkAntiEntropy(antiEntropy);
  const mongering = rumours === false ? undefined : new RumourMongering(rumours);
  return defineModel<EpidemicState, EpidemicProtocol>({
    role: 'member',
    vocabulary: { activities: ['spreading'] },
    init: () => ({ round: 0, updates: new Map(), hot: new Map() }),
    start(_state, ctx) {
      ctx.setTimer('round', stagger ? ctx.random.between(1, period) : period);
    },
    on: {
      publish: (state, update) => void take(state, update, mongering),
      rumours(state, { from, updates }, ctx) {
        const news = updates.filter((update) => take(state, update, mongering)).map(({ id }) => id);
        if (mongering?.feedback !== true) return;
        const known = updates.flatMap(({ id }) => (news.includes(id) ? [] : [id]));
        ctx.send(from, 'feedback', { news, known });
      },
      feedback(state, { news, known }, ctx) {
        for (const id of news) mongering?.told(state.hot, id, true, ctx.random);
        for (const id of known) mongering?.told(state.hot, id, false, ctx.random);
      },
      compare(state, { from, known, both }, ctx) {
        const has = new Set(known);
        const lacking = both ? known.filter((id) => !state.updates.has(id)) : [];
        const updates = updatesOf(
          state,
          [...state.updates.keys()].filter((id) => !has.has(id)),
        );
        if (updates.length + lacking.length > 0)
          ctx.send(from, 'updates', { from: ctx.self as EpidemicRef, updates, lacking });
      },
      updates(state, { from, updates, lacking }, ctx) {
        for (const update of updates) take(state, update, mongering);
        if (lacking.length === 0) return;
        const wanted = updatesOf(state, lacking);
        ctx.send(from, 'updates', { from: ctx.self as EpidemicRef, updates: wanted, lacking: [] });
      },
    },
    timers: {
      round(state, ctx) {
        ctx.setTimer('round', period);
        state.round++;
        if (nodes.length < 2) return;
        if (mongering !== undefined && state.hot.size > 0) gossip(state, another(nodes, ctx), mongering, ctx);
        if (antiEntropy === false || state.round % antiEntropy.every !== 0) return;
        ctx.count('exchanges');
        reconcile(state, another(nodes, ctx), antiEntropy.direction, ctx);
      },
    },
    phase: ({ hot }) => (hot.size > 0 ? 'spreading' : 'member'),
  });
}

/** Picks another member uniformly at random. If a member picks itself, it takes the last one instead. */
function another(nodes: readonly EpidemicRef[], ctx: EpidemicContext): EpidemicRef {
  const drawn = nodes[ctx.random.int(nodes.length - 1)] as EpidemicRef;
  return drawn.id === ctx.self.id ? (nodes.at(-1) as EpidemicRef) : drawn;
}

function checkAntiEntropy(options: Exclude<EpidemicOptions['antiEntropy'], false | undefined>): void {
  checkOptions(options, { every: 'a number of rounds', direction: 'a direction' }, 'epidemic.antiEntropy');
  const { every, direction } = options;
  wholeNumber(every, 'epidemic.antiEntropy.every', {}, 'an integer number of rounds');
  checkDirection(direction, 'epidemic.antiEntropy.direction');
}

/** Stores an update and returns whether it was new. */
function take(state: EpidemicState, { id, value }: EpidemicUpdate, mongering: RumourMongering | undefined): boolean {
  if (state.updates.has(id)) return false;
  state.updates.set(id, value);
  if (mongering !== undefined) state.hot.set(id, 0);
  return true;
}

const updatesOf = (state: EpidemicState, ids: readonly string[]): EpidemicUpdate[] =>
  ids.flatMap((id) => {
    const value = state.updates.get(id);
    return value === undefined ? [] : [{ id, value }];
  });

/** Sends all hot rumours to one member. */
function gossip(state: EpidemicState, to: EpidemicRef, mongering: RumourMongering, ctx: EpidemicContext): void {
  const ids = [...state.hot.keys()];
  ctx.count('rumours-sent', ids.length);
  ctx.send(to, 'rumours', { from: ctx.self as EpidemicRef, updates: updatesOf(state, ids) });
  if (!mongering.feedback) for (const id of ids) mongering.told(state.hot, id, false, ctx.random);
}

function reconcile(state: EpidemicState, to: EpidemicRef, direction: Direction, ctx: EpidemicContext): void {
  const from = ctx.self as EpidemicRef;
  const ids = [...state.updates.keys()];
  // A push sends everything, because the peer's list is unknown and requesting it would be a pull.
  if (direction !== 'push') ctx.send(to, 'compare', { from, known: ids, both: direction === 'push-pull' });
  else if (ids.length > 0) ctx.send(to, 'updates', { from, updates: updatesOf(state, ids), lacking: [] });
}
