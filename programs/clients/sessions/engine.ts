/** Runs the users of `httpLoad`: it waits for the service, finds its document, runs sessions, and starts the audit. */
import { KeyedRandom, type Context, type Micros, type World } from '../../../sim/internal.ts';
import { EXPERIMENTS, type ExperimentReport } from '../../../sim/world/clients/experiment.ts';
import type { Thread } from '../../node/runtime/thread.ts';
import type { LoadDriver, LoadSchedule } from '../load/options.ts';
import { isExcluded } from '../openapi/exclude.ts';
import { newEntity } from '../openapi/pool.ts';
import { Account } from './account.ts';
import { audit } from './audit.ts';
import type { Auditor } from './auditor.ts';
import { sendAuthorised } from './authorised.ts';
import { basePathOf, documentInFile, documentOnService, USUAL_PATHS } from './document.ts';
import { sessionLogsOf, type Exchange, type SessionRequest } from './exchange.ts';
import { addDiscovered, discoveryFor, recogniseAuth } from './learning.ts';
import { runListedSteps } from './listed-steps.ts';
import { generated, SECOND, Session, type SessionOptions } from './session.ts';
import type { SessionSettings } from './settings.ts';
import { Shared } from './shared.ts';
import { logInBySteps, requestOf } from './steps.ts';
import { routeOf } from './step-resources.ts';
import { roleOf } from './step-users.ts';
import { reportsOf } from './summary.ts';
import { startTask, type Task } from './task.ts';
import { placeholdersIn } from './template.ts';
import { Transport, urlOn, type Reply } from './transport.ts';

/** The default think time gives each user about this many requests, so that a longer run does not cost more. */
const REQUESTS_PER_USER = 120;
/** Each user's first requests are faster, so that routes succeed before the faults begin. */
const WARM_UP = { requests: 40, speed: 5 };
/** The mean number of generated requests in a session. Long sessions reach nested resources, and short ones sign up often. */
const SESSION_LENGTH = { firstUser: 80, others: 16 };
/** After this many sessions without any login, the users stay anonymous for longer. */
const MAX_FAILED_LOGINS = 6;

/** A load that explores also looks for the document here. */
const RARE_PATHS = ['/docs/openapi.json', '/api-docs.json', '/v3/api-docs'];

export class SessionEngine implements LoadDriver {
  readonly reports: object;
  readonly shared: Shared;
  readonly sessions: Session[] = [];
  protected readonly load: LoadSchedule;
  protected readonly sessionClass: typeof Session = Session;

  constructor(settings: SessionSettings, load: LoadSchedule, world: World, machine: string, folder: string) {
    const shared = new Shared(settings, world, machine);
    this.shared = shared;
    this.load = load;
    this.reports = { ...reportsOf(shared, this.sessions), [EXPERIMENTS]: () => this.experimentReport() };
    if (typeof settings.openapi === 'string') shared.api = documentInFile(settings.openapi, folder, world.uses);
    if (shared.api !== undefined) shared.document = settings.openapi as string;
    shared.discovery = discoveryFor(shared);
    shared.requestsLeft = load.workload.operations;
    shared.until = Math.min(load.workload.until, this.auditAt);
    sessionLogsOf(world).push(shared.log);
  }

  private get auditAt(): Micros {
    const { end } = this.shared.world;
    return end - Math.min(10 * SECOND, end / 8);
  }

  start(thread: Thread, ctx: Context<unknown>): void {
    this.connect(thread, ctx);
    thread.loop.hold(this, true);
    startTask(this.prepare(), () => {
      for (let user = 0; user < this.load.workload.users; user++) startTask(this.runUser(user));
    });
    this.planAudit();
  }

  protected connect(thread: Thread, ctx: Context<unknown>): void {
    const { shared, load } = this;
    const random = new KeyedRandom(ctx.random.seed, `workload/${ctx.self.id}/instances`);
    // An experiment must not meet a connection that the server is just closing, so idle ones are closed early.
    const agent = { ...shared.settings.agent, ...(shared.world.experiment && { timeout: 1000 }) };
    shared.transport = new Transport(thread, ctx, agent, load.timeout, () => random.next());
  }

  /** In a run with experiments, a subclass performs the task. */
  protected experimentReport(): ExperimentReport | undefined {
    return undefined;
  }

  protected planAudit(): void {
    if (Number.isFinite(this.auditAt)) startTask(this.finish());
  }

  /** Waits for the service, and finds its document and its routes. */
  protected *prepare(): Task {
    const { shared, load } = this;
    const { transport, settings, world } = shared;
    const target = settings.targets[0] as URL;
    yield* transport.sleep(load.workload.from - world.now);
    yield* this.awaitService(target);
    const get = (path: string): Task<Reply> => this.probe(urlOn(target, path));
    if (shared.api === undefined && settings.openapi !== false) {
      const further = [...settings.documentPaths, ...(settings.explore ? RARE_PATHS : [])];
      const found = yield* documentOnService(settings.openapi, target, get, further);
      if (typeof found === 'string') shared.problem = found;
      else [shared.api, shared.document] = found;
    }
    const { api } = shared;
    if (api !== undefined) {
      const allowed = api.operations.filter((one) => !isExcluded(one, settings.exclude, api.basePath));
      const reads = allowed.filter(
        (one) => one.method === 'GET' && !one.auth && !one.streams && one.basePath === undefined,
      );
      const probes = reads.map(({ path }) => path).filter((path) => !/\{|^\/$|health|metrics/.test(path));
      shared.api = { ...api, basePath: yield* basePathOf(api, probes.slice(0, 3), target, get) };
    }
    if (shared.discovery?.needsProbe === true) yield* get(USUAL_PATHS[0] as string);
    if (settings.explore && shared.discovery !== undefined) yield* shared.discovery.probeMounts(get);
    addDiscovered(shared);
    recogniseAuth(shared);
  }

  private *awaitService(target: URL): Task {
    const { shared } = this;
    shared.problem = `${target.host} accepted no connection`;
    shared.isRefused = true;
    for (let i = 1; !(yield* shared.transport.accepts(target)); i++) yield* shared.transport.sleep((i * SECOND) / 50);
    shared.problem = undefined;
    shared.isRefused = false;
  }

  /** Sends a request that the history leaves out. It outlasts a fault, which would otherwise hide the document. */
  private *probe(url: URL): Task<Reply> {
    const { transport, settings } = this.shared;
    const fixed = Object.entries(settings.headers).filter(([, value]) => placeholdersIn(value).length === 0);
    for (let attempt = 1; ; attempt++) {
      const endWatch = this.shared.discovery?.watchProbe(url);
      const reply = yield* transport.fetch(url, { method: 'GET', headers: Object.fromEntries(fixed) });
      endWatch?.();
      if (reply.status === undefined) this.shared.silentSince ??= this.shared.world.now;
      if (attempt === 3 || ![undefined, 429, 502, 503].includes(reply.status)) return reply;
      yield* transport.sleep((attempt * SECOND) / 2);
      yield* this.awaitService(url);
    }
  }

  private addSession(options?: SessionOptions): Session {
    const session = new this.sessionClass(this.shared, this.sessions, options);
    this.sessions.push(session);
    return session;
  }

  private *join(label: string): Task<Session> {
    const session = this.addSession({ isNewUser: true, role: roleOf(label) });
    yield* open(session);
    return session;
  }

  private *runUser(user: number): Task {
    const { shared } = this;
    const { settings, transport, log } = shared;
    const think = this.thinkTimes(user);
    let previous: Session | undefined;
    // The first user finds out how to log in, which saves the others its failed attempts.
    yield* transport.sleep(((user / this.load.workload.users) * SECOND) / 2);
    while (!shared.isOver) {
      const fresh = this.addSession();
      const account = yield* open(fresh);
      const isIn = fresh.logInAgain !== undefined;
      let session = fresh;
      if (!isIn && (shared.hasLoggedIn || settings.loginSteps?.length)) {
        // Sign-up is down or rate limited, so the user returns to the previous account.
        yield* transport.sleep(SECOND / 2 + think());
        if (previous === undefined || log.closed.has(previous.id) || !(yield* resume(previous))) continue;
        session = previous;
      } else if (isIn) previous = fresh;
      yield* runListedSteps(session, this.join.bind(this), () => transport.sleep(think()));
      const isLong = isIn
        ? user === 0
        : !shared.hasLoggedIn && (shared.auth.size === 0 || fresh.id >= MAX_FAILED_LOGINS);
      const length = SESSION_LENGTH[isLong ? 'firstUser' : 'others'] * (0.5 + session.random.next());
      for (let i = 0; i < length && !shared.isOver && (session.user || settings.steps.length === 0); i++) {
        yield* transport.sleep(think());
        const request = this.nextRequest(session);
        if (shared.backoff(request.route) > 0) yield* transport.sleep(SECOND / 10);
        else if ((yield* sendAuthorised(session, request, 'load')).status === 429)
          yield* transport.sleep(Math.min(shared.backoff(request.route), 2 * SECOND));
      }
      const isLimited = [...shared.proven.values()].some(([{ route }]) => shared.limits.has(route));
      if (isIn && account !== undefined && !isLimited) yield* account.close();
      yield* transport.sleep(SECOND / 100);
    }
  }

  private thinkTimes(user: number): () => Micros {
    const { settings, transport, world, log } = this.shared;
    const random = new KeyedRandom(transport.ctx.random.seed, `workload/${log.machine}/gaps`).at(user);
    const mean = Math.min(world.end / REQUESTS_PER_USER, 2 * SECOND);
    let count = 0;
    const usual = (): Micros => (2 * mean * random.next()) / (count++ < WARM_UP.requests ? WARM_UP.speed : 1);
    return () =>
      Math.max(1, (settings.hasThink ? this.load.workload.think(random) : usual()) / transport.ctx.load.rate);
  }

  private nextRequest({ user, random }: Session): SessionRequest {
    const next = user?.next(random);
    if (next !== undefined) return generated(next);
    const { targets, openapi } = this.shared.settings;
    const { pathname, search } = targets[0] as URL;
    return {
      route: `GET ${pathname}`,
      method: 'GET',
      path: pathname + search,
      headers: {},
      generated: openapi !== false,
    };
  }

  private *finish(): Task {
    const { shared, sessions } = this;
    const { world, transport, log } = shared;
    yield* transport.sleep(this.auditAt - world.now);
    const addSession = (): Session => this.addSession();
    const auditor: Auditor = {
      log,
      timeLeft: () => world.end - world.now,
      sleep: (time) => transport.sleep(time),
      *send(id, request): Task<Exchange> {
        const session = sessions[id] as Session;
        session.isAudited = true;
        if (!(yield* resume(session))) log.closed.add(id);
        return yield* sendAuthorised(session, request, 'audit');
      },
      build(id, route) {
        const session = sessions[id] as Session;
        const step = shared.settings.steps.find((one) => 'request' in one && routeOf(one) === route);
        if (step !== undefined && 'request' in step) return requestOf(step, session);
        if (session.rebuilders.has(route)) return session.rebuilders.get(route)?.();
        const request = session.user?.requestTo(route, session.random);
        return request && generated(request);
      },
      *newSession() {
        const { id } = addSession();
        yield* auditor.logIn(id);
        return id;
      },
      *logIn(id) {
        const session = sessions[id] as Session;
        session.isAudited = true;
        if (!log.loggedIn.has(id)) yield* open(session);
      },
    };
    if (sessions.length > 0) yield* audit(auditor);
  }
}

export function* open(session: Session): Task<Account | undefined> {
  const {
    settings: { loginSteps },
    log,
  } = session.shared;
  const account = loginSteps === undefined ? new Account(session) : undefined;
  if (account !== undefined) yield* account.open();
  else if (loginSteps?.length) yield* logInBySteps(loginSteps, session);
  if (session.logInAgain === undefined) return account;
  log.loggedIn.add(session.id);
  const { username, email } = session.identity;
  if (session.user !== undefined)
    session.user.pool.caller = { ...newEntity('user', { username, email }), origin: 'self' };
  return account;
}

/** Logs in again if the session has ended, and returns whether it can be used. */
function* resume({ hasEnded, logInAgain }: Session): Task<boolean> {
  return !hasEnded || (logInAgain !== undefined && (yield* logInAgain()));
}
