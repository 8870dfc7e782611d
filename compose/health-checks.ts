/** Maps the health check of a program to a test that can run on its machine. */
import { posix } from 'node:path';
import { at, isTrue, listAt, textAt, textOf } from '../design/import/base/data.ts';
import { secondsOf } from '../design/import/compose/read-compose.ts';
import { HEALTH_BY_PORT } from './guesses/lifecycle.ts';
import type { Image } from './image.ts';
import { durationOf } from './lifecycle.ts';
import type { Container, Environment } from './model.ts';
import { httpPortOf } from './ports.ts';

interface Test {
  readonly port?: number | undefined;
  readonly path?: string | undefined;
  readonly file?: string;
}

/** A longer interval is shortened, so that a project starts before the first fault. */
const MAX_INTERVAL_SECONDS = 1;

const URL_IN_COMMAND = /(?:\b(https?):\/\/|(?<=[\s'"]))([\w.-]+|\[::1\])(?::(\d+))?(\/[^\s'"`|;)]*)?(?=[\s'"`|;)]|$)/g;
/** Without one of these, a client exits with code 0 whatever the status is. */
const CHECKS_STATUS = /\bwget\b|\bcurl\b.* (?:-[a-zA-Z]*f|--fail)|\bgrep\b|\.ok\b|\bstatus(?:Code)?\b/;
const PORT_PROBE = /\bnc +-\w*z\w* +(?:-w *\d+ +)?\S+ +(\d+)|\/dev\/tcp\/[^/]+\/(\d+)/;
const FILE_TEST = /^(?:(?:test|\[) +-[ef]|cat|stat|ls) +([\w./-]+)(?: +\])?(?: *\|\| *exit 1)?$/;

function testIn(command: string, { name, aliases }: Container, image: Image): Test | undefined {
  const hosts = ['localhost', '127.0.0.1', '0.0.0.0', '[::1]', name, ...aliases];
  const url = [...command.matchAll(URL_IN_COMMAND)].find(
    ([, scheme, host = '', port]) => hosts.includes(host) && (scheme ?? port) !== undefined,
  );
  if (url !== undefined && url[1] !== 'https' && /\b(?:curl|wget|fetch|http)\b/.test(command))
    return { port: Number(url[3] ?? 80), path: CHECKS_STATUS.test(command) ? (url[4] ?? '/') : undefined };
  const [, port, other] = PORT_PROBE.exec(command) ?? [];
  if ((port ?? other) !== undefined) return { port: Number(port ?? other) };
  const file = FILE_TEST.exec(command)?.[1];
  if (file !== undefined) return { file: posix.resolve(image.workdir, file) };
  return /^(?:true|exit 0)$/.test(command) ? {} : undefined;
}

/** Returns the option `healthcheck` for a program on whose health another service depends. */
export function healthCheckOf(container: Container, image: Image, around: Environment): object {
  const { name } = container;
  const { healthcheck, env } = image;
  const words = listAt(healthcheck, 'test').map(textOf);
  const isOff = words.length === 0 || words[0] === 'NONE' || isTrue(at(healthcheck, 'disable'));
  const command = (/^CMD(?:-SHELL)?$/.test(words[0] ?? '') ? words.slice(1) : words)
    .join(' ')
    .replaceAll(/\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g, (whole, braced?: string, usual?: string, bare?: string) => {
      return env[braced ?? bare ?? ''] ?? usual ?? (braced === undefined && bare !== undefined ? whole : '');
    })
    .trim();
  const known = isOff ? undefined : testIn(command, container, image);
  const isValid = known !== undefined && (known.port === undefined || (known.port > 0 && known.port < 65_536));
  const test = isValid ? known : { port: httpPortOf(container, image, false) };
  if (!isValid) {
    const reason = isOff ? 'it has no health check, which Compose rejects' : `its health check "${command}" cannot run`;
    const when = test.port === undefined ? 'it runs' : `it listens on port ${test.port}`;
    around.guess(HEALTH_BY_PORT, name, `${reason}. It counts as healthy once ${when}.`);
  }
  const seconds = (key: string): number | undefined =>
    secondsOf(at(healthcheck, key), `services.${name}.healthcheck.${key}`) || undefined;
  const interval = seconds('interval') ?? 30;
  const timeout = seconds('timeout');
  const retries = Number(textAt(healthcheck, 'retries')) || 3;
  return {
    ...test,
    interval: interval < MAX_INTERVAL_SECONDS ? durationOf(interval) : undefined,
    timeout: timeout && durationOf(timeout),
    within: durationOf((seconds('start_period') ?? 0) + retries * interval),
  };
}
