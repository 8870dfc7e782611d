/** Runs one of Orrery's servers on the real machine, so that tests can compare it with the original. */
import { createRequire } from 'node:module';
import type { ServerHost, ServiceRequest } from '../../programs/hosting/host.ts';

const UNREPORTED: ServiceRequest = { waits() {}, resumes() {}, ends() {} };

/** The server must listen on a loopback address. */
export function realHost(gap: ServerHost['gap'] = () => {}): ServerHost {
  const require = createRequire(import.meta.url);
  return {
    name: 'localhost',
    require: <T>(id: string): T => require(`node:${id}`) as T,
    wall: () => Math.floor((performance.timeOrigin + performance.now()) * 1_000),
    monotonic: () => Math.floor(performance.now() * 1_000),
    random: Math.random,
    after(delay, act) {
      const timer = setTimeout(act, Math.min(2 ** 31 - 1, Math.ceil(delay / 1_000)));
      return () => clearTimeout(timer);
    },
    sessionOf: ({ remoteAddress, remotePort }) => `${remoteAddress}:${remotePort}`,
    request: () => UNREPORTED,
    log: (line) => console.log(line),
    gap,
  };
}
