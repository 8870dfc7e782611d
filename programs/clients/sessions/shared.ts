/** The state that the sessions of one load generator share during a run. */
import type { PreparedRow } from '../../../sim/base/prepared-row.ts';
import type { Micros, World } from '../../../sim/internal.ts';
import type { DiscoveredApi } from '../discovery/discovered-api.ts';
import type { Discovery } from '../discovery/discovery.ts';
import type { Api, ApiOperation, ApiSecurity } from '../openapi/api.ts';
import { ApiKnowledge } from '../openapi/knowledge.ts';
import type { AuthRole } from './auth-routes.ts';
import type { SessionLog } from './exchange.ts';
import type { SessionSettings } from './settings.ts';
import type { Transport } from './transport.ts';

interface Explored extends DiscoveredApi {
  /** The writes that are named like a login or a logout, but have not turned out to be one. */
  ordinary?: string[];
  /** The rows without which a new user cannot sign up or log in. */
  loginRows?: PreparedRow[];
}

export class Shared {
  readonly settings: SessionSettings;
  readonly world: World;
  readonly log: SessionLog;
  readonly knowledge = new ApiKnowledge();
  /** That of the generator's current process. */
  transport!: Transport;
  api: Api | undefined;
  /** Only a run that observes the program has it. */
  discovery: Discovery | undefined;
  /** What this run or an earlier exploration has added to the document. */
  discovered: Explored = {};
  hasAddedRoutes = false;
  /** The file or the path of the document. */
  document: string | undefined;
  /** The reason why the load has no document, or has not started. */
  problem: string | undefined;
  /** Whether the load still waits for its service to accept a connection. */
  isRefused?: boolean;
  /** When the service first left a request for its document without a response. */
  silentSince: Micros | undefined;
  auth: ReadonlyMap<AuthRole, readonly ApiOperation[]> = new Map();
  /** The operation of each role that has worked, and the index of its variant of the fields. */
  readonly proven = new Map<AuthRole, readonly [ApiOperation, number]>();
  /** The number of sign-ups with each user role, such as `seller`. It is infinite if the service rejects the role. */
  readonly userRoles = new Map<string, number>();
  /** The way to send a token, if the declared one has failed and this one has worked. */
  scheme: readonly ApiSecurity[] | undefined;
  /** The routes on which other schemes were tried. */
  readonly schemeTrials = new Set<string>();
  /** The routes that have succeeded. */
  readonly working = new Set<string>();
  /** The time until which each route is rate limited, and the number of 429 responses in a row. */
  readonly limits = new Map<string, { readonly until: Micros; readonly count: number }>();
  /** For each step that has a capture or awaits mail, why it failed, or undefined once it has worked. */
  readonly stepProblems = new Map<object, string | undefined>();
  /** The names of the `headers` that had values for all their placeholders. */
  readonly sentHeaders = new Set<string>();
  /** Whether a sign-up sends mail, once that is known. */
  sendsMail: boolean | undefined;
  /** For each route that lacks a resource, the failed write that should have created it. */
  readonly blocked = new Map<string, string>();
  /** The rejected write that blocks most other operations, and its remedy. */
  blocker: { readonly route?: string; readonly advice: string } | undefined;
  /** Whether the load only replays some sequences. */
  isReplaying = false;
  /** The number of times that a sequence has been started. */
  passes = 0;
  unique = 0;
  requestsLeft = Infinity;
  until: Micros = Infinity;

  constructor(settings: SessionSettings, world: World, machine: string) {
    this.settings = settings;
    this.world = world;
    this.log = { machine, exchanges: [], closed: new Set(), loggedIn: new Set() };
  }

  get hasLoggedIn(): boolean {
    return this.log.loggedIn.size > 0;
  }

  get isOver(): boolean {
    return this.requestsLeft <= 0 || this.world.now >= this.until;
  }

  /** Returns the time until a rate-limited route may be requested again. */
  backoff(route: string): Micros {
    return Math.max(0, (this.limits.get(route)?.until ?? 0) - this.world.now);
  }
}
