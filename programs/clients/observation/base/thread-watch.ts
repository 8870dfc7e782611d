/** Observes what one thread does with the requests of an exploration. The adapters of packages report to it. */
import type * as channels from 'node:diagnostics_channel';
import type { IncomingMessage } from 'node:http';
import { evaluatedTexts } from '../../../node/realm/assignments.ts';
import { captureSites } from '../../../node/realm/stack-traces.ts';
import type { FileHook, Thread } from '../../../node/runtime/thread.ts';
import { SourceFrames } from '../../../node/source-frames.ts';
import type { Fields } from '../../openapi/api.ts';
import { asFields } from '../../openapi/schema.ts';
import { schemaOfCopy } from './copies.ts';
import { watchProperty } from './hooks.ts';
import { literalsNear } from './literals.ts';
import type { FieldPath, Locator, Observation, Place, Reader, ServedRoute } from './observation.ts';
import { WatchedData } from './watched-data.ts';

/** Connects one framework or validator. It is called for each thread, and returns the hooks for the package's files. */
export type Adapter = (watch: ThreadWatch) => readonly FileHook[];

const STACK_DEPTH = 16;
/** The code that reads a field is the seventh frame, after those of the observation. */
const READ_DEPTH = 7;

const isInstalled = (file: string): boolean => file.includes('/node_modules/');
const lineOf = (frame: ReturnType<SourceFrames['at']>): string | undefined => frame && `${frame.file}:${frame.line}`;

export class ThreadWatch {
  readonly data: WatchedData = new WatchedData((field) => this.readerOf(field));
  /** Called with the server when an observed request arrives, before the program gets it. */
  readonly onRequest: ((server: object) => void)[] = [];
  /** The handler for which a framework is adding routes to another framework. */
  handler: unknown;
  /** Whether such a framework is loaded. It also adds its middleware as routes for all methods, without a `handler`. */
  hasControllers = false;
  private readonly thread: Thread;
  private readonly sources: SourceFrames;
  private latest: { readonly observation: Observation; readonly request: object } | undefined;

  constructor(thread: Thread) {
    this.thread = thread;
    this.sources = new SourceFrames(thread);
  }

  /** The observation of the request that this thread is handling. */
  get current(): Observation | undefined {
    return this.latest?.observation.isOver === false ? this.latest.observation : undefined;
  }

  /** `pending` has the observations of the requests that are in progress. */
  install(pending: ReadonlySet<Observation>): void {
    this.data.hideFrom(this.thread);
    this.subscribe('http.server.request.start', (message) => {
      const { request, server } = message as { request: IncomingMessage; server: object };
      const [path] = (request.url ?? '').split('?');
      const host = request.headers.host;
      const observation = [...pending].find(
        (one) => one.method === request.method && one.path === path && (pending.size === 1 || one.host === host),
      );
      if (observation !== undefined) this.begin(observation, request, server);
    });
  }

  subscribe(channel: string, listener: (message: unknown) => void): void {
    (this.thread.library('diagnostics_channel') as unknown as typeof channels).subscribe(channel, listener);
  }

  /** Reports the routes of the application that has got the current request. The outermost one counts. */
  serves(routes: () => readonly ServedRoute[]): void {
    if (this.current !== undefined) this.current.routes ??= routes;
  }

  isObserved(request: unknown): boolean {
    return this.current !== undefined && this.latest?.request === request;
  }

  /** Watches `body`, `query` and `params` of a framework's object for the current request. */
  watchFields(holder: object, prototype?: object, places: readonly Place[] = ['body', 'query', 'path']): void {
    const observation = this.current as Observation;
    for (const place of places) {
      const watched = (value: unknown): unknown => this.data.watch(value, { observation, path: [place] });
      watchProperty(holder, place === 'path' ? 'params' : place, watched, prototype);
    }
  }

  /** Reports that a validator has got `input`. It counts if that is a part of the request, holds one, or is a copy. */
  validates(input: unknown, describe: () => Fields): void {
    const { current } = this;
    if (current === undefined || typeof input !== 'object' || input === null) return;
    const isNew = (path: FieldPath): boolean => !current.schemas.some(([known]) => known[0] === path[0]);
    const own = this.data.originOf(input)?.path;
    if (own !== undefined) return void ((own.length === 1 || isNew(own)) && current.schemas.push([own, describe()]));
    const members = Object.entries(Object.getOwnPropertyDescriptors(input));
    const parts = members.flatMap(([name, { value }]) => {
      const path = this.data.originOf(value)?.path;
      return path?.length === 1 ? { name, path } : [];
    });
    for (const { name, path } of parts) current.schemas.push([path, asFields(asFields(describe().properties)[name])]);
    const { lastUsed } = current;
    if (parts.length > 0 || lastUsed === undefined || !isNew(lastUsed.path)) return;
    const values = new Map<string, unknown>(members.map(([name, { value }]) => [name, value]));
    const found = schemaOfCopy(lastUsed, current, values, describe());
    if (found !== undefined) current.schemas.push(found);
  }

  /** Locates the nearest of the project's own lines on the stack. */
  here(): Locator {
    const { handler } = this;
    if (handler !== undefined) return () => this.lineOfFunction(handler);
    const captured = captureSites(STACK_DEPTH);
    return () => this.lineAt(this.ownSiteAmong(captured().sites));
  }

  private readerOf(field: string): Reader {
    const captured = captureSites(READ_DEPTH);
    return {
      locate: () => this.lineAt(this.ownSiteAmong(captured().sites)),
      literals: () => {
        const site = this.ownSiteAmong(captured().sites);
        const text = evaluatedTexts(this.thread).get(site?.getFileName() ?? '') ?? '';
        return literalsNear(text, site?.getLineNumber() ?? 1, field);
      },
    };
  }

  private ownSiteAmong(sites: readonly NodeJS.CallSite[]): NodeJS.CallSite | undefined {
    return sites.find((site) => !isInstalled(site.getFileName() ?? '') && this.sources.has(site.getFileName() ?? ''));
  }

  private lineAt(site: NodeJS.CallSite | undefined): string | undefined {
    return (
      site && lineOf(this.sources.at(site.getFileName() ?? '', site.getLineNumber() ?? 0, site.getColumnNumber() ?? 0))
    );
  }

  private lineOfFunction(handler: unknown): string | undefined {
    const code = String(handler);
    const [only, other] = [...evaluatedTexts(this.thread)].filter(
      ([file, text]) => !isInstalled(file) && text.includes(code),
    );
    if (only === undefined || other !== undefined) return undefined;
    const [file, text] = only;
    const before = text.slice(0, text.indexOf(code)).split('\n');
    return lineOf(this.sources.at(file, before.length, (before.at(-1) as string).length + 1));
  }

  private begin(observation: Observation, request: IncomingMessage, server: object): void {
    observation.onArrival?.(this.thread.machine.name);
    if (observation.isControl) return;
    this.latest = { observation, request };
    if (observation.isProbe) this.watchRouting(observation, request);
    else watchProperty(request, 'headers', (value) => this.data.watch(value, { observation, path: ['header'] }));
    for (const listener of this.onRequest) listener(server);
  }

  private watchRouting(observation: Observation, request: IncomingMessage): void {
    for (const name of ['url', 'method'])
      watchProperty(request, name, (value) => {
        // The caller is the fourth frame, after `captureSites`, this function and the getter.
        const caller = captureSites(4)().sites.slice(-1);
        observation.isRouted ||= caller[0]?.getFileName()?.startsWith('node:') !== true;
        observation.hasOtherHandlers ||= name === 'method' && this.ownSiteAmong(caller) !== undefined;
        return value;
      });
  }
}
