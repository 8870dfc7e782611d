/**
 * Extends the native `SecureContext`, which reads keys and certificates and rejects bad ones. Trust and the lifetime of
 * sessions depend on the time, so they are kept here, where the machine's clock applies.
 */
import type { Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { certificatesIn, revocationListFrom, type Certificate, type RevocationList } from '../../os/tls/certificate.ts';
import { fromPem } from '../../os/tls/der.ts';
import { nativeContextClass, type NativeContext, type Pem } from './native.ts';
import { authoritiesIn } from './pkcs12.ts';
import { pemOf, type DefaultRoots, type Roots } from './roots.ts';
import { standInsOf } from './stand-ins.ts';
import type { TrustStore } from './verify.ts';

/** In seconds. OpenSSL expires sessions by the host's clock, so it gets the longest lifetime that TLS allows. */
const DEFAULT_SESSION_TIMEOUT = 7_200;
const NATIVE_SESSION_TIMEOUT = 604_800;
const TICKET_KEYS_SIZE = 48;

export class ContextSettings implements TrustStore {
  readonly authorities: Certificate[] = [];
  readonly revocationLists: RevocationList[] = [];
  roots: Roots | undefined;
  allowsPartialChain = false;
  /** In seconds. */
  sessionTimeout: number = DEFAULT_SESSION_TIMEOUT;

  find(name: string): readonly Certificate[] {
    const named = (among: Iterable<Certificate> = []): Certificate[] =>
      [...among].filter(({ subject }) => subject === name);
    const own = [...named(this.authorities), ...named(this.roots?.own)];
    return own.length > 0 ? own : named(this.roots?.bundled());
  }
}

const settings = new WeakMap<object, ContextSettings>();

/** Returns undefined if the value is not a context. */
export const settingsOf = (context: unknown): ContextSettings | undefined => settings.get(context as object);

function refuseEngine(): never {
  throw refusal('an OpenSSL engine', 'pass the key and the certificate as PEM text');
}

export function secureContextClass(thread: Thread, defaults: DefaultRoots): new () => NativeContext {
  return class SecureContext extends nativeContextClass() {
    readonly #settings = new ContextSettings();

    override init(method: string | undefined, minVersion: number, maxVersion: number): void {
      super.init(method, minVersion, maxVersion);
      super.setSessionTimeout(NATIVE_SESSION_TIMEOUT);
      super.setTicketKeys(standInsOf(thread.machine.run).uniqueBytes(TICKET_KEYS_SIZE));
      settings.set(this, this.#settings);
    }
    /** OpenSSL needs the roots too, to complete the chains that it sends and reports. */
    addRootCerts(): void {
      this.#settings.roots = defaults.current;
      for (const root of defaults.current.own) super.addCACert(pemOf(root));
    }
    override addCACert(pem: Pem): void {
      super.addCACert(pem);
      this.#settings.authorities.push(...certificatesIn(pem));
    }
    override addCRL(pem: Pem): void {
      super.addCRL(pem);
      // Node reads only the first list in the text.
      this.#settings.revocationLists.push(...fromPem('CRL', pem).slice(0, 1).map(revocationListFrom));
    }
    override loadPKCS12(...args: Parameters<NativeContext['loadPKCS12']>): void {
      super.loadPKCS12(...args);
      this.#settings.authorities.push(...authoritiesIn(...args));
    }
    setAllowPartialTrustChain(): void {
      this.#settings.allowsPartialChain = true;
    }
    override setSessionTimeout(seconds: number): void {
      this.#settings.sessionTimeout = seconds || DEFAULT_SESSION_TIMEOUT;
    }
    setEngineKey(): void {
      refuseEngine();
    }
    setClientCertEngine(): void {
      refuseEngine();
    }
  };
}
