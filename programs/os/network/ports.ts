/** Allocates the ephemeral ports of one protocol. */
const FIRST = 32768;
const COUNT = 28232;

export class Ports {
  /** The number of sockets that use each port. */
  private readonly users = new Map<number, number>();
  private next: number;

  /** Linux picks ports at random. Starting from the boot time keeps a machine from reusing the ports of its last boot. */
  constructor(bootTime: number) {
    this.next = bootTime % COUNT;
  }

  /** Returns an unused port, or undefined if there is none. */
  pick(except?: number): number | undefined {
    for (let tries = 0; tries < COUNT; tries++) {
      const port = FIRST + (this.next++ % COUNT);
      if (!this.users.has(port) && port !== except) return port;
    }
    return undefined;
  }

  retain(port: number): void {
    this.users.set(port, (this.users.get(port) ?? 0) + 1);
  }

  release(port: number): void {
    const left = (this.users.get(port) ?? 1) - 1;
    if (left > 0) this.users.set(port, left);
    else this.users.delete(port);
  }
}
