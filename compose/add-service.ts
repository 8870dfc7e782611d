/** Adds a container that is a database, a broker or another simulated server to a plan. */
import type { Draft } from './draft.ts';
import { supervisorOf } from './lifecycle.ts';
import type { Container } from './model.ts';
import { serviceOf } from './services.ts';

/** The services that listen on one port, whichever ones the container has. */
const SINGLE_PORTS: Readonly<Record<string, number>> = { postgres: 5432, kafka: 9092 };

/** Returns false if the container is no service that Orrery simulates. */
export function addService(plan: Draft, container: Container): boolean {
  const entry = serviceOf(container, plan.imageOf(container), plan);
  if (entry === undefined) return false;
  const cluster = plan.entries.find(({ factory }) => factory === 'kafka' && entry.factory === 'kafka');
  let machine = container.name;
  if (cluster === undefined) {
    const supervisor = supervisorOf(container, plan);
    entry.options['node'] = supervisor && { supervisor };
    plan.entries.push(entry);
  } else {
    machine = `${cluster.name}-${(cluster.options['brokers'] = Number(cluster.options['brokers'] ?? 1) + 1)}`;
    plan.note(
      container.name,
      `it is the broker ${machine} of ${cluster.name}, with the same port and settings, and up to 3 replicas of each partition.`,
    );
  }
  const hosts = [container.name, ...container.aliases];
  const port = ((cluster ?? entry).options['port'] as number | undefined) ?? SINGLE_PORTS[entry.factory ?? ''];
  if (port !== undefined && entry.factory !== 'smtp') plan.ports.push([hosts, port]);
  plan.aliases.push(...hosts.filter((name) => name !== machine).map((alias) => [alias, machine] as const));
  return true;
}
