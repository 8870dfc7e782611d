/** Runs executions from the prepared state of a script, and observes their calls and changes. */
import type { Micros, World } from '../../sim/internal.ts';
import type { BuiltRequest, Player } from '../clients/exploration/player.ts';
import { hasMetLimit, isOpenEnded } from '../clients/exploration/sequence-session.ts';
import type { SequenceStep } from '../clients/exploration/to-steps.ts';
import { OTHER_USER, type Service } from '../clients/exploration/visitor.ts';
import { routeTo } from '../clients/load/instances.ts';
import { serviceStatesIn, type ServiceState } from '../clients/load/service-state.ts';
import { needsLogin, succeeded, type Exchange } from '../clients/sessions/exchange.ts';
import { SECOND } from '../clients/sessions/session.ts';
import type { Task } from '../clients/sessions/task.ts';
import { placeholdersIn } from '../clients/sessions/template.ts';
import type { Gate, GatedCall } from '../calls/gate-types.ts';
import { digestOf, usesData } from './calls.ts';
import { NoVerdict, type Habits, type Script, type ScriptStep } from './plan.ts';
import { shapeOf } from './scripts.ts';
import { changesSince, Stages, type ServiceChange, type Stage } from './stages.ts';
import type { Dates } from './times.ts';

/** The silence after which a request without background work has ended. A stub responds within it. */
export const QUIET: Micros = 60_000;
const THROTTLING = { least: 61 * SECOND, most: 16 * 60 * SECOND };

/** What a part of an execution reports. */
export interface Acted {
  /** Those of `a` and `b`, whichever was sent first. */
  readonly exchanges: readonly (Exchange | undefined)[];
  readonly caught?: GatedCall | undefined;
  readonly releasedAt?: Micros;
}

export interface Execution extends Acted {
  readonly start: Micros;
  readonly dates: Dates;
  /** The calls that use data, without and with the idle traffic. */
  readonly calls: readonly GatedCall[];
  readonly allCalls: readonly GatedCall[];
  readonly changes: readonly ServiceChange[];
}

/** The users' logins have expired, so the job must start again. */
export class LoggedOut extends Error {}

/** The requests of one script on one stage. */
interface Bench {
  readonly stage: Stage;
  readonly player: Player;
  readonly requests: Map<ScriptStep, BuiltRequest | undefined>;
  /** Whether a request has got a 429 status even after a pause, so that it is the application's answer. */
  isThrottled: boolean;
}

export const isOk = (exchange: Exchange | undefined): boolean => exchange !== undefined && succeeded(exchange);

const benchOn = (stage: Stage): Bench => ({
  stage,
  player: stage.player.fork(),
  requests: new Map(),
  isThrottled: false,
});

/** The request of a step that only prepares rows. */
const NO_REQUEST = '';
/** The step that logs all users in again, because their tokens may expire during the wait for a rate limit. */
const NEW_LOGINS: ScriptStep = { request: NO_REQUEST };

/**
 * Returns the preparation of a script. The rows of the `tested` requests are part of it, so that they are not among the
 * changes of an execution. Promotions come first, where scripts can share their logins.
 */
function withRowSteps(setup: readonly ScriptStep[], tested: readonly ScriptStep[]): ScriptStep[] {
  const rowSteps = (steps: readonly ScriptStep[], isPromotion: boolean): ScriptStep[] => {
    const all = steps.flatMap(({ rows: given = [], user, service }) => {
      const rows = given.filter((row) => (row.login === true) === isPromotion);
      return rows.length === 0 ? [] : { request: NO_REQUEST, rows, ...(user && { user }), ...(service && { service }) };
    });
    return [...new Map(all.map((step) => [JSON.stringify(step), step])).values()];
  };
  return [...rowSteps([...setup, ...tested], true), ...setup, ...rowSteps(tested, false)];
}

export class Lab {
  readonly services: readonly Service[];
  readonly world: World;
  readonly gate: Gate;
  readonly stores: readonly ServiceState[];
  habits: Habits;
  executions = 0;
  private readonly stages: Stages;
  private setup: readonly ScriptStep[] = [];
  private bench!: Bench;
  private readonly warmedUp = new Set<string>();
  private jobDue: Micros = 0;
  private readonly idleByName = new Map<string, boolean>();

  constructor(services: readonly Service[], gate: Gate, habits: Habits) {
    this.services = services;
    this.world = (services[0] as Service).shared.world;
    this.gate = gate;
    this.habits = habits;
    this.stores = serviceStatesIn(this.world).flatMap(([, state]) => state ?? []);
    this.stages = new Stages(services, this.stores);
  }

  sleep(time: Micros): Task {
    return (this.services[0] as Service).shared.transport.sleep(time);
  }

  learn(habits: Partial<Habits>): void {
    this.habits = { ...this.habits, ...habits };
    this.idleByName.clear();
  }

  note(
    list: 'volatile' | 'volatileKeys' | 'drifting' | 'extending' | 'read' | 'notCaches',
    names: Iterable<string>,
  ): void {
    this.habits = { ...this.habits, [list]: [...new Set([...(this.habits[list] ?? []), ...names])] };
  }

  isWork(call: GatedCall): boolean {
    const key = `${call.component} ${call.name} ${call.detail}`;
    if (!this.idleByName.has(key)) this.idleByName.set(key, this.habits.idle.includes(digestOf(call)));
    return this.idleByName.get(key) === false && usesData(call);
  }

  quietAfter(...steps: Script['b'][]): Micros {
    const quietOf = (step: ScriptStep): Micros =>
      Math.max(this.habits.quiet[shapeOf(step)] ?? 0, step.isTimed ? SECOND : 0);
    return Math.max(QUIET, ...steps.map((step) => (typeof step === 'object' ? quietOf(step) : 0)));
  }

  /** The time within which the timed job of the current execution will have acted. */
  get timeUntilJob(): Micros {
    return Math.max(0, this.jobDue - this.world.now);
  }

  /** Waits until a timed job has acted, and no program has worked for this time. */
  *settle(quiet: Micros): Task {
    const { world, gate } = this;
    if (this.timeUntilJob > 0) yield* this.sleep(this.timeUntilJob);
    const deadline = world.now + 4 * quiet + 10 * SECOND;
    for (let until = world.now + quiet; world.now < Math.min(until, deadline);) {
      const seen = gate.calls.length;
      yield* this.sleep(until - world.now);
      const last = gate.calls.slice(Math.max(0, seen - 1)).findLast((call) => this.isWork(call));
      if (last !== undefined) until = Math.max(until, (last.repliedAt ?? last.at) + quiet);
    }
  }

  /** Waits until the services that the load calls accept connections again. */
  *awaitPrograms(): Task {
    for (const { shared } of this.services)
      for (let i = 0; i < 60 && !(yield* shared.transport.accepts(shared.settings.targets[0] as URL)); i++)
        yield* this.sleep(SECOND);
  }

  *restart(component: string): Task {
    this.gate.restart(component);
    yield* this.sleep(2 * SECOND);
    yield* this.awaitPrograms();
  }

  /** A transaction that a program has left open would block every restore. */
  *endTransactions(): Task {
    const callers = this.gate.calls.filter(({ access }) => access.isPending === true).map(({ component }) => component);
    for (const component of new Set(callers)) yield* this.restart(component);
  }

  /** Runs a task whose changes the next `prepare` undoes. */
  *aside<T>(task: Task<T>): Task<T> {
    this.stages.reset();
    const result = yield* task;
    yield* this.sleep(10 * SECOND);
    return result;
  }

  isToKeys(call: GatedCall): boolean {
    return this.kindOf(call) === 'keys';
  }

  /** Whether a call may hand work to a consumer outside the tables. Without idle traffic, there is no consumer. */
  mayQueue(call: GatedCall): boolean {
    return this.habits.idle.length > 0 && (call.access.mayQueue === true || this.kindOf(call) === 'messages');
  }

  isToTables(call: GatedCall): boolean {
    return this.kindOf(call) === 'tables';
  }

  /** Returns `most`, or the time until a timed job may change the prepared data if that is less. */
  timeUntilExpiry(most: Micros): Micros {
    return Math.max(0, Math.min(most, this.bench.stage.expiresAt - this.world.now));
  }

  hasInstances(step: SequenceStep): boolean {
    const { transport, settings } = this.bench.player.serviceOf(step).shared;
    const { hostname } = settings.targets[0] as URL;
    return settings.targets.length > 1 || routeTo(transport.thread, hostname, () => 0) !== undefined;
  }

  changedKeys(): string[] {
    return this.stages.changedKeys();
  }

  /** Gives the users the cookies that they had at the start of the execution. */
  restoreCookies(): void {
    for (const restore of this.bench.stage.cookies) restore();
  }

  /** Makes the next `prepare` start from the beginning, with new users. */
  logOut(): void {
    this.stages.party = undefined;
  }

  /**
   * Sends the steps that prepare a script, unless their result is already saved. Returns false if a user cannot log in.
   * `pause` is the least time for the jobs of a sign-up.
   */
  *prepare({ setup, a, b, read }: Script, pause = SECOND): Task<boolean> {
    const steps = [...setup, a, ...(typeof b === 'object' ? [b] : []), ...(read ? [read] : [])];
    const isOtherNamed = placeholdersIn(steps).some((name) => name.startsWith(`${OTHER_USER}.`));
    const promoted = placeholdersIn(steps).flatMap((name) => /^promoted\d*(?=\.)/.exec(name)?.[0] ?? []);
    const named = [...(isOtherNamed ? [OTHER_USER] : []), ...promoted];
    const labels = [...new Set([undefined, ...steps.map(({ user }) => user), ...named])];
    const party = yield* this.stages.logIn(labels, () =>
      this.settle(Math.max(pause, ...Object.values(this.habits.quiet))),
    );
    if (this.services.some(({ shared }) => shared.hasLoggedIn) && !party.visitor().isLoggedIn) {
      const last = this.services.flatMap(({ shared }) => shared.log.exchanges.at(-1) ?? []);
      const limited = last.find(({ phase, status }) => phase === 'login' && status === 429)?.request.route;
      const cause =
        limited === undefined ? '' : `, because ${limited} gets status 429 even after a pause: raise its rate limit`;
      this.logOut();
      yield* this.sleep(THROTTLING.most);
      throw new NoVerdict('login-failed', `a new user could not log in${cause}`);
    }
    const anonymous = labels.filter((label) => label !== undefined && !party.visitor(label).isLoggedIn);
    if (!anonymous.every((label) => this.isListedGuest(label as string, steps))) return false;
    this.setup = withRowSteps(setup, steps.slice(setup.length));
    // A proof cannot repeat its execution.
    if (this.world.experiment?.stage === 'proof') this.renewLogins();
    this.bench = benchOn(yield* this.freshStage(SECOND));
    for (const step of steps.slice(setup.length)) yield* this.warmUp(step);
    return true;
  }

  /** Makes the preparation end with new logins, and returns whether that may help. */
  private renewLogins(): boolean {
    if (this.setup.includes(NEW_LOGINS) || !this.services.some(({ shared }) => hasMetLimit(shared))) return false;
    this.setup = [...this.setup, NEW_LOGINS];
    return true;
  }

  /** The additions to the schemas that restores keep. */
  get additions(): string[] {
    return this.stores.flatMap(({ additions = [] }) => additions);
  }

  /** The execution that creates a table differs from all later ones, so it is discarded. */
  private *warmUp(step: ScriptStep): Task {
    const shape = shapeOf(step);
    if (!this.habits.extending?.includes(shape) || this.warmedUp.has(shape)) return;
    this.warmedUp.add(shape);
    const sending = this.send.bind(this, step);
    yield* this.execute(function* () {
      return { exchanges: [yield* sending()] };
    }, this.quietAfter(step));
  }

  private freshStage(span: Micros): Task<Stage> {
    return this.stages.after(this.setup, span, (player, step) => this.sendPreparing(player, step));
  }

  /** Without a login, a further user sends only the requests that the load's steps list for that user. */
  private isListedGuest(label: string, steps: readonly ScriptStep[]): boolean {
    const loads = this.services.map(({ shared }) => shared);
    if (loads.some(({ hasLoggedIn }) => hasLoggedIn)) return false;
    if (!loads.some(({ settings }) => settings.stepUsers.includes(label))) return false;
    const shapesIn = (list: readonly SequenceStep[]): string[] =>
      list.filter(({ user }) => user === label).map(({ request, body }) => shapeOf({ request, body }));
    const listed = shapesIn(loads.flatMap(({ settings }) => settings.steps.filter((step) => 'request' in step)));
    return shapesIn(steps).every((shape) => listed.includes(shape));
  }

  private *sendPreparing(player: Player, step: ScriptStep): Task<Micros> {
    if (step.request === NO_REQUEST) {
      const sessions = step === NEW_LOGINS ? player.party.all.flatMap(({ openSessions }) => openSessions) : [];
      for (const logIn of new Set(sessions.flatMap(({ logInAgain }) => logInAgain ?? []))) yield* logIn();
      yield* player.prepareRows(step);
      // A login may start a job.
      yield* this.settle(Math.max(QUIET, ...Object.values(this.habits.quiet)));
      return Infinity;
    }
    const exchange = yield* player.send(step);
    if (exchange?.status === 429) yield* this.outlast(exchange);
    if (exchange !== undefined && (exchange.status ?? 429) === 429) yield* player.send(step);
    const due = this.world.now + (this.habits.timers[shapeOf(step)]?.[0] ?? Infinity);
    yield* this.settle(this.quietAfter(step));
    return due;
  }

  /** Sends a step's request. It is the same in every execution, unless it `isRebuilt` from the latest responses. */
  *send(step: ScriptStep, instance = 0, isRebuilt = false): Task<Exchange | undefined> {
    const { player, requests } = this.bench;
    if (isRebuilt || !requests.has(step)) requests.set(step, yield* player.build(step));
    const built = requests.get(step);
    if (built === undefined) return undefined;
    const exchange = yield* built.session.send(built.request, { phase: 'load', instance, isPaired: true });
    player.keepValues(step, exchange, built.session);
    if (step.isTimed) this.jobDue = this.world.now + (this.habits.timers[shapeOf(step)]?.[1] ?? 0);
    return exchange;
  }

  /** Restores the prepared data, or prepares it again if it would expire, acts, and waits until all is quiet. */
  *execute<T extends Acted>(act: () => Task<T>, quiet: Micros, span = 3 * quiet + SECOND): Task<Execution & T> {
    for (let waits = 0; ;) {
      const stage = yield* this.freshStage(span);
      if (stage !== this.bench.stage) this.bench = benchOn(stage);
      const { bench } = this;
      this.stages.restore(stage);
      this.executions++;
      this.gate.calls.length = 0;
      const start = this.world.now;
      const date = this.date;
      const acted = yield* act();
      yield* this.settle(quiet);
      const throttled = acted.exchanges.find((one) => one?.status === 429);
      const maxWaits = isOpenEnded(this.world) && throttled?.headers?.['retry-after'] === undefined ? 2 : 1;
      bench.isThrottled ||= waits >= maxWaits && throttled !== undefined;
      // A proof restores nothing, so it takes what it gets.
      const isFinal = this.world.experiment?.stage === 'proof';
      if (throttled !== undefined && !bench.isThrottled && !isFinal) {
        yield* this.outlast(throttled, waits++ > 0);
        continue;
      }
      waits = 0;
      if (!isFinal && acted.exchanges.some((one) => one && needsLogin(one)) && this.renewLogins()) continue;
      const [first] = acted.exchanges;
      const isExpired = first !== undefined && needsLogin(first) && acted.exchanges.every((one) => !isOk(one));
      if (isExpired && acted.caught === undefined && !isFinal) throw new LoggedOut();
      return { ...acted, start, ...this.observe(date) };
    }
  }

  /** Returns the calls and changes of the current execution so far. `since` is the date of its start. */
  observe(since: number): Pick<Execution, 'dates' | 'calls' | 'allCalls' | 'changes'> {
    const allCalls = this.gate.calls.filter(usesData);
    return {
      dates: [since, this.date],
      calls: allCalls.filter((call) => this.isWork(call)),
      allCalls,
      changes: changesSince(this.bench.stage),
    };
  }

  /** The further machines of a service have its name and a suffix. */
  private kindOf({ to, isToProgram }: GatedCall): ServiceState['kind'] | undefined {
    const all = isToProgram ? [] : serviceStatesIn(this.world);
    return (all.find(([name]) => name === to) ?? all.find(([name]) => to.startsWith(`${name}-`)))?.[1]?.kind;
  }

  get date(): number {
    return (this.services[0] as Service).shared.transport.date;
  }

  /** A rate limiter in a program's memory is not restored, so only time resets it. A second wait is the longest. */
  private *outlast({ request }: Exchange, isRepeated = false): Task {
    const backoff = Math.max(...this.services.map(({ shared }) => shared.backoff(request.route)));
    const stated = isRepeated ? THROTTLING.most : backoff;
    yield* this.sleep(Math.min(Math.max(stated + SECOND, THROTTLING.least), THROTTLING.most));
    for (const { shared } of this.services) shared.limits.clear();
  }
}
