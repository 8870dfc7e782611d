/**
 * Runs a load with `explore`. The loads of one run that have it form one application: the first of them sends the
 * requests of all, so that a user's ids and login work across services.
 */
import { ConfigError, KeyedRandom, type Context, type Micros, type World } from '../../../sim/internal.ts';
import { carrying, EXPLORES, type ExploredSequence } from '../../../sim/world/clients/request-sequence.ts';
import type { Thread } from '../../node/runtime/thread.ts';
import { secretsOf } from '../../secrets/run-secrets.ts';
import { databasesIn } from '../load/databases.ts';
import type { LoadSchedule } from '../load/options.ts';
import { tablesOf } from '../openapi/catalogue.ts';
import { Keys } from '../openapi/keys.ts';
import { collectSources } from '../rows/source-words.ts';
import { SessionEngine } from '../sessions/engine.ts';
import { discoveredBy, recogniseAuth } from '../sessions/learning.ts';
import { SECOND } from '../sessions/session.ts';
import type { SessionSettings } from '../sessions/settings.ts';
import { routeOf } from '../sessions/step-resources.ts';
import { startTask, type Task } from '../sessions/task.ts';
import { explainUnreached } from './blockers.ts';
import { Explorer } from './explorer.ts';
import { Player } from './player.ts';
import { openLogin } from './promotion.ts';
import { replay } from './replay.ts';
import { isOpenEnded, SequenceSession } from './sequence-session.ts';
import { nameOf, SequenceCutter } from './sequences.ts';
import { Unblocker } from './unblocker.ts';
import type { Service } from './visitor.ts';

/** Once one service is ready, the others are left out after this time. */
const PATIENCE: Micros = 15 * SECOND;
/** The shares of the remaining time after which exploring and proving stop. */
const SHARES = { exploring: 0.55, proving: 0.9 };
/** The same for the time limit of a search, which must leave time for experiments. */
const SEARCH_SHARES = { exploring: 0.4, proving: 0.6 };
/** The virtual time for the exploration of a search. Only waits for rate limits come near it. */
const OPEN_END: Micros = 24 * 3600 * SECOND;

const applications = new WeakMap<World, ExploringEngine[]>();

/** Returns an explorer whose first user has tried to log in, if necessary with prepared rows. */
function* enter(services: readonly Service[], isLate: () => boolean): Task<Explorer> {
  const explorer = new Explorer(services, isLate);
  for (const service of services) yield* explorer.party.enter(service);
  const visitor = explorer.party.visitor();
  const closed = services.find(
    ({ shared: { settings, auth } }) =>
      settings.prepareRows && auth.has('signUp') && !(settings.account ?? settings.loginSteps),
  );
  if (visitor.isLoggedIn || closed === undefined || !isOpenEnded(closed.shared.world)) return explorer;
  return (yield* openLogin(visitor, closed)) ? new Explorer(services, isLate) : explorer;
}

export class ExploringEngine extends SessionEngine implements Service {
  protected readonly members: ExploringEngine[];
  protected override readonly sessionClass: typeof SequenceSession = SequenceSession;
  private isReady = false;

  constructor(settings: SessionSettings, load: LoadSchedule, world: World, machine: string, folder: string) {
    super(settings, load, world, machine, folder);
    this.members = applications.get(world) ?? [];
    applications.set(world, this.members);
    this.members.push(this);
    const first = this.members[0] as ExploringEngine;
    if (first.pace !== this.pace && world.experiment === undefined)
      throw new ConfigError(
        `${machine}: httpLoad.explore`,
        true,
        `the same users, think, timeout, keepAlive and tls as in ${first.shared.log.machine}, whose users send the requests of all loads that explore`,
      );
    Object.assign(this.reports, { [EXPLORES]: true });
    if (isOpenEnded(world)) collectSources(world);
  }

  protected get isFirst(): boolean {
    return this.members[0] === this;
  }

  /** The settings that only the first load can apply. */
  private get pace(): string {
    const { settings, world } = this.shared;
    const { workload, timeout } = this.load;
    const think = settings.hasThink && workload.think(new KeyedRandom(world.seed, 'pace'));
    return JSON.stringify([workload.users, think, timeout, settings.agent]);
  }

  override start(thread: Thread, ctx: Context<unknown>): void {
    thread.loop.hold(this, true);
    if (!this.isFirst) return;
    for (const member of this.members) {
      member.connect(thread, ctx);
      startTask(member.prepare(), () => (member.isReady = true));
      if (this.shared.world.sequences !== 'explore') member.planAudit();
    }
    startTask(this.run());
  }

  protected override *prepare(): Task {
    yield* super.prepare();
    const { api, discovered } = this.shared;
    if (discovered.ordinary === undefined) return;
    for (const one of api?.operations ?? [])
      if (discovered.ordinary.includes(one.route)) Object.assign(one, { auth: false });
  }

  protected *run(): Task {
    const { world, log } = this.shared;
    const services = yield* this.readyServices();
    const { sequences } = world;
    if (typeof sequences === 'object') {
      for (const { shared } of services) {
        shared.knowledge.keys = new Keys([]);
        shared.isReplaying = true;
      }
      const own = sequences.filter(({ load }) => load === log.machine);
      return yield* replay(services, secretsOf(world).registry.unmask(own), this.load);
    }
    if (isOpenEnded(world)) {
      for (const { shared, load } of services) shared.until = Math.min(load.workload.until, OPEN_END);
      world.exploration.isRunning = () => services.every(({ shared }) => !shared.isOver);
    }
    const explored = yield* this.explore(services);
    delete world.exploration.isRunning;
    if (sequences === 'explore') return void world.explored.push(...carrying(discoveredBy(services), explored));
    const window = { from: world.now, until: Infinity };
    const working = explored.filter(({ rejection }) => rejection === undefined);
    yield* replay(
      services,
      working.map((one) => ({ ...one, ...window })),
      this.load,
    );
  }

  /** The first service stays in the list even if it is not ready, because steps that name no service mean it. */
  protected *readyServices(): Task<ExploringEngine[]> {
    const { members, shared } = this;
    for (let waited = 0; waited < PATIENCE && !members.every(({ isReady }) => isReady);) {
      yield* shared.transport.sleep(SECOND / 20);
      if (members.some(({ isReady }) => isReady)) waited += SECOND / 20;
    }
    return members.filter((one) => one === this || one.isReady);
  }

  protected *explore(all: readonly ExploringEngine[], until = this.shared.until): Task<ExploredSequence[]> {
    const { world } = this.shared;
    const hasDocument = all.some(({ shared }) => shared.api !== undefined);
    const keys = new Keys(hasDocument ? databasesIn(world).flatMap(tablesOf) : []);
    keys.expectsRows = isOpenEnded(world);
    for (const { shared } of all) shared.knowledge.keys = keys;
    const start = world.now;
    const end = isOpenEnded(world) ? Math.min(this.shared.until, OPEN_END) : until;
    let isUnblocking = false;
    // A first pass within the scenario's duration is never cut short, because a search can test nothing without it.
    const isLateFor = (phase: keyof typeof SHARES) => (): boolean =>
      world.now > start + SHARES[phase] * (end - start) ||
      ((isUnblocking || world.now > world.end) && world.exploration.hasUsed?.(SEARCH_SHARES[phase]) === true);
    const services = all.filter(({ isReady }) => isReady);
    const discoveries = services.flatMap(({ shared }) => (shared.settings.explore && shared.discovery) || []);
    for (const discovery of discoveries) discovery.isLearning = true;
    const explorer = yield* (yield* enter(services, isLateFor('exploring'))).explore();
    if (isOpenEnded(world)) {
      isUnblocking = true;
      yield* new Unblocker(explorer).run();
      explorer.accountWrites.conclude();
      isUnblocking = false;
    }
    for (const discovery of discoveries) discovery.isLearning = false;
    for (const { shared } of services) recogniseAuth(shared);
    explainUnreached(explorer, this);
    const others: ExploredSequence[] = [];
    for (const service of services) others.push(...(yield* this.plainSequences(service, explorer)));
    const found = yield* new SequenceCutter(explorer, all, isLateFor('proving')).cut();
    const isOwn = ({ route }: ExploredSequence): boolean => route.startsWith('steps');
    // A sign-up such as `POST /users` is also an operation, and a sequence file has each route once.
    const isFound = ({ route }: ExploredSequence): boolean =>
      found.some((one) => one.route === route && !one.rejection);
    return [...others.filter(isOwn), ...found, ...others.filter((one) => !isOwn(one) && !isFound(one))];
  }

  /** Returns the sequences that no document provides: the load's own steps, its sign-up, or a request for its URL. */
  private *plainSequences(service: ExploringEngine, { party, operations }: Explorer): Task<ExploredSequence[]> {
    const { settings, api, proven, hasLoggedIn } = service.shared;
    const sequence = (route: string, steps: ExploredSequence['steps'] = []): ExploredSequence[] => [
      { load: this.shared.log.machine, route: nameOf(route, service, this), steps },
    ];
    if (settings.steps.length > 0) return sequence('steps');
    const [account] = proven.get('signUp') ?? proven.get('login') ?? [];
    const login = settings.loginSteps?.find((one) => 'request' in one);
    const visit = account ? sequence(account.route) : login && hasLoggedIn ? sequence(routeOf(login)) : [];
    if (api !== undefined) return visit;
    const { pathname, search, host } = settings.targets[0] as URL;
    const step = { request: `GET ${pathname}${search}`, ...(service !== this && { service: host }) };
    const [exchange] = yield* new Player([service], [step], party).play(0, false);
    if (exchange?.status === 404 && operations.length > 0) return visit;
    return [...visit, ...sequence(`GET ${pathname}`, [step])];
  }
}
