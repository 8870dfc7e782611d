/**
 * Replaces `tls_wrap`. The native implementation negotiates and encrypts. This handle passes Node's calls and callbacks
 * on, and replaces each value that depends on OpenSSL's random numbers or on the host's clock.
 */
import type { StreamHandle } from '../network/stream-handle.ts';
import { bindingOf } from '../realm/internals.ts';
import type { Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { asHost } from '../../os/base/as-host.ts';
import { testAuthority } from '../../os/tls/authority.ts';
import { certificateFrom, certificatesIn, type Certificate } from '../../os/tls/certificate.ts';
import { withoutThreadId } from './codec.ts';
import { HelloCallbacks } from './hello-callbacks.ts';
import type { NativeContext } from './native.ts';
import { TICKET_SIZE } from './records.ts';
import { settingsOf, type ContextSettings } from './secure-context.ts';
import { Sessions } from './sessions.ts';
import { standInsOf, type Endpoint, type StandIns } from './stand-ins.ts';
import { TlsStream } from './tls-stream.ts';
import { verifyError, withoutFrames } from './verify-error.ts';
import { verify, type TrustStore } from './verify.ts';

/** A ticket starts with the name of its key, which is not random. */
const KEY_NAME_SIZE = 16;

interface PeerCertificate {
  readonly raw?: Buffer;
  readonly issuerCertificate?: PeerCertificate;
}

class TlsHandle extends TlsStream {
  readonly #isServer: boolean;
  readonly #own: Endpoint;
  readonly #standIns: StandIns;
  readonly #sessions: Sessions;
  readonly #hello: HelloCallbacks | undefined;
  #trust: ContextSettings;
  #rejectsUnauthorized = false;

  /** Passes on the native methods that this class does not replace, such as `getCipher`. They differ between releases. */
  static inherit(native: object): void {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(native))) {
      if (typeof value !== 'function' || name in this.prototype) continue;
      Reflect.set(this.prototype, name, function (this: TlsHandle, ...args: unknown[]) {
        const result = this.codec.call(name, ...args);
        this.#hello?.afterCall(name);
        return result;
      });
    }
  }

  constructor(thread: Thread, below: StreamHandle, context: NativeContext, isServer: boolean) {
    const settings = settingsOf(context) as ContextSettings;
    const own = {
      sessionLifetime: settings.sessionTimeout * 1e6,
      isService: isServer && thread.program.builtIn !== undefined,
    };
    super(thread, below, context, isServer, own);
    this.#isServer = isServer;
    this.#own = own;
    this.#trust = settings;
    this.#standIns = standInsOf(thread.machine.run);
    this.#sessions = new Sessions(thread.machine, own, this.reader, isServer);
    this.#hello = isServer ? new HelloCallbacks(this.codec) : undefined;
    this.#forwardCallbacks();
  }

  protected override decodeRecord(record: Buffer): void {
    super.decodeRecord(record);
    this.#hello?.afterRecord(record);
  }

  #forwardCallbacks(): void {
    const { codec } = this;
    const symbols = bindingOf<{ readonly onpskexchange: symbol; readonly owner_symbol: symbol }>('symbols');
    const forward = <A extends unknown[]>(name: string | symbol, convert = (...args: A): unknown[] => args): void => {
      codec.native[name] = codec.guard((...args: A) => {
        let result: unknown;
        const callback = Reflect.get(this, name) as ((...args: unknown[]) => unknown) | undefined;
        const converted = convert(...args);
        this.#hello?.beforeCallback(name);
        this.callBack(() => (result = callback?.apply(this, converted)));
        return result;
      });
    };
    // Native code follows this link to set the socket's `servername`.
    codec.native[symbols.owner_symbol] = this;
    for (const name of ['oncertcb', 'onocspresponse', 'ALPNCallback', symbols.onpskexchange]) forward(name);
    // Node takes the time 0 to mean that there has been no handshake.
    forward('onhandshakestart', () => [Math.floor(this.thread.loop.now / 1_000) + 1]);
    forward('onhandshakedone', () => (this.established(), []));
    forward('onnewsession', (id: Buffer, session: Buffer) => [this.#mask(id), this.#sessions.conceal(session)]);
    forward('onclienthello', (hello: { sessionId: Buffer }) => [{ ...hello, sessionId: this.#mask(hello.sessionId) }]);
    forward('onerror', (error: Error) => [
      withoutFrames(Object.assign(error, { message: withoutThreadId(error.message) })),
    ]);
    forward('onkeylog', (line: Buffer) => {
      const mask = (hex: string): string => this.#standIns.of(Buffer.from(hex, 'hex')).toString('hex');
      return [Buffer.from(line.toString().replaceAll(/\b[0-9a-f]{16,}\b/g, mask))];
    });
  }

  // Certificates.

  get sni_context(): unknown {
    return this.codec.native['sni_context'];
  }
  set sni_context(context: unknown) {
    this.codec.native['sni_context'] = context;
    this.#trust = settingsOf(context) ?? this.#trust;
  }
  setKeyCert(context: unknown): void {
    this.codec.call('setKeyCert', context);
    if (this.#isServer) this.#trust = settingsOf(context) ?? this.#trust;
  }
  setVerifyMode(requestsCertificate: boolean, rejectsUnauthorized: boolean): void {
    this.codec.call('setVerifyMode', requestsCertificate, rejectsUnauthorized);
    this.#rejectsUnauthorized = rejectsUnauthorized;
  }

  verifyError(): unknown {
    const session = this.codec.call('isSessionReused') ? (this.#own.offered ?? this.reader.peer?.offered) : undefined;
    let verdict = session?.[this.#isServer ? 'server' : 'client']?.verdict;
    if (verdict === undefined) {
      const [leaf, ...others] = this.#peerChain();
      // Without a certificate the result does not depend on the time.
      if (leaf === undefined) return this.codec.call('verifyError');
      const peer = this.#isServer ? 'client' : 'server';
      const now = this.thread.machine.wall() / 1_000;
      verdict = { failure: verify({ sent: [leaf, ...others], peer, store: this.#storeForPeer(), now }) };
    }
    this.#own.verdict = verdict;
    return verdict.failure === undefined ? null : verifyError(this.thread, verdict.failure, this.#rejectsUnauthorized);
  }

  /** A simulated service stands in for the server whose authority the client lists in `ca`, so it is trusted too. */
  #storeForPeer(): TrustStore {
    const trust = this.#trust;
    if (this.reader.peer?.isService !== true) return trust;
    const roots = certificatesIn(asHost(testAuthority).cert);
    return {
      find(subject) {
        const own = roots.filter((root) => root.subject === subject);
        return own.length > 0 ? own : trust.find(subject);
      },
      revocationLists: [],
      allowsPartialChain: trust.allowsPartialChain,
    };
  }

  #peerChain(): Certificate[] {
    const chain = new Map<PeerCertificate, Certificate | undefined>();
    let next = this.codec.call('getPeerCertificate', true) as PeerCertificate | undefined;
    for (; next?.raw !== undefined && !chain.has(next); next = next.issuerCertificate)
      chain.set(next, certificateFrom(next.raw));
    const [leaf, ...others] = chain.values();
    if (chain.size > 0 && leaf === undefined)
      throw refusal('a certificate that is not in DER encoding', 'issue one with testAuthority()');
    return [leaf, ...others].flatMap((certificate) => certificate ?? []);
  }

  // Sessions and secrets.

  getSession(): Buffer | undefined {
    const real = this.codec.call('getSession') as Buffer | undefined;
    return real && this.#sessions.conceal(real);
  }
  setSession(session: unknown): void {
    const real = this.#sessions.offer(session);
    if (real !== undefined || session === undefined) this.codec.call('setSession', real);
  }
  loadSession(session: unknown): void {
    this.codec.call('loadSession', this.#sessions.offer(session));
  }
  getTLSTicket(): Buffer | undefined {
    const real = this.codec.call('getTLSTicket') as Buffer | undefined;
    return real && Buffer.concat([real.subarray(0, KEY_NAME_SIZE), this.#standIns.of(real, TICKET_SIZE)]);
  }
  getFinished(): Buffer | undefined {
    return this.#mask(this.codec.call('getFinished') as Buffer | undefined);
  }
  getPeerFinished(): Buffer | undefined {
    return this.#mask(this.codec.call('getPeerFinished') as Buffer | undefined);
  }
  exportKeyingMaterial(length: number, label: string, context: unknown): Buffer | undefined {
    const real = this.codec.call('exportKeyingMaterial', 32, label, context) as Buffer | undefined;
    return real && this.#standIns.of(real, length);
  }
  #mask(secret: Buffer | undefined): Buffer | undefined {
    return secret?.length ? this.#standIns.of(secret) : secret;
  }

  /** OpenSSL would print random bytes to the host's standard error. */
  enableTrace(): void {
    this.thread.owner.write(2, `orrery: ${refusal('TLS tracing', 'trace the program outside it').message}\n`);
  }
}

/** Node adds methods to the class, so each thread has its own. */
export function tlsBinding(thread: Thread): object {
  const native = bindingOf<{ readonly TLSWrap: { readonly prototype: object } }>('tls_wrap');
  TlsHandle.inherit(native.TLSWrap.prototype);
  class TLSWrap extends TlsHandle {}
  const wrap = (below: StreamHandle, context: NativeContext, isServer: boolean): TLSWrap =>
    new TLSWrap(thread, below, context, isServer);
  return { ...native, TLSWrap, wrap };
}
