/** The `Response` of a `fetch`. Node's streams are slow, so it gets one only if the caller needs more than its text. */
import type { ResponseHead } from './frames.ts';

export interface Fetched extends ResponseHead, Pick<Response, 'url' | 'redirected' | 'type'> {
  /** The whole content, if it has arrived and needs no decoding. */
  readonly bytes: Uint8Array | undefined;
  readonly signal: AbortSignal | undefined;
  /** It is called at most once. */
  openBody(): ReadableStream | null;
}

const DELEGATED = ['arrayBuffer', 'blob', 'bytes', 'formData'] as const;

function immutable(): never {
  throw new TypeError('immutable');
}

type FetchedClass = new (fetched: Fetched) => Response;

function fetchedClassOf(Base: typeof Response): FetchedClass {
  // The types declare the members of `Response` as fields, which a subclass could not override.
  const Untyped = Base as unknown as new (body: null, init: ResponseHead) => Pick<Response, 'headers'>;
  return class Response extends Untyped {
    readonly #fetched: Fetched;
    #streamed: globalThis.Response | undefined;
    #isTextRead = false;

    constructor(fetched: Fetched) {
      const { status, statusText, headers } = fetched;
      super(null, { status, statusText, headers });
      this.#fetched = fetched;
      for (const name of ['set', 'append', 'delete']) Object.defineProperty(this.headers, name, { value: immutable });
    }

    static {
      for (const name of DELEGATED) {
        const value = function (this: Response): Promise<unknown> {
          return this.#withStream()[name]();
        };
        Object.defineProperty(this.prototype, name, { value, writable: true, configurable: true });
      }
    }

    #withStream(): globalThis.Response {
      if (this.#streamed !== undefined) return this.#streamed;
      this.#streamed = new Base(this.#isTextRead ? '' : this.#fetched.openBody(), { headers: this.headers });
      if (this.#isTextRead) void this.#streamed.text();
      return this.#streamed;
    }

    get url(): string {
      return this.#fetched.url;
    }

    get redirected(): boolean {
      return this.#fetched.redirected;
    }

    get type(): string {
      return this.#fetched.type;
    }

    get body(): ReadableStream | null {
      return this.#withStream().body;
    }

    get bodyUsed(): boolean {
      return this.#isTextRead || this.#streamed?.bodyUsed === true;
    }

    async text(): Promise<string> {
      const { bytes, signal } = this.#fetched;
      if (bytes === undefined || this.#isTextRead || this.#streamed !== undefined) return this.#withStream().text();
      this.#isTextRead = true;
      signal?.throwIfAborted();
      return new TextDecoder().decode(bytes);
    }

    async json(): Promise<unknown> {
      return JSON.parse(await Response.prototype.text.call(this));
    }

    clone(): Response {
      // A response cancels its stream when it is collected, so the copy must keep it.
      const copy = this.#withStream().clone();
      return new Response({ ...this.#fetched, bytes: undefined, openBody: () => copy.body });
    }
  } as unknown as FetchedClass;
}

/** Using the global loads undici, and a test may have replaced it. */
const classes = new WeakMap<typeof Response, FetchedClass>();

export const fetchedResponse = (fetched: Fetched): Response =>
  new (classes.getOrInsertComputed(Response, () => fetchedClassOf(Response)))(fetched);
