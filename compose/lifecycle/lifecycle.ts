/** Maps how Docker restarts and stops a container. */
import { at, isTrue, textAt } from '../../project/base/data.ts';
import { secondsOf } from '../../project/compose/read-compose.ts';
import { SIGNALS } from '../../programs/os/base/linux.ts';
import type { Image } from '../base/image.ts';
import type { Container, Environment } from '../base/model.ts';
import type { NodeProgram } from '../commands/node-programs.ts';

/** Docker waits 100 ms before a restart, doubles that up to a minute, and starts over after 10 s. */
export const BACKOFF: object = { first: '100ms', max: '1m', forgetAfter: '10s' };

export const durationOf = (seconds: number): string =>
  Number.isInteger(seconds) ? `${seconds}s` : `${Math.ceil(Number((seconds * 1_000).toPrecision(12)))}ms`;

/** Returns `no`, `always` or `on-failure[:n]`, or undefined if the service has no policy. As in Compose, `deploy` wins. */
export function restartOf({ name, service }: Container, around: Environment): string | undefined {
  const deployed = at(service, 'deploy.restart_policy');
  const attempts = textAt(deployed, 'max_attempts');
  const policy = deployed ? textAt(deployed, 'condition') : textAt(service, 'restart');
  if (deployed && policy === '') {
    around.note(name, 'its restart_policy has no condition, so Docker Compose never restarts it. Add condition: any.');
    return 'no';
  }
  if (policy === '') return undefined;
  if (!policy.startsWith('on-failure') && Number(attempts) > 0)
    around.note(
      name,
      'Docker rejects its container, because max_attempts needs condition: on-failure. It runs here without max_attempts.',
    );
  if (/^(?:always|unless-stopped|any)$/.test(policy)) return 'always';
  if (/^on-failure(?::\d+)?$/.test(policy)) return /^\d+$/.test(attempts) ? `on-failure:${attempts}` : policy;
  if (!/^(?:no|none|false)$/.test(policy)) around.note(name, `the restart policy "${policy}" is unknown.`);
  return 'no';
}

export const supervisorOf = (container: Container, around: Environment): object | undefined =>
  (restartOf(container, around) ?? 'no') === 'no' ? undefined : BACKOFF;

export function stopGraceOf({ name, service }: Container): string | undefined {
  const seconds = secondsOf(at(service, 'stop_grace_period'), `services.${name}.stop_grace_period`);
  return seconds === undefined ? undefined : durationOf(seconds);
}

/** Returns the options `pid1` and `stopSignal` of a program's container. */
export function signalsOf(
  { name, service }: Container,
  image: Image,
  { parent = 'forwards' }: NodeProgram,
  around: Environment,
): { readonly pid1?: string; readonly stopSignal?: string | undefined } {
  const written = (image.stopSignal ?? 'SIGTERM').toUpperCase();
  const signal = Object.keys(SIGNALS).find((one) => [one, one.slice(3), `${SIGNALS[one]}`].includes(written));
  if (signal === undefined) around.note(name, `the stop signal "${written}" is unknown, so SIGTERM is sent.`);
  const stopSignal = signal === 'SIGTERM' ? undefined : signal;
  if (parent === 'forwards') return { stopSignal };
  if (!isTrue(at(service, 'init'))) return { pid1: parent === 'none' ? 'program' : 'shell', stopSignal };
  if (parent === 'none') return { stopSignal };
  // Below an init process, the signal ends the shell. The container stops with it, which kills the program.
  return { stopSignal: 'SIGKILL' };
}
