/** Maps how Docker starts, restarts and stops a container. */
import { listAt, textAt } from '../design/import/base/data.ts';
import type { Container, Environment } from './model.ts';

/** Docker waits 100 ms before a restart, doubles that up to a minute, and starts over after 10 s. */
export function supervisorOf({ name, service }: Container, around: Environment): object | undefined {
  const policy = textAt(service, 'restart') || textAt(service, 'deploy.restart_policy.condition');
  const restarts =
    /^(?:always|unless-stopped|on-failure|any)/.test(policy) || listAt(service, 'deploy.restart_policy').length > 0;
  if (!restarts && !/^(?:no|none|false|)$/.test(policy))
    around.note(name, `the restart policy "${policy}" is unknown.`);
  return restarts && policy !== 'none' ? { first: '100ms', max: '1m', forgetAfter: '10s' } : undefined;
}
