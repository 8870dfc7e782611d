/** A quorum store with read repair and changes of membership, as a user would write it. */
export type Entry = { version: [number, string]; value: string | null };
type Query = { epoch: number; key: string };
export type Config = { epoch: number; members: string[] };
export interface Transport {
  request(to: string, message: string, body: unknown): Promise<unknown>;
}
export interface Disk {
  get<T>(key: string): Promise<T | undefined>;
  put(key: string, value: unknown): Promise<void>;
}
export class WrongEpoch extends Error {}

const EMPTY: Entry = { version: [0, ''], value: null };
const newer = (a: Entry, b: Entry) =>
  a.version[0] > b.version[0] || (a.version[0] === b.version[0] && a.version[1] > b.version[1]);

function majority<T>(members: string[], ask: (member: string) => Promise<T>): Promise<Map<string, T>> {
  const { promise, resolve, reject } = Promise.withResolvers<Map<string, T>>();
  const need = Math.floor(members.length / 2) + 1;
  const replies = new Map<string, T>();
  const errors: unknown[] = [];
  for (const member of members)
    ask(member).then(
      (reply) => replies.set(member, reply).size === need && resolve(new Map(replies)),
      (error) => errors.push(error) > members.length - need && reject(new AggregateError(errors, 'no quorum')),
    );
  return promise;
}

export class Replica {
  readonly #disk: Disk;
  #entries = new Map<string, Entry>();
  #epoch: number;
  #sealed = 0;

  constructor(disk: Disk, founder: boolean) {
    this.#disk = disk;
    this.#epoch = founder ? 1 : 0;
  }
  async load() {
    const saved = await this.#disk.get<{ entries: Map<string, Entry>; epoch: number; sealed: number }>('state');
    if (saved) [this.#entries, this.#epoch, this.#sealed] = [saved.entries, saved.epoch, saved.sealed];
  }
  async query(body: unknown) {
    const { epoch, key } = body as Query;
    this.#admit(epoch);
    const entry = this.#entries.get(key) ?? EMPTY;
    await this.#flush();
    return entry;
  }
  async store(body: unknown) {
    const { epoch, key, entry } = body as Query & { entry: Entry };
    this.#admit(epoch);
    this.#merge(key, entry);
    await this.#flush();
  }
  async seal(epoch: number) {
    if (this.#epoch < epoch) throw new WrongEpoch();
    this.#sealed = Math.max(this.#sealed, epoch);
    const snapshot = new Map(this.#entries);
    await this.#flush();
    return snapshot;
  }
  async install({ epoch, snapshots }: { epoch: number; snapshots: Map<string, Entry>[] }) {
    for (const snapshot of snapshots) for (const [key, entry] of snapshot) this.#merge(key, entry);
    this.#epoch = Math.max(this.#epoch, epoch);
    await this.#flush();
  }
  #admit(epoch: number) {
    if (epoch !== this.#epoch || epoch <= this.#sealed) throw new WrongEpoch();
  }
  #merge(key: string, entry: Entry) {
    if (newer(entry, this.#entries.get(key) ?? EMPTY)) this.#entries.set(key, entry);
  }
  #flush() {
    return this.#disk.put('state', { entries: this.#entries, epoch: this.#epoch, sealed: this.#sealed });
  }
}

export class Admin {
  readonly #net: Transport;
  readonly #disk: Disk;
  #config: Config;

  constructor(net: Transport, disk: Disk, first: Config) {
    [this.#net, this.#disk, this.#config] = [net, disk, first];
  }
  get config() {
    return this.#config;
  }
  async load() {
    this.#config = (await this.#disk.get<Config>('config')) ?? this.#config;
  }
  async reconfigure(members: string[]) {
    const old = this.#config;
    const sealed = await majority(old.members, (to) => this.#net.request(to, 'seal', old.epoch));
    const next = { epoch: old.epoch + 1, members };
    await majority(members, (to) =>
      this.#net.request(to, 'install', { epoch: next.epoch, snapshots: [...sealed.values()] }),
    );
    await this.#disk.put('config', next);
    this.#config = next;
  }
}

export class Client {
  readonly #id: string;
  readonly #net: Transport;
  #config: Config;
  readonly #awaitsRepair: boolean;
  #writes = 0;

  constructor(id: string, net: Transport, first: Config, awaitsRepair: boolean) {
    [this.#id, this.#net, this.#config, this.#awaitsRepair] = [id, net, first, awaitsRepair];
  }
  async read(key: string) {
    const { latest, agreed } = await this.#query(key);
    const repair = agreed ? undefined : this.#store(key, latest);
    if (this.#awaitsRepair) await repair;
    else repair?.catch(() => {});
    return latest.value;
  }
  async write(key: string, value: string) {
    const { latest } = await this.#query(key);
    await this.#store(key, { version: [latest.version[0] + 1, `${this.#id}/${++this.#writes}`], value });
  }
  async #query(key: string) {
    const replies = await this.#round('query', { key });
    const entries = replies
      .values()
      .map((reply) => reply as Entry)
      .toArray();
    const latest = entries.reduce((a, b) => (newer(b, a) ? b : a));
    return { latest, agreed: entries.every((entry) => !newer(latest, entry)) };
  }
  async #store(key: string, entry: Entry) {
    await this.#round('store', { key, entry });
  }
  async #round(message: string, body: object) {
    for (let attempt = 1; ; attempt++) {
      const { epoch, members } = this.#config;
      try {
        return await majority(members, (to) => this.#net.request(to, message, { ...body, epoch }));
      } catch (error) {
        if (attempt === 3) throw error;
        const config = (await this.#net.request('admin', 'config', {})) as Config;
        if (config.epoch > this.#config.epoch) this.#config = config;
      }
    }
  }
}
