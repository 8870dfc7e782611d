/** Builders of servers that get another version while they run, and of who gives it to them. */
import { ms, s, type Distribution, type Micros, type NodeRef } from '../sim/index.ts';
import type { DeployProtocol } from '../models/deployment/versioned-server.ts';
import type { AlertProtocol } from '../models/monitoring/monitor.ts';
import type { ComponentDesign } from './language/topology.ts';
import {
  callsOf,
  cpuOf,
  node,
  nodesNamed,
  valueOf,
  type AnyOptions,
  type Builder,
  type Site,
} from './framework/calls.ts';

/** What a server runs until then. */
const FIRST = 'first';

/** Who gives a part another version, if anybody does. */
export const releaseOf = (
  { name }: Pick<ComponentDesign, 'name'>,
  parts: Iterable<ComponentDesign>,
): ComponentDesign | undefined => [...parts].find(({ is, values }) => is === 'release' && values['of'] === name);

/** Releases that a monitor can have taken back. */
export const toldBy = ({ name }: ComponentDesign, site: Site): readonly NodeRef<AlertProtocol>[] =>
  [...site.parts.values()]
    .filter(({ is, values }) => is === 'release' && values['heeds'] === name)
    .flatMap((release) => nodesNamed(site, release.name)) as readonly NodeRef<AlertProtocol>[];

export function versioned(part: ComponentDesign, release: ComponentDesign, site: Site): AnyOptions {
  const present = valueOf<Distribution>(part, 'work') ?? ms(1);
  const next = {
    errorRate: valueOf<number>(release, 'errors') ?? 0,
    service: valueOf<Distribution>(release, 'work') ?? present,
  };
  return node({
    ...cpuOf(part),
    actor: site.use.versionedServer({
      versions: { [FIRST]: { service: present }, [release.name]: next },
      version: FIRST,
      startUp: valueOf<Micros>(release, 'starts') ?? s(1),
      calls: callsOf(part, site),
    }),
  });
}

export const release: Builder = (part, site) => {
  const servers = nodesNamed(site, valueOf<string>(part, 'of') as string) as readonly NodeRef<DeployProtocol>[];
  const strategy = valueOf<'rolling' | 'canary' | 'all at once'>(part, 'strategy') ?? 'rolling';
  return node({
    actor: site.use.rollout({
      servers,
      from: FIRST,
      to: part.name,
      at: valueOf<Micros>(part, 'at') as Micros,
      ...(strategy === 'all at once' ? { atOnce: servers.length } : {}),
      // With little traffic a canary needs long for its requests: that is no reason to take it back.
      ...(strategy === 'canary' ? { canary: {}, patience: site.duration } : {}),
      ...(part.values['heeds'] === undefined ? {} : { bake: site.duration }),
    }),
  });
};
