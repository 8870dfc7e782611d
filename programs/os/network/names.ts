/** The host names of a run, as one machine's caching resolver sees them. Names are case-insensitive. */
import type { DnsName, Settings } from '../base/settings.ts';

/** The TTL of a machine's own name in seconds. Its address never changes. */
const MACHINE_TTL = 60;
const SECOND = 1_000_000;

export interface Resolution {
  readonly machines: readonly { readonly name: string; readonly address: string }[];
  /** The seconds until the cached response expires. */
  readonly ttl: number;
  /** The port of the name's SRV records, if it has any. */
  readonly port?: number | undefined;
  /** Whether the name stands for the instances of a program. */
  readonly rotates?: boolean;
}

/** Returns the form in which names are compared. */
export const normalizeName = (name: string): string => name.toLowerCase().replace(/\.$/, '');

/** A `*` at the start of a pattern stands for one or more labels, and anywhere else for exactly one. */
function matches(pattern: readonly string[], labels: readonly string[]): boolean {
  const extra = labels.length - pattern.length;
  if (extra < 0 || (extra > 0 && pattern[0] !== '*') || labels.includes('')) return false;
  return pattern.every((label, i) => label === '*' || label === labels[i + extra]);
}

const specificity = (pattern: readonly string[]): number => pattern.filter((label) => label !== '*').length;

/** The names of services and of reverse lookups, which are not host names. */
const NO_HOST = /^_|^$|\.arpa$/;

export class Names {
  /** Called when `resolve` gets a host name that the scenario does not define. */
  onUnknown: ((name: string) => void) | undefined;
  /** Whether a machine's address is in responses now. */
  isListed: ((machine: string) => boolean) | undefined;
  private readonly addresses: Readonly<Record<string, string>>;
  private readonly configured: ReadonlyMap<string, DnsName>;
  private readonly now: () => number;
  private readonly byAddress: ReadonlyMap<string, string>;
  /** The labels of the configured names that have wildcards, the most specific first. */
  private readonly patterns: readonly (readonly string[])[];
  /** When each configured name was last fetched into the cache. */
  private readonly fetched = new Map<string, number>();
  /** The number of lookups of each name whose addresses rotate. */
  private readonly lookups = new Map<string, number>();
  private readonly rotation: number;
  private readonly successorOf: Settings['successorOf'];

  /** `now` returns the time of the run. `rotation` makes different machines start with different instances. */
  constructor(
    addresses: Names['addresses'],
    configured: Names['configured'],
    now: () => number,
    rotation = 0,
    successorOf?: Settings['successorOf'],
  ) {
    this.successorOf = successorOf;
    this.rotation = rotation;
    this.addresses = addresses;
    this.configured = configured;
    this.now = now;
    this.byAddress = new Map(Object.entries(addresses).map(([name, address]) => [address, name]));
    this.patterns = [...configured.keys()]
      .flatMap((name) => (name.includes('*') ? [name.split('.')] : []))
      .sort((a, b) => specificity(b) - specificity(a));
  }

  machineAt(address: string): string | undefined {
    return this.byAddress.get(address);
  }

  /** Returns undefined if the name does not exist. A configured name takes precedence over a machine's, and both over wildcards. */
  resolve(text: string): Resolution | undefined {
    const known = this.inFixedOrder(text);
    const key = normalizeName(text);
    // A configured name has been fetched even if it has no machines at this time.
    if (known === undefined && !this.fetched.has(key) && !NO_HOST.test(key)) this.onUnknown?.(key);
    const found = known && this.listed(known);
    if (found?.rotates !== true) return found;
    const count = this.lookups.get(key) ?? 0;
    this.lookups.set(key, count + 1);
    const first = (this.rotation + count) % found.machines.length;
    return { ...found, machines: [...found.machines.slice(first), ...found.machines.slice(0, first)] };
  }

  private listed(resolution: Resolution): Resolution | undefined {
    const { isListed } = this;
    if (isListed === undefined) return resolution;
    const machines = resolution.machines.filter(({ address }) => isListed(this.machineAt(address) as string));
    return machines.length === 0 ? undefined : { ...resolution, machines };
  }

  /** Resolves a name without rotating its addresses. */
  inFixedOrder(text: string): Resolution | undefined {
    const key = normalizeName(text);
    const withAddress = (name: string): Resolution['machines'][number] => ({
      name,
      address: this.addresses[this.successorOf?.(name)?.machine ?? name] as string,
    });
    const ttlOf = (name: string, otherwise: number): number =>
      Math.ceil((this.successorOf?.(name)?.ttl ?? otherwise * SECOND) / SECOND);
    let entry = this.configured.get(key);
    if (entry === undefined) {
      const name = Object.hasOwn(this.addresses, text)
        ? text
        : Object.keys(this.addresses).find((one) => normalizeName(one) === key);
      if (name !== undefined) return { machines: [withAddress(name)], ttl: ttlOf(name, MACHINE_TTL) };
      const labels = key.split('.');
      const pattern = this.patterns.find((one) => matches(one, labels));
      if (pattern === undefined) return undefined;
      entry = this.configured.get(pattern.join('.')) as DnsName;
    }
    const now = this.now();
    const last = this.fetched.get(key) ?? -Infinity;
    const fetched = now < last + entry.ttl ? last : now;
    this.fetched.set(key, fetched);
    const machines = entry.versions.findLast(({ at }) => at <= fetched)?.machines.map(withAddress) ?? [];
    const ttl = Math.min(
      Math.ceil((fetched + entry.ttl - now) / SECOND),
      ...machines.map(({ name }) => ttlOf(name, Infinity)),
    );
    return machines.length === 0 ? undefined : { machines, ttl, port: entry.port, rotates: entry.rotates };
  }
}
