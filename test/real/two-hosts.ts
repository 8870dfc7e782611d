/**
 * Two hosts on the real kernel, joined by a link that can lose packets. Each is a private network namespace that reaches
 * only the other. They share the machine's files. It needs `unshare`, `nsenter`, `ip`, `python3` and /dev/net/tun.
 */
import { spawn, spawnSync, type ChildProcess, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

export const ADDRESSES = { server: '192.0.2.1', client: '192.0.2.2' };
type Host = keyof typeof ADDRESSES;
const HOSTS: readonly Host[] = ['server', 'client'];

const IS_ROOT = process.getuid?.() === 0;
const SCRIPT = fileURLToPath(new URL('link.py', import.meta.url));
const LINK = [...(IS_ROOT ? [] : ['--map-root-user']), '--net', 'python3', SCRIPT];

/** Whether this machine can create the hosts. */
export const canCreateHosts = (): boolean =>
  spawnSync('unshare', LINK, { input: `boot ${ADDRESSES.server}\n` }).status === 0;

export class TwoHosts {
  readonly #link = spawn('unshare', LINK, { stdio: ['pipe', 'pipe', 'inherit'] });
  readonly #responses = createInterface({ input: this.#link.stdout })[Symbol.asyncIterator]();
  readonly #namespaces = new Map<Host, string>();
  readonly #running = new Map<ChildProcess, Host>();

  static async start(): Promise<TwoHosts> {
    const hosts = new TwoHosts();
    for (const host of HOSTS) await hosts.reboot(host);
    return hosts;
  }

  /** Starts a process on a host, as root and in a process group of its own. */
  spawn(host: Host, command: string, args: readonly string[] = [], options: SpawnOptions = {}): ChildProcess {
    const user = IS_ROOT ? [] : [`--user=/proc/${this.#link.pid}/ns/user`, '--preserve-credentials'];
    const words = [...user, `--net=${this.#namespaces.get(host)}`, command, ...args];
    const child = spawn('nsenter', words, { ...options, detached: true });
    child.once('exit', () => this.#running.delete(child));
    if (child.pid !== undefined) this.#running.set(child, host);
    return child;
  }

  /** Drops packets silently, in both directions or only from one host. 1 is a partition, and 0 heals the link. */
  async setLoss(probability: number, from?: Host): Promise<void> {
    await Promise.all((from ? [from] : HOSTS).map((host) => this.#request(`loss ${ADDRESSES[host]} ${probability}`)));
  }

  /** Drops a host's next packets of more than 100 bytes, which excludes bare acknowledgements, and briefly delays the one after them. */
  async dropNext(count: number, from: Host): Promise<void> {
    await this.#request(`drop ${ADDRESSES[from]} ${count}`);
  }

  /** Ends a host's processes and connections without notifying the other host, as a power failure does. */
  async reboot(host: Host): Promise<void> {
    this.#namespaces.set(host, await this.#request(`boot ${ADDRESSES[host]}`));
    await this.#kill(host);
  }

  async close(): Promise<void> {
    for (const host of HOSTS) await this.#kill(host);
    this.#link.stdin.end();
  }

  async #kill(host: Host): Promise<void> {
    for (const [child, place] of this.#running) {
      if (place !== host) continue;
      try {
        process.kill(-(child.pid as number), 'SIGKILL');
      } catch (error) {
        // The process has ended, and its exit event is still to come.
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
      await once(child, 'exit');
    }
  }

  async #request(line: string): Promise<string> {
    this.#link.stdin.write(`${line}\n`);
    const { done, value } = await this.#responses.next();
    if (done) throw new Error(`the link ended during "${line}"`);
    return value;
  }
}
