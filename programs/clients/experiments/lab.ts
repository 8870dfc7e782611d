/** Prepares the data of a script, saves the state of the services, and runs executions from it. */
import { groupBy } from '../../../sim/base/collections.ts';
import type { Micros, World } from '../../../sim/index.ts';
import { Player, type BuiltRequest } from '../exploration/player.ts';
import type { SequenceStep } from '../exploration/to-steps.ts';
import { OTHER_USER, Party, type Service } from '../exploration/visitor.ts';
import { routeTo } from '../load/instances.ts';
import { serviceStatesIn, type Change, type SavedState, type ServiceState } from '../load/service-state.ts';
import { needsLogin, succeeded, type Exchange } from '../sessions/exchange.ts';
import { SECOND } from '../sessions/session.ts';
import type { Task } from '../sessions/task.ts';
import { placeholdersIn } from '../sessions/template.ts';
import type { Gate, GatedCall } from '../steps/gate-types.ts';
import { digestOf, usesData } from './calls.ts';
import { NoVerdict, type Habits, type Script, type Step } from './plan.ts';
import { shapeOf } from './scripts.ts';

/** The silence after which a request without background work has ended. A stub responds within it. */
export const QUIET: Micros = 60_000;
/** Prepared data is renewed at this age, because reservations and codes expire. */
const MAX_AGE: Micros = 240 * SECOND;
const THROTTLING = { least: 61 * SECOND, most: 16 * 60 * SECOND };

export interface ServiceChange extends Change {
  readonly kind: ServiceState['kind'];
  /** Like `key`, but the same for an item whose preparation has been repeated. */
  readonly identity?: string | undefined;
}

/** What a part of an execution reports. */
export interface Acted {
  /** Those of `a` and `b`, whichever was sent first. */
  readonly exchanges: readonly (Exchange | undefined)[];
  readonly caught?: GatedCall | undefined;
  readonly releasedAt?: Micros;
}

export interface Execution extends Acted {
  readonly start: Micros;
  /** The wall-clock times of its start and its end, in milliseconds. */
  readonly dates: readonly [number, number];
  /** The calls that use data, without and with the idle traffic. */
  readonly calls: readonly GatedCall[];
  readonly allCalls: readonly GatedCall[];
  readonly changes: readonly ServiceChange[];
}

/** The users' logins have expired, so the job must start again. */
export class LoggedOut extends Error {}

interface Snapshot {
  readonly states: readonly (readonly [ServiceState, SavedState])[];
  readonly cookies: readonly (() => void)[];
}

interface Stage extends Snapshot {
  readonly key: string;
  readonly player: Player;
  readonly setup: readonly Step[];
  /** The time from which the data is too old, or a timed job may change it. */
  readonly expiresAt: Micros;
  /** The identities of the items that the preparation has created, by table and key. */
  readonly identities: ReadonlyMap<string, string>;
  readonly requests: Map<SequenceStep, BuiltRequest | undefined>;
  /** Whether a request has got a 429 status even after a pause, so that it is the application's answer. */
  isThrottled: boolean;
}

export const isOk = (exchange: Exchange | undefined): boolean => exchange !== undefined && succeeded(exchange);

const changesOf = ({ states }: Snapshot): ServiceChange[] =>
  states.flatMap(([{ kind }, saved]) => saved.changes().map((change) => ({ ...change, kind })));

const itemOf = ({ table, key }: Change): string => `${table} ${key}`;

export class Lab {
  readonly services: readonly Service[];
  readonly world: World;
  readonly gate: Gate;
  readonly stores: readonly ServiceState[];
  habits: Habits;
  executions = 0;
  private stage: Stage | undefined;
  private jobDue: Micros = 0;
  private readonly idleByName = new Map<string, boolean>();
  /** The states before the first login and after the last one. */
  private root: Snapshot | undefined;
  private base: Snapshot | undefined;
  private party: Party | undefined;
  /** The snapshot that the services' data is known to equal. */
  private current: Snapshot | undefined;

  constructor(services: readonly Service[], gate: Gate, habits: Habits) {
    this.services = services;
    this.world = (services[0] as Service).shared.world;
    this.gate = gate;
    this.habits = habits;
    this.stores = serviceStatesIn(this.world).flatMap(([, state]) => state ?? []);
  }

  sleep(time: Micros): Task {
    return (this.services[0] as Service).shared.transport.sleep(time);
  }

  learn(habits: Partial<Habits>): void {
    this.habits = { ...this.habits, ...habits };
    this.idleByName.clear();
  }

  isWork(call: GatedCall): boolean {
    const key = `${call.component} ${call.name} ${call.detail}`;
    if (!this.idleByName.has(key)) this.idleByName.set(key, this.habits.idle.includes(digestOf(call)));
    return this.idleByName.get(key) === false && usesData(call);
  }

  quietAfter(...steps: Script['b'][]): Micros {
    const quietOf = (step: Step): Micros => Math.max(this.habits.quiet[shapeOf(step)] ?? 0, step.isTimed ? SECOND : 0);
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
    this.root ??= this.save();
    this.current = undefined;
    const result = yield* task;
    yield* this.sleep(10 * SECOND);
    return result;
  }

  isToKeys(call: GatedCall): boolean {
    return this.kindOf(call) === 'keys';
  }

  /** Whether a call may hand work to a consumer outside the tables. Without idle traffic, there is no consumer. */
  mayQueue(call: GatedCall): boolean {
    const isScript =
      this.isToKeys(call) && (call.access.isOpaque === true || /^(EXEC|XADD|[LR]PUSH|ZADD|PUBLISH)/.test(call.name));
    return this.habits.idle.length > 0 && (isScript || this.kindOf(call) === 'messages');
  }

  isToTables(call: GatedCall): boolean {
    return this.kindOf(call) === 'tables';
  }

  /** Returns `most`, or the time until a timed job may change the prepared data if that is less. */
  timeUntilExpiry(most: Micros): Micros {
    return Math.max(0, Math.min(most, (this.stage as Stage).expiresAt - this.world.now));
  }

  hasInstances(step: SequenceStep): boolean {
    const { transport, settings } = (this.stage as Stage).player.serviceOf(step).shared;
    const { hostname } = settings.targets[0] as URL;
    return settings.targets.length > 1 || routeTo(transport.thread, hostname, () => 0) !== undefined;
  }

  /** Makes the next `prepare` send its steps. */
  discard(): void {
    this.stage = undefined;
  }

  /** Makes the next `prepare` start from the beginning, with new users. */
  logOut(): void {
    this.party = this.stage = undefined;
  }

  /** Sends the steps that prepare a script, unless their result is already saved. Returns false if a user cannot log in. */
  *prepare(script: Script, pause = 0): Task<boolean> {
    const key = JSON.stringify(script.setup);
    if (!(yield* this.logIn(script))) return false;
    if (this.stage?.key !== key) {
      const player = new Player(this.services, [], this.party as Party);
      yield* this.setUp({ key, setup: script.setup, player }, pause);
    }
    return true;
  }

  private *setUp({ key, setup, player }: Pick<Stage, 'key' | 'setup' | 'player'>, pause = 0): Task {
    const base = this.base as Snapshot;
    const identities = new Map<string, string>();
    let expiresAt = Infinity;
    this.stage = undefined;
    this.restore(base);
    for (const [at, step] of setup.entries()) {
      const exchange = yield* player.send(step);
      if (exchange?.status === 429) yield* this.outlast(exchange);
      if (exchange !== undefined && (exchange.status ?? 429) === 429) yield* player.send(step);
      expiresAt = Math.min(expiresAt, this.world.now + (this.habits.timers[shapeOf(step)]?.[0] ?? Infinity));
      yield* this.settle(this.quietAfter(step));
      const created = changesOf(base).filter((one) => one.before === undefined && !identities.has(itemOf(one)));
      for (const own of groupBy(created, ({ table }) => table).values())
        for (const [n, change] of own.entries()) identities.set(itemOf(change), `step ${at}, item ${n}`);
    }
    yield* this.sleep(pause);
    expiresAt = Math.min(expiresAt, this.world.now + MAX_AGE);
    this.stage = { ...this.save(), key, setup, player, expiresAt, identities, requests: new Map(), isThrottled: false };
  }

  /** Sends a step's request. It is the same in every execution, unless it `isRebuilt` from the latest responses. */
  *send(step: Step, instance = 0, isRebuilt = false): Task<Exchange | undefined> {
    const { player, requests } = this.stage as Stage;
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
    for (let isRepeated = false; ; isRepeated = true) {
      const isUsed = this.current?.states !== this.stage?.states;
      if (isUsed && this.world.now + span > (this.stage as Stage).expiresAt) yield* this.setUp(this.stage as Stage);
      const stage = this.stage as Stage;
      this.restore(stage);
      this.executions++;
      this.gate.calls.length = 0;
      const start = this.world.now;
      const date = this.date;
      const acted = yield* act();
      yield* this.settle(quiet);
      const throttled = acted.exchanges.find((one) => one?.status === 429);
      stage.isThrottled ||= isRepeated && throttled !== undefined;
      // A proof restores nothing, so it takes what it gets.
      const isFinal = this.world.experiment?.stage === 'proof';
      if (throttled !== undefined && !stage.isThrottled && !isFinal) {
        yield* this.outlast(throttled);
        continue;
      }
      const [first] = acted.exchanges;
      const isExpired = first !== undefined && needsLogin(first) && acted.exchanges.every((one) => !isOk(one));
      if (isExpired && acted.caught === undefined && !isFinal) throw new LoggedOut();
      return { ...acted, start, ...this.observe(date) };
    }
  }

  /** Returns the calls and changes of the current execution so far. `since` is the date of its start. */
  observe(since: number): Pick<Execution, 'dates' | 'calls' | 'allCalls' | 'changes'> {
    const allCalls = this.gate.calls.filter(usesData);
    const stage = this.stage as Stage;
    return {
      dates: [since, this.date],
      calls: allCalls.filter((call) => this.isWork(call)),
      allCalls,
      changes: changesOf(stage).map((one) => ({ ...one, identity: stage.identities.get(itemOf(one)) ?? one.key })),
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

  /** A rate limiter in a program's memory is not restored, so only time resets it. */
  private *outlast({ request }: Exchange): Task {
    const stated = Math.max(...this.services.map(({ shared }) => shared.backoff(request.route)));
    yield* this.sleep(Math.min(Math.max(stated + SECOND, THROTTLING.least), THROTTLING.most));
    for (const { shared } of this.services) shared.limits.clear();
  }

  private *logIn({ setup, a, b, read }: Script): Task<boolean> {
    const steps = [...setup, a, ...(typeof b === 'object' ? [b] : []), ...(read ? [read] : [])];
    const isOtherNamed = placeholdersIn(steps).some((name) => name.startsWith(`${OTHER_USER}.`));
    const labels = [...new Set([undefined, ...steps.map(({ user }) => user), ...(isOtherNamed ? [OTHER_USER] : [])])];
    if (this.party === undefined) {
      this.restore((this.root ??= this.save()));
      this.party = new Party(this.services, { sendsOnce: true, skipsSteps: true });
      this.base = undefined;
    }
    const { party } = this;
    const missing = labels.filter((label) => !party.all.some((one) => one.label === label));
    if (missing.length > 0) {
      if (this.base !== undefined) this.restore(this.base);
      this.stage = undefined;
      for (const label of missing) for (const service of this.services) yield* party.visitor(label).sessionOn(service);
      yield* this.settle(Math.max(SECOND, ...Object.values(this.habits.quiet)));
      this.base = this.save();
    }
    const hasLogin = this.services.some(({ shared }) => shared.hasLoggedIn);
    if (hasLogin && !party.visitor().isLoggedIn) {
      this.logOut();
      yield* this.sleep(THROTTLING.most);
      throw new NoVerdict('a new user could not log in');
    }
    return labels.every((label) => label === undefined || party.visitor(label).isLoggedIn);
  }

  private save(): Snapshot {
    const sessions = this.party?.all.flatMap((visitor) => visitor.openSessions) ?? [];
    const snapshot = {
      states: this.stores.map((store) => [store, store.save()] as const),
      cookies: sessions.map(({ credentials }) => credentials.saveCookies()),
    };
    return (this.current = snapshot);
  }

  /** The first use of a snapshot needs no restore, so a proof has none. */
  private restore({ states, cookies }: Snapshot): void {
    const isCurrent = this.current?.states === states;
    this.current = undefined;
    if (isCurrent) return;
    for (const [, saved] of states) saved.restore();
    for (const restore of cookies) restore();
  }
}
