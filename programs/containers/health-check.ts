/** Tests the health of a container from inside its machine, so that no network fault affects the test. */
import { LOOPBACK } from '../os/network/address.ts';
import { attempt, Errno } from '../os/files/errno.ts';
import { Paths } from '../os/files/paths.ts';
import type { Machine } from '../os/machine/machine.ts';
import type { HealthCheck } from './options.ts';

/** Receives the reason why a test has failed, or nothing if it has succeeded. */
type Done = (failure?: string) => void;

/** Runs one test. `done` is called once, unless the machine crashes. */
export function testHealth(machine: Machine, { port, path, file, timeout }: HealthCheck, done: Done): void {
  if (machine.process?.exitCode !== undefined) return done('its program has exited');
  if (file !== undefined && attempt(() => new Paths(machine.files.volume, () => '/').find(file)) instanceof Errno)
    return done(`there is no ${file}`);
  if (port === undefined) return done();
  const { tcp, loop } = machine.network;
  const refused = `port ${port} refused the connection`;
  if (![...tcp.ports].includes(port)) return done(refused);
  if (path === undefined) return done();
  const connection = tcp.connect({ address: '0.0.0.0', port: 0 }, { address: LOOPBACK[4], port });
  if (typeof connection === 'number') return done(refused);
  let isFinished = false;
  const timer = loop.after(timeout, () => finish(`GET ${path} timed out`));
  const finish: Done = (failure) => {
    isFinished = true;
    loop.cancel(timer);
    connection.close();
    done(failure);
  };
  let response = '';
  // Like curl, it reads the whole response, so that the server sees no reset.
  const read = (): void => {
    while (!isFinished && connection.isReadable) {
      const bytes = connection.read(65_536);
      if (typeof bytes === 'string') response = (response + bytes).slice(0, 16);
      else {
        const status = /^HTTP\/1\.\d (\d{3})/.exec(response)?.[1];
        return finish(Number(status) < 400 ? undefined : `GET ${path} got ${status ?? 'no response'}`);
      }
    }
  };
  connection.onReady = () => void loop.after(0, read);
  connection.write(`GET ${path} HTTP/1.1\r\nHost: localhost:${port}\r\nAccept: */*\r\nConnection: close\r\n\r\n`);
  read();
}
