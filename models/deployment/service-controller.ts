/**
 * The control plane of one service, modelled on Kubernetes: the deployment controller, the Horizontal Pod Autoscaler, the
 * kubelet's probes and the endpoints controller. It is not on the path of requests, so its failure only freezes the
 * service as it is.
 *
 * An instance that stops leaves the endpoints only after `endpointDelay`, and fails requests until then unless it drains
 * for that long. An instance that is down is not replaced. If no server responds at all, the controller assumes that it is
 * cut off, and acts only on processes that hang. The kubelet runs on the instance's machine, so it can tell those from a
 * network failure, and kill them.
 */
import { CallError, defineModel, ms, reject, s } from '../../sim/internal.ts';
import type { Actor, Context, Flow, Measured, Micros, NodeRef, Op } from '../../sim/index.ts';
import { succeeds } from '../base/attempt.ts';
import { readDurable, writeDurable, writeDurableWithRetry } from './durable-value.ts';
import type { HorizontalAutoscaler, Recommendations } from './horizontal-autoscaler.ts';
import { rollingUpdate, type VersionCount } from './rolling-update.ts';
import {
  controllerSettings,
  type ControllerSettings,
  type ProbeSchedule,
  type ServiceControllerOptions,
} from './service-controller-options.ts';
import { surgeWithin } from './surge.ts';
import type { InstanceProtocol } from './versioned-server.ts';

export interface ControllerProtocol {
  /** Sets the number of instances. With an autoscaler, this is its new minimum. */
  scale(request: { readonly instances: number }): void;
  /** Starts a rolling update to a version. With `canary`, it only adds one instance of that version. */
  roll(request: { readonly version: string; readonly canary?: boolean }): void;
}

/** The desired state, which survives a crash. */
interface Goal {
  instances: number;
  /** The number of instances that the last `scale` message asked for. */
  floor: number;
  version: string;
  canary: boolean;
}

/** The controller's view of one server. */
interface Instance {
  /** The version that it last reported, or `''` for a spare. */
  version: string;
  hasStarted: boolean;
  /** The time since which its machine has been down and silent, on the controller's monotonic clock. */
  downSince?: Micros;
  isLeaving: boolean;
  responds: boolean;
  /** Whether it has passed a readiness probe since it last started or failed. */
  passes: boolean;
  /** Its CPU time at the last evaluation, in seconds. */
  cpuSeconds: number;
}

export interface ServiceControllerState {
  goal: Goal;
  servers: Instance[];
  /** The indices of the servers that were last announced as ready. */
  announced: number[] | undefined;
  recommendations: Recommendations;
  /** The number of polls since the last evaluation, and the sum of the requests in progress that they found. */
  polls: number;
  inFlight: number;
}

type ControllerContext = Context<ServiceControllerState>;
type Process = ReturnType<Context['processOf']>;

const FILE = 'goal';
const TIMEOUT = s(1);
const STEADY_POLL = s(1);
const BUSY_POLL = ms(100);
const MIN_GRACE = s(2);

/**
 * Creates a controller that keeps a number of `versionedServer` instances running, probes them, scales them with the load,
 * replaces them in a rolling update and publishes the ready ones to all callers. Gauges: `instances`, `ready`. Counters:
 * `scaled`, `killed`, `withdrawn`.
 * @throws ConfigError if an option is invalid.
 */
export function serviceController(
  options: ServiceControllerOptions,
): Actor<ServiceControllerState, ControllerProtocol> {
  const settings = controllerSettings(options);
  const { servers, instances, version, autoscaler, readiness, liveness } = settings;
  const controller = new Controller(settings);
  const boot = (goal: Goal, now: Micros): ServiceControllerState => ({
    goal,
    servers: servers.map((_, i) => {
      const runs = i < instances;
      return {
        version: runs ? version : '',
        hasStarted: runs,
        isLeaving: false,
        responds: true,
        passes: runs,
        cpuSeconds: 0,
      };
    }),
    announced: undefined,
    recommendations: [{ at: now, instances: goal.instances }],
    polls: 0,
    inFlight: 0,
  });
  const first: Goal = { instances, floor: 0, version, canary: false };
  return defineModel<ServiceControllerState, ControllerProtocol>({
    role: 'controller',
    controlMessages: ['health', 'scale', 'roll'],
    init(ctx) {
      ctx.publishEndpoints(servers, servers.slice(0, instances));
      return boot({ ...first }, ctx.clock.monotonic);
    },
    recover: (_disk, ctx) => boot({ ...(readDurable<Goal>(ctx, FILE) ?? first) }, ctx.clock.monotonic),
    start(_state, ctx) {
      ctx.spawn(controller.reconcile(ctx));
      if (autoscaler !== undefined) ctx.spawn(controller.autoscale(autoscaler, ctx));
      for (const i of servers.keys()) {
        if (readiness !== undefined) ctx.spawn(controller.probe(i, 'health', readiness, ctx));
        if (liveness !== undefined) ctx.spawn(controller.probe(i, 'alive', liveness, ctx));
      }
    },
    flows: {
      *scale({ instances: wanted }, ctx) {
        if (!Number.isInteger(wanted) || wanted < 0 || wanted > servers.length)
          throw reject('bad-count', `expected 0 to ${servers.length} instances`);
        yield* setGoal({ instances: wanted, floor: wanted }, ctx);
      },
      roll: ({ version: next, canary = false }, ctx) => setGoal({ version: next, canary }, ctx),
    },
    phase: ({ goal }) => `${goal.instances} instances`,
  });
}

function* setGoal(change: Partial<Goal>, ctx: ControllerContext): Flow {
  ctx.update((state) => void Object.assign(state.goal, change));
  ctx.signal(FILE);
  yield* writeDurable(ctx, FILE, { ...ctx.state.goal });
}

/** Returns the result of a call, or its error. */
function* outcomeOf<T>(call: Op<T>): Flow<T | CallError> {
  try {
    return yield* call;
  } catch (error) {
    if (error instanceof CallError) return error;
    throw error;
  }
}

/** The time for which the instance of a silent machine stays an endpoint: `node-monitor-grace-period` in Kubernetes. */
const NODE_GRACE = s(40);

const isActive = ({ version, isLeaving }: Instance): boolean => version !== '' && !isLeaving;
const isCutOff = ({ servers }: ServiceControllerState): boolean => servers.every(({ responds }) => !responds);

/** Implements the control loops. Holds configuration only, no simulation state. */
class Controller {
  private readonly settings: ControllerSettings;

  constructor(settings: ControllerSettings) {
    this.settings = settings;
  }

  /** Polls the servers, and starts or stops instances. It polls faster while something changes. */
  *reconcile(ctx: ControllerContext): Flow {
    for (;;) {
      yield* ctx.all(this.settings.servers.map((_, i) => this.poll(i, ctx)));
      ctx.update((state) => void state.polls++);
      const orders = isCutOff(ctx.state) ? [] : this.orders(ctx.state);
      yield* ctx.all(orders.map(([i, version]) => this.order(i, version, ctx)));
      if (!isCutOff(ctx.state)) this.announce(ctx);
      const isChanging = ctx.state.servers.some(
        (one) => one.responds && one.version !== '' && (one.isLeaving || !one.hasStarted),
      );
      yield* outcomeOf(ctx.wait(FILE, orders.length > 0 || isChanging ? BUSY_POLL : STEADY_POLL));
    }
  }

  private *poll(i: number, ctx: ControllerContext): Flow {
    const report = yield* outcomeOf(ctx.call(this.server(i), 'report', {}, { timeout: TIMEOUT }));
    ctx.update((state) => {
      const one = state.servers[i] as Instance;
      // A reset shows that the process is down. After a timeout it may still be running.
      one.responds = !(report instanceof CallError);
      if (report instanceof CallError) one.hasStarted &&= report.kind !== 'reset';
      else {
        Object.assign(one, {
          version: report.version,
          hasStarted: report.isReady,
          isLeaving: report.isLeaving === true,
        });
        state.inFlight += report.inFlight ?? 0;
      }
      if (one.responds || ctx.processOf(this.server(i)).status() !== 'ended') delete one.downSince;
      else if (one.hasStarted) {
        one.downSince ??= ctx.clock.monotonic;
        one.hasStarted = ctx.clock.monotonic - one.downSince < NODE_GRACE;
      }
      one.passes &&= one.hasStarted;
    });
  }

  private isReady(one: Instance): boolean {
    return isActive(one) && one.hasStarted && (one.passes || this.settings.readiness === undefined);
  }

  /** Returns the servers to start, each with its version, and those to stop, with `''`. */
  private orders({ goal, servers }: ServiceControllerState): readonly (readonly [server: number, version: string])[] {
    const where = (test: (one: Instance) => boolean): number[] =>
      [...servers.keys()].filter((i) => test(servers[i] as Instance));
    const isReady = (i: number): boolean => this.isReady(servers[i] as Instance);
    const countOf = (some: readonly number[]): VersionCount => ({
      instances: some.length,
      ready: some.filter(isReady).length,
    });
    const fresh = where((one) => isActive(one) && one.version === goal.version);
    const old = where((one) => isActive(one) && one.version !== goal.version);
    const next = this.nextCounts(goal, countOf(old), countOf(fresh));
    // Instances that are not ready stop first, and then those that started last.
    const surplus = (some: readonly number[], keep: number): number[] =>
      some.toSorted((a, b) => Number(isReady(b)) - Number(isReady(a))).slice(keep);
    const spare = where((one) => one.responds && one.version === '');
    const oldVersion = servers[old[0] ?? -1]?.version ?? '';
    const starts = [
      ...Array.from({ length: next.fresh - fresh.length }, () => goal.version),
      ...Array.from({ length: next.old - old.length }, () => oldVersion),
    ];
    return [
      ...starts.slice(0, spare.length).map((version, n) => [spare[n] as number, version] as const),
      ...[...surplus(old, next.old), ...surplus(fresh, next.fresh)].map((i) => [i, ''] as const),
    ];
  }

  private nextCounts(
    { instances, canary }: Goal,
    old: VersionCount,
    fresh: VersionCount,
  ): { old: number; fresh: number } {
    if (old.instances === 0 || instances === 0) return { old: 0, fresh: instances };
    if (canary) return { old: instances, fresh: 1 };
    const { limits, servers } = this.settings;
    const update = rollingUpdate(surgeWithin(limits, servers.length, instances, 'serviceController'));
    const next = update.next(old, fresh);
    return { fresh: next, old: update.left(old, { ...fresh, instances: Math.max(next, fresh.instances) }) };
  }

  private *order(i: number, version: string, ctx: ControllerContext): Flow {
    const server = this.server(i);
    const options = { timeout: TIMEOUT };
    // An instance that does not respond leaves all the same. It gets the order when it responds again.
    if (ctx.state.servers[i]?.responds === true) {
      const call =
        version === '' ? ctx.call(server, 'stop', {}, options) : ctx.call(server, 'deploy', { version }, options);
      if (!(yield* succeeds(call))) return;
    } else if (ctx.processOf(server).status() === 'paused') ctx.spawn(this.killIfHung(ctx.processOf(server), ctx));
    ctx.update(
      (state) => void Object.assign(state.servers[i] as Instance, version === '' ? { isLeaving: true } : { version }),
    );
  }

  private *killIfHung(process: Process, ctx: ControllerContext): Flow {
    yield* ctx.sleep(this.settings.drain + Math.max(MIN_GRACE, this.settings.grace));
    if (process.status() === 'paused') process.kill('the grace period ended');
  }

  /** Publishes the ready instances after the propagation delay, if they have changed. */
  private announce(ctx: ControllerContext): void {
    const { servers, announced } = ctx.state;
    const ready = [...servers.keys()].filter((i) => this.isReady(servers[i] as Instance));
    ctx.gauge('instances', servers.filter(isActive).length);
    ctx.gauge('ready', ready.length);
    if (ready.join() === announced?.join()) return;
    ctx.update((state) => void (state.announced = [...ready]));
    ctx.spawn(this.publish(ready, ctx));
  }

  private *publish(ready: readonly number[], ctx: ControllerContext): Flow {
    yield* ctx.sleep(this.settings.endpointDelay);
    ctx.publishEndpoints(
      this.settings.servers,
      ready.map((i) => this.server(i)),
    );
    ctx.note(`endpoints: ${ready.map((i) => this.server(i).id).join(', ') || 'none'}`);
  }

  /** Probes one server forever. The probes of different servers are spread over the interval. */
  *probe(i: number, message: 'health' | 'alive', schedule: ProbeSchedule, ctx: ControllerContext): Flow {
    const { every, timeout } = schedule;
    let due = ctx.clock.monotonic + Math.round((every * (i + 1)) / this.settings.servers.length);
    let process = ctx.processOf(this.server(i));
    let isStopping = false;
    let version = ctx.state.servers[i]?.version;
    let delayedUntil = 0;
    for (let failures = 0; ; due = Math.max(due + every, ctx.clock.monotonic)) {
      yield* ctx.sleep(Math.max(0, due - ctx.clock.monotonic));
      if (process.status() === 'ended' || version !== ctx.state.servers[i]?.version)
        [version, delayedUntil] = [ctx.state.servers[i]?.version, due + this.settings.livenessDelay];
      if (process.status() === 'ended') [process, failures, isStopping] = [ctx.processOf(this.server(i)), 0, false];
      const isDelayed = message === 'alive' && due < delayedUntil && process.status() === 'paused';
      if (isStopping || isDelayed || !isActive(ctx.state.servers[i] as Instance)) {
        failures = 0;
        continue;
      }
      const result = yield* outcomeOf(ctx.call(this.server(i), message, {}, { timeout }));
      const isFailure = result instanceof CallError;
      const isReachable = message === 'health' ? !isCutOff(ctx.state) : ctx.state.servers[i]?.responds === true;
      // A process that is down needs no restart, and is withdrawn by the next poll.
      failures =
        isFailure && result.kind !== 'reset' && (isReachable || process.status() === 'paused') ? failures + 1 : 0;
      const hasFailed = failures >= schedule.failures;
      if (message === 'health' && (hasFailed || !isFailure)) this.setPasses(i, !isFailure, ctx);
      if (message === 'health' || !hasFailed) continue;
      failures = 0;
      // The last poll may predate a network failure, which the kubelet's probes would not have crossed.
      const isInDoubt = isFailure && result.kind === 'timeout' && process.status() === 'up';
      if (isInDoubt && !(yield* succeeds(ctx.call(this.server(i), 'report', {}, { timeout })))) continue;
      isStopping = process.status() !== 'ended';
      if (isStopping) ctx.spawn(this.terminate(i, process, ctx));
    }
  }

  /** Stops a process as the kubelet does: the `preStop` hook, SIGTERM, and SIGKILL after the grace period. */
  private *terminate(i: number, process: Process, ctx: ControllerContext): Flow {
    const { drain, grace } = this.settings;
    ctx.count('killed');
    ctx.note(`kills ${this.server(i).id}: the liveness probe failed`);
    if (drain > 0) yield* ctx.sleep(drain);
    if (process.status() === 'ended') return;
    if (process.status() === 'paused') {
      // The process handles this message if it resumes in time.
      ctx.send(this.server(i), 'kill', {});
      yield* ctx.sleep(Math.max(MIN_GRACE, grace));
    }
    process.kill('the liveness probe failed');
  }

  private setPasses(i: number, passes: boolean, ctx: ControllerContext): void {
    if (ctx.state.servers[i]?.passes === passes) return;
    ctx.update((state) => void ((state.servers[i] as Instance).passes = passes));
    if (!passes) ctx.count('withdrawn');
    this.announce(ctx);
  }

  *autoscale(autoscaler: HorizontalAutoscaler, ctx: ControllerContext): Flow {
    autoscaler.report(ctx);
    // The first reading is a baseline, because the controller may have restarted.
    yield* this.cpuUsed(ctx);
    for (let since = ctx.clock.monotonic; ; since = ctx.clock.monotonic) {
      yield* ctx.sleep(autoscaler.every);
      const used = yield* this.cpuUsed(ctx);
      const now = ctx.clock.monotonic;
      const { instances, floor } = ctx.state.goal;
      if (now <= since || ctx.state.polls === 0 || isCutOff(ctx.state)) continue;
      const load = ctx.update((state) => {
        const active = state.servers.filter(isActive);
        const down = active.filter(({ responds }) => !responds).length;
        const measured = active.filter(({ responds, hasStarted }) => responds && hasStarted).length;
        const counts = { measured, down, starting: active.length - measured - down };
        const inFlight = state.inFlight / state.polls;
        state.polls = state.inFlight = 0;
        return { cpu: (used * s(1)) / (now - since), inFlight, ...counts };
      });
      autoscaler.report(ctx, instances, load);
      const next = ctx.update(
        (state) => (state.goal.instances = autoscaler.decide(instances, load, floor, state.recommendations, now)),
      );
      if (next === instances) continue;
      ctx.count('scaled');
      ctx.note(`scales from ${instances} to ${next} instances`);
      ctx.signal(FILE);
      const goal = { ...ctx.state.goal };
      ctx.spawn(writeDurableWithRetry(ctx, FILE, goal, () => JSON.stringify(ctx.state.goal) === JSON.stringify(goal)));
    }
  }

  /** Returns the CPU time of all instances since the last call, in seconds of a whole instance. */
  private *cpuUsed(ctx: ControllerContext): Flow<number> {
    const scrapes = this.settings.servers.map((server) =>
      outcomeOf(ctx.forward(server, '/metrics', {}, { timeout: TIMEOUT })),
    );
    const results = (yield* ctx.all(scrapes)) as readonly (Measured | CallError)[];
    return ctx.update(({ servers }) =>
      results.reduce((sum, result, i) => {
        if (result instanceof CallError) return sum;
        const one = servers[i] as Instance;
        const seconds = result.counters.find(([name]) => name === 'cpu.seconds')?.[1] ?? 0;
        const cores = result.gauges.find(([name]) => name === 'cpu.servers')?.[1] ?? 1;
        // The counter starts again at 0 when the process restarts.
        const used = seconds < one.cpuSeconds ? seconds : seconds - one.cpuSeconds;
        one.cpuSeconds = seconds;
        return sum + used / cores;
      }, 0),
    );
  }

  private server(i: number): NodeRef<InstanceProtocol> {
    return this.settings.servers[i] as NodeRef<InstanceProtocol>;
  }
}
