/** The form of a case that runs against both Node's web APIs and the simulated ones, and the helpers of its code. */
import type { WebServer } from '../../sim/index.ts';

/** The server's code reports its observations to the client's code, outside the network. */
export type Report = (value: unknown) => void;

export interface ClientTools {
  /** The server's origins. `other` is a second one. */
  readonly http: string;
  readonly other: string;
  readonly ws: string;
  readonly WebSocket: typeof WebSocket;
  readonly EventSource: typeof EventSource;
  /** Waits until the server has made this many reports, and returns them. */
  reports(count: number): Promise<unknown[]>;
  /** Waits until the case's fault has been injected. */
  inject(): Promise<void>;
}

export interface WebCase {
  readonly server: (report: Report) => WebServer;
  readonly client: (tools: ClientTools) => Promise<unknown>;
  /** A killed server stays down. */
  readonly fault?: 'kill' | 'reset';
  /** Set if the simulation differs from the real result, which is also in the recording. */
  readonly differs?: { readonly real: unknown; readonly simulated: unknown; readonly reason: string };
  /** How the package `ws` as a client differs from Node's `WebSocket`, whose result is the recorded one. */
  readonly wsClient?: string;
}

export type WebCases = Record<string, WebCase>;

export const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
export const never = () => new Promise<never>(() => {});
export const encode = (text: string) => new TextEncoder().encode(text);
export const decode = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

/** It polls, because simulated nodes must not share a promise. */
export function mailbox(): { report: Report; reports: ClientTools['reports'] } {
  const values: unknown[] = [];
  return {
    report: (value) => void values.push(value),
    async reports(count) {
      for (let polls = 0; values.length < count && polls < 2_000; polls++) await sleep(5);
      return values.slice(0, count);
    },
  };
}

export function describeError(error): string {
  if (!(error instanceof Error)) return `thrown ${error}`;
  const code = error.cause?.code;
  return `${error.name}: ${error.message}${code ? ` (${code})` : ''}`;
}

/** Returns the value of a promise, or the description of its error. */
export const outcome = (promise: Promise<unknown>) => promise.catch(describeError);

/** Returns the name of the error that `work` throws. */
export function thrownBy(work: () => unknown): string {
  try {
    work();
    return 'nothing';
  } catch (error) {
    return error.name;
  }
}

export const nextEvent = (target, type: string) =>
  new Promise((resolve) => target.addEventListener(type, resolve, { once: true }));

/** Returns a stream that has these chunks and stays open, and its controller. */
export function openStream(chunks: string[], cancel?: () => void) {
  let controller: ReadableStreamDefaultController;
  const stream = new ReadableStream({ start: (given) => void (controller = given), cancel });
  for (const chunk of chunks) controller.enqueue(encode(chunk));
  return { stream, controller };
}

/** Returns a stream with a pause before each chunk. */
export const slowStream = (chunks: string[]) =>
  new ReadableStream({
    async start(controller) {
      for (const chunk of chunks) {
        await sleep(5);
        controller.enqueue(encode(chunk));
      }
      controller.close();
    },
  });

/** Reads chunks until the text has at least this length. */
export async function readText(reader: ReadableStreamDefaultReader, length = 0) {
  let text = '';
  do text += decode((await reader.read()).value);
  while (text.length < length);
  return text;
}

export const pathOf = (request: Request) => new URL(request.url).pathname;

export const pick = (headers: Headers, ...names: string[]) =>
  Object.fromEntries(names.filter((name) => headers.has(name)).map((name) => [name, headers.get(name)]));
