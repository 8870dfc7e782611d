/** A real Redis server on a free port, without persistence. It can be killed and restarted. */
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

  /** The environment variables that connect a fleet member to this server. */
  get env(): Readonly<Record<string, string>> {
    return { ORRERY_FLEET_URL: `redis://127.0.0.1:${this.port}`, ORRERY_FLEET_PASSWORD: PASSWORD };
  }

  /** The strings that must not appear in any output. */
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

  /** Kills the server, which loses all its data. */
  async kill(): Promise<void> {
    const ended = this.server === undefined ? undefined : once(this.server, 'exit');
    this.server?.kill('SIGKILL');
    await ended;
  }
}
