/**
 * Decides which clients get TLS. A request for it does not say whether it is required. A WebAssembly program encrypts
 * its own traffic, which would hide its statements from steps and experiments, so it is declined.
 */
import type { Socket } from 'node:net';
import type { ServiceHost } from '../../../programs/hosting/host.ts';
import { diagnostic, type Diagnostic } from '../../../sim/base/diagnostics/diagnostic.ts';

const clientOf = (host: ServiceHost, socket: Socket): string => host.sessionOf(socket).replace(/:\w+$/, '');

export class TlsPolicy {
  readonly #declined = new Set<string>();
  readonly #started = new Set<string>();

  accepts(host: ServiceHost, socket: Socket): boolean {
    const client = clientOf(host, socket);
    if (!host.thread.machine.runsWebAssembly(client)) return true;
    this.#declined.add(client);
    return false;
  }

  noteStartUp(host: ServiceHost, socket: Socket): void {
    if (this.#declined.size > 0) this.#started.add(clientOf(host, socket));
  }

  /** Names the clients that never continued without TLS. */
  warnings(server: string): Diagnostic[] {
    return [...this.#declined]
      .filter((client) => !this.#started.has(client))
      .map((client) =>
        diagnostic(
          'tls-required',
          client,
          `${client} requires TLS, which ${server} offers only to Node programs. Connect with sslmode=disable`,
        ),
      );
  }
}
