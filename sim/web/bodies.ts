/** Sends and receives the bodies of requests and responses. */
import { builtIn } from '../async/host-process.ts';
import { Delay, type NodeLoop } from '../async/node-loop.ts';
import { Chunks } from './chunks.ts';
import type { BodyPart } from './frames.ts';

export const NO_BODY: BodyPart = { body: new Uint8Array(0), isLast: true };

/** A stream that needs no time, and never ends, would keep its turn from ending. */
const MAX_CHUNKS_IN_TURN = 1_000;
/** The time between such turns, in µs. */
const FULL_WINDOW = 1_000;

export interface BodySink {
  write(part: BodyPart): void;
  failed(error: unknown): void;
}

function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(chunks.reduce((length, chunk) => length + chunk.length, 0));
  chunks.reduce((offset, chunk) => (all.set(chunk, offset), offset + chunk.length), 0);
  return all;
}

/**
 * Reads a body, and returns the function that cancels it. What is ready in one turn becomes one part, in an event of its own,
 * because the number of promise jobs of a stream differs between versions of Node. The first part may be empty.
 */
export function sendBody(loop: NodeLoop, stream: ReadableStream | null, sink: BodySink): () => void {
  const reader = stream?.getReader();
  let chunks: Uint8Array[] = [];
  let outcome: { readonly error?: unknown } | undefined = reader ? undefined : {};
  let isDue = false;
  let isCancelled = false;
  const flush = (): void => {
    const part = { body: joined(chunks), isLast: outcome !== undefined && !('error' in outcome) };
    chunks = [];
    isDue = false;
    if (isCancelled) return;
    sink.write(part);
    if (outcome !== undefined && !part.isLast) sink.failed(outcome.error);
  };
  const flushSoon = (): void => {
    if (!isDue) loop.begin(new Delay(0), flush);
    isDue = true;
  };
  const read = async (from: ReadableStreamDefaultReader): Promise<void> => {
    for (let next = await from.read(); !next.done; next = await from.read()) {
      // As in `node:http`, a chunk may be a string.
      chunks.push(Buffer.from(next.value as Uint8Array));
      flushSoon();
      if (chunks.length >= MAX_CHUNKS_IN_TURN) await loop.wait(new Delay(FULL_WINDOW));
    }
  };
  const finish = (result: NonNullable<typeof outcome>): void => {
    outcome = result;
    if (!isCancelled) flushSoon();
  };
  flushSoon();
  if (reader !== undefined)
    read(reader).then(
      () => finish({}),
      (error: unknown) => finish({ error }),
    );
  return () => {
    isCancelled = true;
    if (outcome === undefined) reader?.cancel().catch(() => undefined);
  };
}

/** Encodes a form. Node's own boundary takes random numbers in a way that depends on its version, and may ignore the seed. */
export function multipart(form: FormData): Blob {
  const boundary = `----formdata-orrery-${Math.random().toFixed(12).slice(2)}`;
  const withCrlf = (text: string): string => text.replace(/\r\n?|\n/g, '\r\n');
  const quoted = (text: string): string => `"${text.replace(/["\r\n]/g, (one) => encodeURIComponent(one))}"`;
  const parts = [...form].flatMap(([name, value]) => {
    const head = `--${boundary}\r\nContent-Disposition: form-data; name=${quoted(withCrlf(name))}`;
    if (typeof value === 'string') return [`${head}\r\n\r\n${withCrlf(value)}\r\n`];
    const type = value.type || 'application/octet-stream';
    return [`${head}; filename=${quoted(value.name)}\r\nContent-Type: ${type}\r\n\r\n`, value, '\r\n'];
  });
  return new Blob([...parts, `--${boundary}--\r\n`], { type: `multipart/form-data; boundary=${boundary}` });
}

/** Returns as much of the content as these first bytes of a body have. Node's zlib streams would need further events. */
function decoded(bytes: Uint8Array, coding: string): Uint8Array {
  const zlib = builtIn('node:zlib');
  if (coding === 'br') return zlib.brotliDecompressSync(bytes, { finishFlush: zlib.constants.BROTLI_OPERATION_FLUSH });
  if (coding === 'zstd') return zlib.zstdDecompressSync(bytes, { finishFlush: zlib.constants.ZSTD_e_flush });
  const isRaw = coding === 'deflate' && ((bytes[0] ?? 0) & 0x0f) !== 8;
  return (isRaw ? zlib.inflateRawSync : zlib.unzipSync)(bytes, { finishFlush: zlib.constants.Z_SYNC_FLUSH });
}

/** Returns the function that turns each chunk of a body into its content. An unknown coding leaves the body as it is. */
function decoderOf(contentEncoding: string): (chunk: Uint8Array) => Uint8Array {
  const codings = contentEncoding.toLowerCase().split(/\s*,\s*/);
  if (!codings.every((coding) => /^((x-)?gzip|deflate|br|zstd)$/.test(coding))) return (chunk) => chunk;
  const chunks: Uint8Array[] = [];
  let length = 0;
  return (chunk) => {
    chunks.push(chunk);
    try {
      const content = codings.reduceRight(decoded, joined(chunks)).subarray(length);
      length += content.length;
      return content;
    } catch (cause) {
      throw new TypeError('terminated', { cause });
    }
  };
}

/** The content of a body is decoded by `encoding`. An abort of `signal` fails it until it has been read. */
interface Reading {
  /** The body's name in reports. */
  readonly name: string;
  readonly encoding?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Returns a body as the node's code reads it: a byte stream, whose chunks the seed cuts and joins. */
export function contentOf(loop: NodeLoop, body: Uint8Array | IncomingBody, reading: Reading): ReadableStream {
  const { name, encoding = '', signal } = reading;
  const incoming = body instanceof IncomingBody ? body : undefined;
  const whole = [body].values();
  const decode = decoderOf(encoding);
  const read = async (): Promise<Uint8Array | undefined> => {
    const { value } = (await (incoming?.reader.read() ?? whole.next())) as { readonly value?: Uint8Array };
    return value && decode(value);
  };
  const ready = (): number | undefined => (incoming === undefined ? 0 : incoming.queued);
  const chunks = new Chunks(loop, { read, ready, isStreamed: incoming !== undefined }, name);
  const pull = async (controller: ReadableByteStreamController): Promise<void> => {
    signal?.throwIfAborted();
    for (let chunk = await chunks.next(); chunk !== undefined; chunk = await chunks.next()) {
      signal?.throwIfAborted();
      if (chunk.length > 0) return controller.enqueue(new Uint8Array(chunk));
    }
    controller.close();
    (controller.byobRequest as ReadableStreamBYOBRequest | undefined)?.respond(0);
  };
  return new ReadableStream({ type: 'bytes', pull, cancel: (reason: unknown) => incoming?.reader.cancel(reason) });
}

/** A body whose parts are still arriving. */
export class IncomingBody {
  readonly reader: ReadableStreamDefaultReader<Uint8Array>;
  private controller: ReadableStreamDefaultController<Uint8Array> | undefined = undefined;

  constructor(cancelled: () => void) {
    const source = {
      start: (controller: IncomingBody['controller']): void => void (this.controller = controller),
      cancel: (): void => {
        this.controller = undefined;
        cancelled();
      },
    };
    this.reader = new ReadableStream<Uint8Array>(source, { highWaterMark: 0 }).getReader();
  }

  /** The number of parts that have not been read. It is undefined once the body has failed or is cancelled. */
  get queued(): number | undefined {
    const room = this.controller?.desiredSize;
    return typeof room === 'number' ? Math.abs(room) : undefined;
  }

  add({ body, isLast }: BodyPart): void {
    if (body.length > 0) this.controller?.enqueue(body.slice());
    if (isLast) this.controller?.close();
  }

  /** It has no effect once all of the body has been read. */
  fail(error: unknown): void {
    this.controller?.error(error);
  }
}
