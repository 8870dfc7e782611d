/** The settings that all machines of one `machines()` call share, as it has validated them. */
export interface Settings {
  /** The wall-clock time at which the run starts, in microseconds since 1970. */
  readonly epoch: number;
  /** The additional DNS names, in lower case. */
  readonly names: ReadonlyMap<string, DnsName>;
  /** Returns the machine whose address DNS gives in place of a machine's, if a service has moved its name. */
  readonly successorOf?: (machine: string) => Successor | undefined;
  /** Present if some machines are containers. */
  readonly containers?: ContainerNetwork | undefined;
  /** The time after which a middlebox drops an idle connection of a machine, in microseconds, by machine. */
  readonly idleTimeouts: ReadonlyMap<string, number>;
}

/** What Docker changes between containers. The arguments are the names of machines. */
export interface ContainerNetwork {
  /** Whether DNS gives a client the address of a machine. */
  resolves(client: string, machine: string): boolean;
  /** Called for each connection attempt. Returns false if the server refuses it because it is still starting. */
  admits(client: string, server: string): boolean;
  /** Whether a server that was starting has just refused the client. */
  wasRefused(client: string): boolean;
}

/** A DNS name that stands for machines. Times are in microseconds. */
export interface DnsName {
  /** The machines from each time on, in the order of time. */
  readonly versions: readonly { readonly at: number; readonly machines: readonly string[] }[];
  readonly ttl: number;
  readonly port?: number | undefined;
  /** Whether it stands for the instances of a program. Each lookup then starts with the next address. */
  readonly rotates: boolean;
}

/** The machine to which a service has moved its name. */
export interface Successor {
  readonly machine: string;
  /** The microseconds for which a client may cache its address, if the service limits them. */
  readonly ttl: number | undefined;
}
