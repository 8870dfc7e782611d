/** Finds the routes and fields of one service by watching its program, as EvoMaster's white-box mode does for the JVM. */
import type { World } from '../../../sim/index.ts';
import { statementLogs } from '../../os/base/logged-statement.ts';
import type { Locator, Observation } from '../observation/base/observation.ts';
import { Observer } from '../observation/observer.ts';
import type { Api, ApiOperation } from '../openapi/api.ts';
import { EMPTY_API, withDiscovered, type DiscoveredApi } from './discovered-api.ts';
import type { Evidence } from './evidence.ts';
import { RouteLearner } from './route-learner.ts';
import { compareRoutes, withTemplates } from './served-routes.ts';

const TOKEN_HEADER = /^(?!.*(?:refresh|[cx]srf)).*(?:token|jwt|auth)/;

/** Ends the observation of a request, and returns whether the request should be built and sent again. */
type Conclude = (outcome: Omit<Evidence, 'observation' | 'statements'>) => boolean;

export class Discovery {
  readonly found: DiscoveredApi = {};
  /** Whether the explorer is sending its requests, one at a time. */
  isLearning = false;
  private readonly world: World;
  private readonly observer: Observer;
  private readonly probes: Observation[] = [];
  private readonly learners = new Map<ApiOperation, RouteLearner>();
  private declarations: ReadonlyMap<string, Locator | undefined> = new Map();
  private readonly latest = new Map<string, Observation>();

  constructor(world: World) {
    this.world = world;
    this.observer = Observer.of(world);
  }

  /** A program may have several applications, and only a request shows which one is behind the URL. */
  get needsProbe(): boolean {
    return this.observer.hasFramework && this.probes.length === 0;
  }

  /** Returns the function to call when the request has ended. */
  watchProbe(url: URL): (() => void) | undefined {
    if (this.probes.some(({ routes }) => routes !== undefined)) return undefined;
    const observation = this.observer.begin('GET', url, true);
    this.probes.push(observation);
    return () => this.observer.end(observation);
  }

  /** Call it after the probes. A load that does not explore gets no routes, and only learns whether it misses writes. */
  findRoutes(document: Api | undefined, explores: boolean): DiscoveredApi {
    const { probes, found } = this;
    const served = withTemplates(probes.at(-1)?.routes?.() ?? []);
    const mayHaveOthers = probes.some((one) => one.hasOtherHandlers || (one.isRouted && served.length === 0));
    const hasWrites = served.some(({ method }) => method !== 'GET');
    if (document === undefined && (mayHaveOthers || (hasWrites && !explores))) found.hasUnknownWrites = true;
    if (!explores) return found;
    const { basePath, added, locators } = compareRoutes(document ?? EMPTY_API, served);
    this.declarations = locators;
    if (basePath !== (document ?? EMPTY_API).basePath) found.basePath = basePath;
    if (Object.keys(added).length > 0) found.routes = added;
    return found;
  }

  watch(operation: ApiOperation, url: URL, api: Api): Conclude | undefined {
    if (!this.isLearning) return undefined;
    const learner = this.learners.get(operation) ?? new RouteLearner(operation);
    this.learners.set(operation, learner);
    if (learner.isDone) return undefined;
    const observation = this.observer.begin(operation.method, url);
    const start = statementLogs.get(this.world)?.length ?? 0;
    return (outcome) => {
      this.observer.end(observation);
      this.latest.set(operation.route, observation);
      if ([401, 403].includes(outcome.status) && this.findTokenHeader(observation, api)) return true;
      const statements = statementLogs.get(this.world)?.slice(start) ?? [];
      const repeats = learner.learn({ ...outcome, observation, statements });
      if (Object.keys(learner.inputs).length === 0) return repeats;
      const routes = (this.found.routes ??= {});
      routes[operation.route] = { ...routes[operation.route], ...learner.inputs };
      return repeats;
    };
  }

  /** Returns the line at which the handler has last read a field, or else the line that declares its route. */
  lineOf(route: string): string | undefined {
    const reads = [...(this.latest.get(route)?.reads.values() ?? [])].reverse();
    const direct = reads.filter(({ path }) => path[0] === 'body').map(({ reader }) => reader?.locate());
    return direct.find(Boolean) ?? this.declarations.get(route)?.();
  }

  private findTokenHeader({ reads }: Observation, api: Api): boolean {
    const names = [...reads.values()].flatMap(({ path, isCopy }) => (path[0] === 'header' && !isCopy ? path[1]! : []));
    const tokenHeader = names.find((name) => TOKEN_HEADER.test(name));
    if (tokenHeader === undefined || names.includes('authorization') || api.security.length > 0) return false;
    this.found.tokenHeader = tokenHeader;
    Object.assign(api, { security: withDiscovered(EMPTY_API, { tokenHeader })?.security });
    return true;
  }
}
