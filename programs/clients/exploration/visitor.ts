/** One user of an application with several services. Its sessions share the ids that they have seen, and its login. */
import { idOf, type Pool } from '../openapi/pool.ts';
import type { Account } from '../sessions/account.ts';
import { open } from '../sessions/engine.ts';
import { runListedSteps, shareValues } from '../sessions/listed-steps.ts';
import type { Session, SessionOptions } from '../sessions/session.ts';
import type { Shared } from '../sessions/shared.ts';
import { roleOf } from '../sessions/step-users.ts';
import type { Task } from '../sessions/task.ts';
import { SequenceSession } from './sequence-session.ts';

/** The load on one service. */
export interface Service {
  readonly shared: Shared;
  readonly sessions: Session[];
}

type PartyOptions = Pick<SessionOptions, 'sendsOnce' | 'skipsSteps'>;

export { OTHER_USER } from '../sessions/step-users.ts';

export const hostOf = ({ shared }: Service): string => (shared.settings.targets[0] as URL).host;

const hasOwnLogin = ({ shared: { auth, settings } }: Service): boolean =>
  settings.loginSteps === undefined ? auth.has('login') || auth.has('signUp') : settings.loginSteps.length > 0;

export class Visitor {
  readonly label: string | undefined;
  pool: Pool | undefined;
  /** Pauses before each of the load's own steps. */
  think: (() => Task) | undefined;
  private readonly party: Party;
  private readonly services: readonly Service[];
  private readonly options: SessionOptions;
  private readonly sessions = new Map<Service, Session>();
  private readonly accounts: Account[] = [];

  constructor(party: Party, services: readonly Service[], label: string | undefined, options: PartyOptions) {
    this.party = party;
    this.services = services;
    this.label = label;
    this.options = {
      ...options,
      isNewUser: label !== undefined,
      role: roleOf(label),
    };
  }

  get openSessions(): Session[] {
    return [...this.sessions.values()];
  }

  get isLoggedIn(): boolean {
    return [...this.sessions.values()].some(({ logInAgain }) => logInAgain !== undefined);
  }

  /** The value of a placeholder that describes this user, such as `email` or `userId`. */
  valueOf(name: string): unknown {
    return (name === 'userId' ? this.pool?.ownId : undefined) ?? this.openSessions[0]?.values.get(name);
  }

  /** Returns the id of a resource that the response to the sign-up or the login had, such as a first workspace. */
  idFromLogin(kind: string): unknown {
    const entity = this.pool?.all(kind).find(({ source }) => source !== undefined);
    return entity && idOf(entity);
  }

  /** At first use, logs in and runs the load's own steps. A service without a login gets the credentials of another. */
  *sessionOn(service: Service): Task<Session> {
    const known = this.sessions.get(service);
    if (known !== undefined) return known;
    const { shared, sessions } = service;
    const lender = hasOwnLogin(service) ? undefined : yield* this.firstLogin();
    const session = new SequenceSession(shared, sessions, { ...this.options, lender, pool: this.pool });
    sessions.push(session);
    this.sessions.set(service, session);
    if (this.pool === undefined && session.user !== undefined) {
      this.pool = session.user.pool;
      for (const seed of shared.knowledge.keys?.seeds() ?? []) this.pool.add(seed);
    }
    if (lender === undefined) this.accounts.push(...[yield* open(session)].filter((one) => one !== undefined));
    else shared.log.loggedIn.add(session.id);
    if (shared.settings.loginSteps?.length && session.logInAgain === undefined) return session;
    if (this.options.skipsSteps !== true) yield* this.runSteps(service, session);
    return session;
  }

  /** Logs out, and sometimes changes or deletes the account. */
  *leave(): Task {
    if (this.isLoggedIn) for (const account of this.accounts) yield* account.close();
  }

  /** Each user sends the load's steps for itself, unless they name users. Then the party sends them once. */
  private *runSteps(service: Service, session: Session): Task {
    const { steps, stepUsers } = service.shared.settings;
    const join = (label?: string): Task<Session> => this.party.visitor(label).sessionOn(service);
    if (this.label === undefined || stepUsers.length === 0) yield* runListedSteps(session, join, this.think);
    else if (!stepUsers.includes(this.label)) shareValues(steps, yield* join(), session);
  }

  private *firstLogin(): Task<Session | undefined> {
    for (const service of this.services.filter(hasOwnLogin)) {
      const session = yield* this.sessionOn(service);
      if (session.logInAgain !== undefined) return session;
    }
    return undefined;
  }
}

/** The users of one sequence, by label. */
export class Party {
  /** The users whose accounts a restore has removed. */
  readonly former: Visitor[] = [];
  private readonly services: readonly Service[];
  private readonly options: PartyOptions;
  private readonly visitors = new Map<string | undefined, Visitor>();

  constructor(services: readonly Service[], options: PartyOptions = {}) {
    this.services = services;
    this.options = options;
  }

  get all(): Visitor[] {
    return [...this.visitors.values()];
  }

  visitor(label?: string): Visitor {
    if (!this.visitors.has(label)) this.visitors.set(label, new Visitor(this, this.services, label, this.options));
    return this.visitors.get(label) as Visitor;
  }

  /** Returns a function that brings back the present users, with their credentials and the resources that they know. */
  save(): () => void {
    const present = this.all;
    const credentials = present.flatMap(({ openSessions }) => openSessions.map((one) => one.credentials));
    const tokens = credentials.map(({ token }) => token);
    const restores = [
      ...credentials.map((one) => one.saveCookies()),
      ...present.flatMap(({ pool }) => pool?.save() ?? []),
    ];
    return () => {
      for (const visitor of this.all.filter((one) => !present.includes(one))) {
        this.visitors.delete(visitor.label);
        this.former.push(visitor);
      }
      for (const restore of restores) restore();
      for (const [at, one] of credentials.entries()) one.token = tokens[at];
    };
  }

  /** Returns false if the first user cannot log in although others have, as when sign-up is down or rate limited. */
  *enter(service: Service): Task<boolean> {
    const visitor = this.visitor();
    yield* visitor.sessionOn(service);
    return visitor.isLoggedIn || !this.services.some(({ shared }) => shared.hasLoggedIn);
  }
}
