/** Finds the routes and fields of one service by watching its program, as EvoMaster's white-box mode does for the JVM. */
import type { World } from '../../../sim/internal.ts';
import { statementLogs } from '../../os/base/logged-statement.ts';
import type { Locator, Observation, ServedRoute } from '../observation/base/observation.ts';
import { below } from '../observation/frameworks/prefixes.ts';
import { Observer } from '../observation/observer.ts';
import type { Api, ApiOperation } from '../openapi/api.ts';
import { EMPTY_API, withDiscovered, type DiscoveredApi } from './discovered-api.ts';
import { isDenied, type Evidence } from './evidence.ts';
import { isBelow, mountsAmong, prefixOf } from './mounts.ts';
import { RouteLearner } from './route-learner.ts';
import { compareRoutes, withTemplates } from './served-routes.ts';

const TOKEN_HEADER = /^(?!.*(?:refresh|[cx]srf)).*(?:token|jwt|auth)/;

/** Ends the observation of a request, and returns whether the request should be built and sent again. */
type Conclude = (outcome: Omit<Evidence, 'observation' | 'statements'>) => boolean;

/** Sends a GET request to the service. */
type Probe<Wait> = (path: string) => Generator<Wait, { readonly status?: number; readonly body: string }, unknown>;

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
  private readonly libraryRoutes: ServedRoute[] = [];
  /** The mounted handlers that accept a made-up path, as a documentation page or a health check does. */
  private readonly catchAlls = new Set<string>();
  private isProbingMounts = false;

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
    if (!this.isProbingMounts && this.probes.some(({ routes }) => routes !== undefined)) return undefined;
    const observation = this.observer.begin('GET', url, true);
    if (!this.isProbingMounts) this.probes.push(observation);
    return () => this.observer.end(observation);
  }

  /** Sends a request to each mounted handler, which may pass it on, or to a router that the adapters then know. */
  *probeMounts<Wait>(get: Probe<Wait>): Generator<Wait, void, unknown> {
    this.isProbingMounts = true;
    const prefixes = new Set(mountsAmong(this.served));
    for (const prefix of prefixes) {
      const { status = 500 } = yield* get(`${prefix}/orrery-probe`);
      if (status < 300) this.catchAlls.add(prefix);
      for (const inner of mountsAmong(this.served)) prefixes.add(inner);
    }
    for (const { defaultPrefix, probe, routes } of this.probes.at(-1)?.libraries ?? [])
      for (const prefix of new Set([defaultPrefix, ...this.served.flatMap((one) => prefixOf(one) ?? [])])) {
        if ((yield* get(prefix + probe.path)).body !== probe.response) continue;
        this.libraryRoutes.push(...below(prefix, routes));
        break;
      }
  }

  private get served(): readonly ServedRoute[] {
    return this.probes.at(-1)?.routes?.() ?? [];
  }

  /** A handler that follows known writes below its path is their fallback. */
  private unknownMounts(api: Api, basePath: string): string[] {
    const documented = api.operations.map((one) => ({ ...one, path: (one.basePath ?? basePath) + one.path }));
    const listed = this.served.filter((one) => prefixOf(one) === undefined);
    const writes = [...documented, ...listed].filter(({ method }) => method !== 'GET' && method !== 'HEAD');
    return mountsAmong(this.served).filter(
      (prefix) => !this.catchAlls.has(prefix) && !writes.some(({ path }) => isBelow(path, prefix)),
    );
  }

  /** Call it after the probes. A load that does not explore gets no routes, and only learns whether it misses writes. */
  findRoutes(document: Api | undefined, explores: boolean): DiscoveredApi {
    const { probes, found } = this;
    const served = withTemplates([...this.served, ...this.libraryRoutes]);
    const mayHaveOthers = probes.some((one) => one.hasOtherHandlers || (one.isRouted && served.length === 0));
    const hasWrites = served.some(({ method }) => method !== 'GET');
    if (document === undefined && (mayHaveOthers || (hasWrites && !explores))) found.hasUnknownWrites = true;
    if (!explores) return found;
    const { basePath, added, locators } = compareRoutes(document ?? EMPTY_API, served);
    this.declarations = locators;
    if (basePath !== (document ?? EMPTY_API).basePath) found.basePath = basePath;
    if (Object.keys(added).length > 0) found.routes = added;
    const mounts = this.unknownMounts(document ?? EMPTY_API, basePath);
    if (mounts.length > 0) found.mounts = mounts;
    if (mounts.length > 0 && document === undefined) found.hasUnknownWrites = true;
    return found;
  }

  watch(operation: ApiOperation, url: URL, api: Api): Conclude | undefined {
    if (!this.isLearning) return undefined;
    const learner = this.learners.get(operation) ?? new RouteLearner(operation);
    this.learners.set(operation, learner);
    if (learner.isDone) return undefined;
    const observation = this.observer.begin(operation.method, url);
    observation.isControl = learner.needsControl;
    const start = statementLogs.get(this.world)?.length ?? 0;
    return (outcome) => {
      this.observer.end(observation);
      if (observation.isControl) {
        learner.concludeControl(outcome);
        return false;
      }
      this.latest.set(operation.route, observation);
      if (isDenied(outcome) && this.findTokenHeader(observation, api)) return true;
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
