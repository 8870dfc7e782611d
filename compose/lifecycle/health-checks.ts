/** Maps the health check of a program to a test that can run on its machine. */
import { posix } from 'node:path';
import { at, isTrue, listAt, textAt, textOf } from '../../project/base/data.ts';
import type { Files } from '../../project/base/sources.ts';
import { secondsOf } from '../../project/compose/read-compose.ts';
import { HEALTH_BY_PORT, HEALTH_BY_REQUEST, REQUEST_OPTIONS } from '../guesses/lifecycle.ts';
import type { Image } from '../base/image.ts';
import { durationOf } from './lifecycle.ts';
import type { Container, Env, Environment } from '../base/model.ts';
import { httpPortOf } from '../base/ports.ts';

interface Test {
  readonly port?: number | undefined;
  readonly path?: string | undefined;
  readonly file?: string;
}

/** A longer interval is shortened, so that a project starts before the first fault. */
const MAX_INTERVAL_SECONDS = 1;

const URL_IN_COMMAND = /(?:\b(https?):\/\/|(?<=[\s'"`]))([\w.-]+|\[::1\])(?::(\d+))?(\/[^\s'"`|;)]*)?(?=[\s'"`|;)]|$)/g;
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
  const [, requested] = (/\bhttp['"]/.test(command) && REQUEST_OPTIONS.port.exec(command)) || [];
  if (requested !== undefined) return { port: Number(requested), path: REQUEST_OPTIONS.path.exec(command)?.[1] ?? '/' };
  const [, port, other] = PORT_PROBE.exec(command) ?? [];
  if ((port ?? other) !== undefined) return { port: Number(port ?? other) };
  const file = FILE_TEST.exec(command)?.[1];
  if (file !== undefined) return { file: posix.resolve(image.workdir, file) };
  return /^(?:true|exit 0)$/.test(command) ? {} : undefined;
}

/** Replaces the variables of a shell and of Node. */
const withVariables = (text: string, env: Env): string =>
  text
    .replaceAll(
      /process\.env\.(\w+)(?:\s*(?:\|\||\?\?)\s*['"]?(\w+)['"]?)?/g,
      (_, name: string, usual = '') => env[name] ?? usual,
    )
    .replaceAll(/\$\{(\d+)\}/g, '$1')
    .replaceAll(/\$\{(\w+)(?::?-([^}]*))?\}/g, (_, name: string, usual = '') => env[name] || usual)
    .replaceAll(/\$([A-Z_a-z]\w*)/g, (_, name: string) => env[name] ?? '');

/** Returns the code of the file that a command such as `node health.js` runs, or else the command itself. */
function codeOf(command: string, image: Image, files: Files): string {
  const file = /^node +([^\s-]\S*)/.exec(command)?.[1];
  const paths = file === undefined ? [] : image.sourcesOf(posix.resolve(image.workdir, file));
  return paths.map((path) => files.read(path)).find(Boolean) ?? command;
}

function testOf(container: Container, image: Image, around: Environment): Test {
  const { healthcheck, env } = image;
  const words = listAt(healthcheck, 'test').map(textOf);
  const isOff = words.length === 0 || words[0] === 'NONE' || isTrue(at(healthcheck, 'disable'));
  const command = (/^CMD(?:-SHELL)?$/.test(words[0] ?? '') ? words.slice(1) : words).join(' ').trim();
  const known = isOff ? undefined : testIn(withVariables(codeOf(command, image, around.files), env), container, image);
  const { port = 1, path } = known ?? {};
  if (known !== undefined && port > 0 && port < 65_536) {
    if (path !== undefined && /^node |\|\s*\w/.test(command.replaceAll('||', '')))
      around.guess(HEALTH_BY_REQUEST, container.name, `it counts as healthy once GET ${path} succeeds.`);
    return known;
  }
  const own = httpPortOf(container, image, false);
  const reason = isOff ? 'it has no health check, which Compose rejects' : `its health check "${command}" cannot run`;
  const when = own === undefined ? 'it runs' : `it listens on port ${own}`;
  around.guess(HEALTH_BY_PORT, container.name, `${reason}. It counts as healthy once ${when}.`);
  return { port: own };
}

/** Returns the option `healthcheck` for a program on whose health another service depends. */
export function healthCheckOf(container: Container, image: Image, around: Environment): object {
  const { name } = container;
  const { healthcheck } = image;
  const seconds = (key: string): number | undefined =>
    secondsOf(at(healthcheck, key), `services.${name}.healthcheck.${key}`) || undefined;
  const interval = seconds('interval') ?? 30;
  const timeout = seconds('timeout');
  const retries = Number(textAt(healthcheck, 'retries')) || 3;
  const test = testOf(container, image, around);
  return {
    ...test,
    interval: interval < MAX_INTERVAL_SECONDS ? durationOf(interval) : undefined,
    timeout: timeout && durationOf(timeout),
    within: durationOf((seconds('start_period') ?? 0) + retries * interval),
    // Only a request takes time.
    retries: test.path === undefined ? undefined : retries,
  };
}
