/** A real Redis on a port of its own, which can be killed and started again. It keeps nothing. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';

const PASSWORD = 'correct horse battery';

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}

export class Redis {
  private readonly port: number;
  private server: ChildProcess | undefined;

  private constructor(port: number) {
    this.port = port;
  }

  static async begin(): Promise<Redis> {
    const redis = new Redis(await freePort());
    await redis.start();
    return redis;
  }

  get pid(): number {
    return this.server?.pid ?? 0;
  }

  /** What members of a fleet on it have in their environment. */
  get env(): Readonly<Record<string, string>> {
    return { ORRERY_FLEET_URL: `redis://127.0.0.1:${this.port}`, ORRERY_FLEET_PASSWORD: PASSWORD };
  }

  /** What no output may hold. */
  get secrets(): readonly string[] {
    return [PASSWORD, encodeURIComponent(PASSWORD), '127.0.0.1', String(this.port)];
  }

  /** `settings` are further entries of redis.conf. */
  async start(settings: Readonly<Record<string, string | number>> = {}): Promise<void> {
    const options = { port: this.port, bind: '127.0.0.1', save: '', appendonly: 'no', requirepass: PASSWORD };
    const words = Object.entries({ ...options, ...settings }).flatMap(([name, value]) => [`--${name}`, String(value)]);
    this.server = spawn(process.env['REDIS_SERVER'] ?? 'redis-server', words, { stdio: ['ignore', 'pipe', 'inherit'] });
    const { server } = this;
    let log = '';
    await new Promise<void>((ready, fail) => {
      server.stdout?.on('data', (part) => {
        log += String(part);
        if (log.includes('Ready to accept connections')) ready();
      });
      server.on('error', fail);
      server.on('exit', () => fail(new Error(`redis-server has ended: ${log}`)));
    });
  }

  /** With all that it knew. */
  async kill(): Promise<void> {
    const ended = this.server === undefined ? undefined : once(this.server, 'exit');
    this.server?.kill('SIGKILL');
    await ended;
  }
}
