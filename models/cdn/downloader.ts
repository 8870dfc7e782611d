/**
 * A client that downloads resources in byte ranges, like a media player or a resumed download. The resource may change
 * during the download. With `If-Range`, the server then sends the whole new version. Without it, the client silently
 * combines parts of different versions.
 */
import {
  CallError,
  checkOptions,
  compile,
  constant,
  defineModel,
  ms,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { strongTag } from './byte-ranges.ts';
import { lowerCased, type HttpHeaders, type HttpProtocol, type HttpResponse } from './http-message.ts';

export interface DownloaderOptions {
  /** The cache or origin to download from. */
  readonly from: NodeRef<HttpProtocol>;
  /** The URLs to download in turn, repeatedly. At least one is required. */
  readonly urls: readonly string[];
  /**
   * The size of each range in bytes, at least 1.
   * @defaultValue `65_536`
   */
  readonly size?: number;
  /**
   * Whether to send `If-Range`, which detects a change during the download.
   * @defaultValue `true`
   */
  readonly ifRange?: boolean;
  /**
   * The delay between two range requests.
   * @defaultValue A constant 20 ms.
   */
  readonly pause?: Distribution;
  /**
   * The timeout for each range request. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The time on the client's clock after which no download starts.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'reader'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<DownloaderOptions> = {
  from: 'a cache or origin node',
  urls: 'a list of at least one URL',
  size: true,
  ifRange: true,
  pause: true,
  timeout: true,
  until: true,
  role: true,
};

export interface DownloaderState {
  /** The number of downloads started since the last boot. */
  begun: number;
}

type OwnContext = Context<DownloaderState>;

/**
 * Creates a client that downloads resources with HTTP range requests. It records each one as a `download` operation
 * whose output is the body. Counters: `pieces`, and `anew` for downloads restarted because the resource changed.
 * @throws ConfigError if an option is invalid.
 */
export function downloader(options: DownloaderOptions): Actor<DownloaderState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'downloader');
  const loader = new Loader(options);
  return defineModel<DownloaderState, Record<never, never>>({
    role: options.role ?? 'reader',
    init: () => ({ begun: 0 }),
    start: (_state, ctx) => ctx.spawn(loader.works(ctx)),
  });
}

/** Holds configuration only, no simulation state. */
class Loader {
  private readonly options: DownloaderOptions;
  private readonly size: number;
  private readonly pause: Sampler;
  private readonly timeout: Micros;
  private readonly until: Micros;

  constructor(options: DownloaderOptions) {
    const { size = 65_536, pause, timeout, until } = options;
    this.options = options;
    wholeNumber(options.urls.length, 'downloader.urls.length');
    this.size = wholeNumber(size, 'downloader.size');
    this.pause = compile(pause ?? constant(ms(20)), 'downloader.pause');
    this.timeout = parsePeriod(timeout ?? '1s', 'downloader.timeout');
    this.until = until === undefined ? Infinity : parseDuration(until, 'downloader.until');
  }

  *works(ctx: OwnContext): Flow {
    const { from, urls } = this.options;
    while (ctx.clock.monotonic < this.until) {
      const url = urls[ctx.update((state) => state.begun++) % urls.length] as string;
      const operation = ctx.invoked({ f: 'download', key: url });
      try {
        const text = yield* this.load(url, ctx);
        if (text === undefined) ctx.completed(operation, 'fail', 'there is no such page now');
        else ctx.completed(operation, 'ok', text, from as NodeRef);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.completed(operation, 'fail', error.message);
      }
      yield* ctx.sleep(Math.max(1, this.pause.sample(ctx.random)));
    }
  }

  /** Downloads one URL. Returns undefined if it does not exist or is unavailable. */
  private *load(url: string, ctx: OwnContext): Flow<string | undefined> {
    let text = '';
    let tag: string | undefined;
    for (;;) {
      const condition = this.options.ifRange === false || tag === undefined ? {} : { 'if-range': tag };
      const range = `bytes=${text.length}-${text.length + this.size - 1}`;
      const response = yield* this.get(url, { range, ...condition }, ctx);
      const headers = lowerCased(response.headers);
      if (response.status === 200) {
        if (text !== '') ctx.count('anew');
        return String(response.body);
      }
      if (response.status === 416 && text !== '') {
        // The resource is now shorter than the part already downloaded.
        ctx.count('anew');
        text = '';
        tag = undefined;
        continue;
      }
      if (response.status !== 206) return undefined;
      tag ??= strongTag(headers);
      text += String(response.body);
      if (text.length >= Number(headers['content-range']?.split('/')[1])) return text;
      yield* ctx.sleep(this.pause.sample(ctx.random));
    }
  }

  private *get(url: string, headers: HttpHeaders, ctx: OwnContext): Flow<HttpResponse> {
    ctx.count('pieces');
    return yield* ctx.call(this.options.from, 'request', { method: 'GET', url, headers }, { timeout: this.timeout });
  }
}
