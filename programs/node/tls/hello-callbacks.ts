/**
 * A server can suspend its handshake at the ClientHello, to look up a session and then a certificate. Newer releases of
 * Node make these two callbacks from the host's event loop, which never runs during a simulation. This class notices a
 * handshake that is suspended without its callback, and makes the call.
 */
import { clientHelloIn, EXTENSION, type ClientHello } from './client-hello.ts';
import type { Codec } from './codec.ts';

export class HelloCallbacks {
  readonly #codec: Codec;
  /** The ClientHello that the server has not answered yet. */
  #hello: ClientHello | undefined;
  #isFirstRecord = true;
  /** The callbacks that are enabled and have not been made. */
  readonly #due = new Set<string | symbol>();
  #awaitsSession = false;

  constructor(codec: Codec) {
    this.#codec = codec;
  }

  /** Call it after a record has been decoded. */
  afterRecord(record: Buffer): void {
    if (!this.#isFirstRecord) return;
    this.#isFirstRecord = false;
    this.#hello = clientHelloIn(record);
    this.#resume();
  }

  /** Call it after a native method has been called. */
  afterCall(method: string): void {
    if (method === 'enableSessionCallbacks') this.#due.add('onclienthello');
    else if (method === 'enableCertCb') this.#due.add('oncertcb');
    else if (method === 'clientHelloDone' || method === 'endParser') {
      this.#awaitsSession = false;
      this.#codec.defer(() => this.#resume());
    }
  }

  /** Call it before a callback is passed on to Node's library. */
  beforeCallback(name: string | symbol): void {
    this.#due.delete(name);
    if (name === 'onclienthello') this.#awaitsSession = true;
    if (name === 'onerror') this.#due.clear();
  }

  #resume(): void {
    const codec = this.#codec;
    const hello = this.#hello;
    if (hello === undefined || this.#awaitsSession || codec.hasSent) return;
    const { sessionId, extensions } = hello;
    if (this.#due.has('onclienthello')) {
      const tlsTicket = Boolean(extensions.get(EXTENSION.ticket));
      codec.call('onclienthello', { sessionId: Buffer.from(sessionId, 'latin1'), tlsTicket });
    } else if (this.#due.has('oncertcb')) {
      const servername = codec.call('getServername') || '';
      codec.call('oncertcb', { servername, OCSPRequest: extensions.has(EXTENSION.ocsp) });
    }
  }
}
