/** The types of the native objects that do the cryptography. */
import { bindingOf } from '../realm/internals.ts';

export type Pem = string | ArrayBufferView;

export interface NativeContext {
  init(method: string | undefined, minVersion: number, maxVersion: number): void;
  addCACert(pem: Pem): void;
  addCRL(pem: Pem): void;
  setCiphers(list: string): void;
  loadPKCS12(archive: ArrayBufferView, ...passphrase: readonly ArrayBufferView[]): void;
  setSessionTimeout(seconds: number): void;
  setTicketKeys(keys: Uint8Array): void;
}

export const nativeContextClass = (): new () => NativeContext =>
  bindingOf<{ readonly SecureContext: new () => NativeContext }>('crypto').SecureContext;

/** A `WriteWrap` or `ShutdownWrap`. */
export interface NativeRequest {
  /** OpenSSL's description of a failure. */
  error?: string | undefined;
  oncomplete?: (status: number) => void;
}

/** A `JSStream`, which carries the ciphertext. */
export interface NativeStream {
  onwrite: (request: NativeRequest, buffers: readonly Buffer[]) => number;
  onshutdown: () => number;
  readBuffer(bytes: Uint8Array): void;
  emitEOF(): void;
  finishWrite(request: NativeRequest, status: number): void;
}

/** A `TLSWrap`. It has many more methods and callbacks, which are used by name. */
export interface NativeTls {
  [name: string | symbol]: unknown;
  onread: (buffer: ArrayBuffer | undefined) => void;
  /** Newer releases of Node take no request, and return one if the write is asynchronous. */
  writeLatin1String(request: NativeRequest | null, text: string): number | NativeRequest;
  shutdown(request: NativeRequest): number;
  destroySSL(): void;
}

export interface NativeStreams {
  readonly WriteWrap: new () => NativeRequest;
  readonly ShutdownWrap: new () => NativeRequest;
  readonly streamBaseState: Int32Array;
  readonly kReadBytesOrError: number;
  readonly kArrayBufferOffset: number;
  /** Only the releases that take no request have this slot. */
  readonly kLastWriteErr?: number;
}

type Wrap = (stream: NativeStream, context: NativeContext, isServer: boolean, hasPendingWrite: boolean) => NativeTls;

export function createNativePair(context: NativeContext, isServer: boolean): [NativeStream, NativeTls] {
  const stream = new (bindingOf<{ readonly JSStream: new () => NativeStream }>('js_stream').JSStream)();
  return [stream, bindingOf<{ readonly wrap: Wrap }>('tls_wrap').wrap(stream, context, isServer, false)];
}
