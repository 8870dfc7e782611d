/** Measures how far reads and replicas are behind the acknowledged writes. These are metrics: only a check sets a limit. */
import { DECLINED, UNKNOWN_VALUE } from '../../models/base/component-request.ts';
import type { ReplicaState } from '../../models/replication/replica-state.ts';
import { appliedIndex } from '../../models/replication/standby.ts';
import {
  clientNodeOf,
  type Audit,
  type Micros,
  type Operation,
  type RunView,
  type Staleness,
} from '../../sim/index.ts';
import { isSet } from '../core/field.ts';
import type { Component } from '../framework/component-type.ts';
import { REPLICAS } from '../framework/replication.ts';
import { Routes, type Hop } from '../framework/routes.ts';
import { refsOf, type Topology } from '../framework/site.ts';
import { Versions } from '../observation/versions.ts';

/** The store whose value the requests of a client group to one endpoint return, and those that they write. */
interface Stores {
  readonly read: Versions | undefined;
  readonly written: readonly Versions[];
}

interface Group {
  readonly byEndpoint: ReadonlyMap<string, Stores>;
  count: number;
  of: number;
  longestUs: Micros;
}

function groupsOf({ components }: Topology): ReadonlyMap<string, Group> {
  const routes = new Routes(components);
  const hops = [...components.values()].flatMap(
    (one) => one.type.clients?.endpoints(one).map((name): Hop => [one, name]) ?? [],
  );
  const readers = hops.filter(([one]) => one.type.clients?.readShare(one) !== 0);
  const stores = new Map(readers.flatMap((hop) => routes.readSourcesOf(hop)).map((name) => [name, new Versions()]));
  const storesOf = (hop: Hop): Stores => {
    const [source = '', ...others] = routes.readSourcesOf(hop);
    const written = [...routes.destinationsOf(hop, 'no choices')].flatMap((name) => stores.get(name) ?? []);
    return { read: others.length === 0 ? stores.get(source) : undefined, written };
  };
  return new Map(
    [...Map.groupBy(stores.size === 0 ? [] : hops, ([{ name }]) => name)].map(([name, own]) => [
      name,
      { byEndpoint: new Map(own.map((hop) => [hop[1], storesOf(hop)])), count: 0, of: 0, longestUs: 0 },
    ]),
  );
}

function addRequest(groups: ReadonlyMap<string, Group>, request: Operation): void {
  if (request.outcome !== 'ok' || request.output === UNKNOWN_VALUE || request.output === DECLINED) return;
  const group = groups.get(clientNodeOf(request));
  const stores = group?.byEndpoint.get(request.endpoint ?? '');
  if (group === undefined || stores === undefined) return;
  if (request.f !== 'read') for (const store of stores.written) store.add(request);
  else if (stores.read !== undefined) {
    const age = stores.read.ageOf(request);
    group.of++;
    if (age > 0) group.count++;
    group.longestUs = Math.max(group.longestUs, age);
  }
}

function replicaLags(store: Component, topology: Topology, view: RunView): readonly Staleness[] {
  const states = refsOf(topology, store.name).map(({ id }) => [id, view.state<ReplicaState>(id)] as const);
  const of = Math.max(...states.map(([, state]) => state?.commit ?? 0));
  return states.flatMap(([subject, state]) =>
    state === undefined || state.role === 'primary'
      ? []
      : { subject, unit: 'writes', count: of - appliedIndex(state), of },
  );
}

export const stalenessMeter = (topology: Topology): Audit => ({
  begin(view) {
    let groups = groupsOf(topology);
    const isDropped = groups.size === 0 ? (): boolean => true : view.follow?.((request) => addRequest(groups, request));
    return () => {
      if (isDropped?.() !== true) {
        groups = groupsOf(topology);
        for (const request of view.operations) addRequest(groups, request);
      }
      const reads = [...groups].map(([subject, { count, of, longestUs }]): Staleness => ({
        subject,
        unit: 'reads',
        count,
        of,
        longestUs,
      }));
      const stores = [...topology.components.values()].filter((one) => isSet(one, REPLICAS));
      const all = [...reads, ...stores.flatMap((store) => replicaLags(store, topology, view))];
      return { staleness: all.filter(({ count }) => count > 0) };
    };
  },
});
