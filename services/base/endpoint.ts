/** The options by which programs reach a stand-in for an outside server. */
import { ConfigError, type OptionFields } from '../../sim/index.ts';
import { normalizeName } from '../../programs/os/network/names.ts';
import { isDnsName } from '../../programs/os/network/options.ts';
import type { ServiceNodeOptions } from '../../programs/hosting/service.ts';

export interface EndpointOptions {
  /**
   * The host names that lead to the machine, besides its own. They can have wildcards, as in `*.example.com`.
   * @defaultValue `[]`
   */
  readonly hosts?: readonly string[];
  /**
   * One or more ports, in addition to the usual ones.
   * @defaultValue `[]`
   */
  readonly port?: number | readonly number[];
  /** The zone and other settings of the machine. With `throttles: false`, search generates fewer error responses. */
  readonly node?: ServiceNodeOptions;
}

export const ENDPOINT: OptionFields<EndpointOptions> = { hosts: true, port: true, node: true };

interface Endpoint {
  readonly ports: readonly number[];
  readonly node: ServiceNodeOptions;
  readonly namesOf: (machine: string) => Readonly<Record<string, string>>;
}

export function endpointFrom(
  { hosts = [], port = [], node }: EndpointOptions,
  where: string,
  usual: readonly number[],
): Endpoint {
  const ports = [port].flat();
  if (!ports.every((one) => Number.isInteger(one) && one > 0 && one < 65_536))
    throw new ConfigError(`${where}.port`, port, 'an integer from 1 to 65535, or a list of them');
  if (!Array.isArray(hosts) || !hosts.every((one) => typeof one === 'string' && isDnsName(normalizeName(one))))
    throw new ConfigError(
      `${where}.hosts`,
      hosts,
      "a list of host names without a scheme or port, such as ['api.example.com']",
    );
  return {
    ports: [...new Set([...usual, ...ports])],
    node: { throttles: true, ...node },
    namesOf: (machine) =>
      Object.fromEntries(hosts.map(normalizeName).flatMap((one) => (one === machine ? [] : [[one, machine]]))),
  };
}
