/** Sends each sequence once, so that the checks know its normal behaviour, and then repeats it while faults may occur. */
import { KeyedRandom, type Micros } from '../../../sim/index.ts';
import type { RequestSequence } from '../../../sim/world/clients/request-sequence.ts';
import type { LoadSchedule } from '../load/options.ts';
import { isServerFailure, succeeded } from '../sessions/exchange.ts';
import { SECOND } from '../sessions/session.ts';
import type { Shared } from '../sessions/shared.ts';
import { all, type Task } from '../sessions/task.ts';
import { Player, STEP_PAUSE } from './player.ts';
import type { SequenceStep } from './to-steps.ts';
import { hostOf, Party, type Service } from './visitor.ts';

/** The least number of passes in the time for faults, and the longest mean time between two, for three users or fewer. */
const PASSES = 24;
const MAX_PAUSE: Micros = 800_000;

/** How much of a sequence a pass must send. A sequence moves on to the next whenever its operation is rejected. */
const EXTENTS = ['operation', 'all steps', 'new user'] as const;

interface Turn {
  readonly sequence: RequestSequence;
  readonly player: Player;
  /** The index of the step for the sequence's own operation. Only reads follow it. */
  readonly main: number;
  extent: number;
  hasWorked: boolean;
}

class ReplayingUser {
  private readonly services: readonly Service[];
  private readonly shared: Shared;
  private readonly load: LoadSchedule;
  private readonly random: KeyedRandom;
  private readonly turns: readonly Turn[];
  private party: Party;

  constructor(services: readonly Service[], sequences: readonly RequestSequence[], load: LoadSchedule, user: number) {
    const { shared } = services[0] as Service;
    this.services = services;
    this.shared = shared;
    this.load = load;
    this.random = new KeyedRandom(shared.transport.ctx.random.seed, `workload/${shared.log.machine}/gaps`).at(user);
    this.party = new Party(services);
    this.turns = sequences.map((sequence) => {
      const steps = sequence.steps as unknown as readonly SequenceStep[];
      const method = sequence.route.replace(/ .*/, ' ');
      const own = steps.findLastIndex(({ request }) => request.toUpperCase().startsWith(method));
      const main = own < 0 ? steps.length - 1 : own;
      const player = new Player(services, steps, this.party);
      return { sequence, player, main, extent: method === 'DELETE ' ? 1 : 0, hasWorked: false };
    });
  }

  /** Without `warmsUp`, another user has sent the same sequence. With `think`, the load never rests. */
  *run(warmsUp: boolean): Task {
    const { shared, turns } = this;
    const { world, transport, settings } = shared;
    const { from, until } = settings.hasThink ? { from: 0, until: Infinity } : (turns[0] as Turn).sequence;
    for (const turn of warmsUp ? turns : []) yield* this.pass(turn, true);
    yield* transport.sleep(from - world.now);
    const span = Math.min(until, shared.until) - world.now;
    const users = Math.min(this.load.workload.users, 3);
    const mean = Math.min(users * Math.min(MAX_PAUSE, span / PASSES), span / (1.5 * turns.length));
    const pause = (time: Micros): Task => {
      const usual = settings.hasThink ? this.load.workload.think(this.random) : time * (0.5 + this.random.next());
      return transport.sleep(Math.max(1, usual / transport.ctx.load.rate));
    };
    yield* transport.sleep(mean * this.random.next());
    for (let n = 0; world.now < until && !shared.isOver; n++) {
      let hasPaused = false;
      // The load's own steps may be many, so they are spread over the time for faults.
      const think = (): Task => {
        hasPaused = true;
        return pause(Math.min(mean / 2, span / (settings.steps.length + 1)));
      };
      const turn = turns[n % turns.length] as Turn;
      yield* this.pass(turn, false, think);
      yield* hasPaused ? transport.sleep(STEP_PAUSE) : pause(mean);
    }
  }

  private *pass(turn: Turn, isFirst: boolean, think?: () => Task): Task {
    const { player, main, sequence } = turn;
    const [step] = sequence.steps as unknown as readonly SequenceStep[];
    if (step === undefined) return yield* this.visit(sequence, think);
    const service = player.serviceOf(step);
    if (!(yield* this.party.enter(service)) || (EXTENTS[turn.extent] === 'new user' && turn.hasWorked)) {
      const party = new Party(this.services);
      if (yield* party.enter(service)) this.party = party;
    }
    const from = turn.extent === 0 && turn.hasWorked && player.party === this.party ? main : 0;
    player.party = this.party;
    const exchange = (yield* player.play(from, isFirst))[main];
    if (exchange === undefined || isServerFailure(exchange)) return;
    if (succeeded(exchange)) yield* player.readBack(main);
    else if (turn.hasWorked && exchange.status !== 429) turn.extent = Math.min(turn.extent + 1, EXTENTS.length - 1);
    turn.hasWorked ||= succeeded(exchange);
  }

  /** A new user signs up, runs the load's own steps, and leaves. */
  private *visit({ route }: RequestSequence, think: (() => Task) | undefined): Task {
    const service = this.services.find((one) => route.endsWith(` at ${hostOf(one)}`)) ?? (this.services[0] as Service);
    const visitor = new Party(this.services).visitor();
    visitor.think = think;
    yield* visitor.sessionOn(service);
    if (service.shared.limits.size === 0) yield* visitor.leave();
  }
}

export function* replay(services: readonly Service[], sequences: readonly RequestSequence[], load: LoadSchedule): Task {
  const { users } = load.workload;
  const { transport } = (services[0] as Service).shared;
  yield* all(
    Array.from({ length: sequences.length === 0 ? 0 : users }, function* (_, user): Task {
      const own = sequences.filter((_one, at) => at % users === user);
      const shared = sequences[user % sequences.length] as RequestSequence;
      // The first user finds out how to log in, which saves the others its failed attempts.
      yield* transport.sleep(((user / users) * SECOND) / 2);
      yield* new ReplayingUser(services, own.length > 0 ? own : [shared], load, user).run(own.length > 0);
    }),
  );
}
