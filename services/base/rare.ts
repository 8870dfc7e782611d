/** Behaviour that a real service allows but seldom shows. It is sampled from the seed, so searches find it and repros repeat it. */
import { ConfigError, type World } from '../../sim/internal.ts';
import type { ServerHost, ServiceHost } from '../../programs/hosting/host.ts';

/** @throws ConfigError unless the option `rareBehaviour` is absent or a probability. */
export function rareBehaviourFrom(given: unknown, product: string): number | undefined {
  if (given === undefined || (typeof given === 'number' && given >= 0 && given <= 1)) return given;
  throw new ConfigError(`${product}.rareBehaviour`, given, 'a probability from 0 to 1; 0 turns it off');
}

/** Experiments compare executions, so a service must not add differences by chance. */
export const isExperiment = (host: ServerHost): boolean =>
  ((host as Partial<ServiceHost>).thread?.machine.run as World | undefined)?.experiment !== undefined;

export const sampleRare = (host: ServerHost, probability: number): boolean =>
  probability > 0 && !isExperiment(host) && host.random() < probability;
