/** The machines of one Redis service in one run, and the endpoint that follows their primary. */
import type { Socket } from 'node:net';
import type { Replicated } from '../../../sim/index.ts';
import { reportRead, StateUnavailable } from '../../../sim/check/final-state.ts';
import type { ServerHost, ServiceHost, ServiceRequest } from '../../../programs/hosting/host.ts';
import { UnrestorableState } from '../../../programs/clients/load/service-state.ts';
import { runSoon } from '../../base/run-soon.ts';
import { keyActivity } from '../../../programs/hosting/key-activity.ts';
import type { Deployment, ServiceMachine, ServicePlace } from '../../../programs/hosting/service.ts';
import { isMessage } from '../core/effects.ts';
import type { RedisServer } from '../core/server.ts';
import { checksum, DataFolder } from '../persistence/data-folder.ts';
import { load } from '../persistence/format.ts';
import { recoveryFile } from '../persistence/persistence.ts';
import type { Reply } from '../protocol/reply.ts';
import type { Address } from '../replication/link.ts';
import { isReadyForFailover } from '../sentinel/failover.ts';
import type { Group, Peer, Stored } from '../sentinel/group.ts';
import { startSentinel } from '../sentinel/sentinel.ts';
import { readerOf, type RedisHandle, type RedisReader } from './handle.ts';
import { addressOf, machineOf, readDataFile, resetClients } from './kernel.ts';
import { KeyObserver } from './key-observer.ts';
import type { RedisSettings } from './options.ts';
import { RedisProcess } from './process.ts';
import { RedisState, type RunningServer } from './state.ts';

const SENTINEL_PORT = 26_379;
const SENTINEL_FILE = 'sentinel.conf';
const UNREPORTED: ServiceRequest = { waits() {}, resumes() {}, ends() {} };

interface Start {
  readonly host: ServiceHost;
  readonly server: RedisServer;
  /** Present for a Sentinel. */
  readonly group?: Group;
}

export class RedisDeployment implements Deployment<RedisHandle>, Replicated {
  readonly machines: Record<string, ServiceMachine> = {};
  readonly names: Record<string, readonly string[]> = {};
  readonly handle: RedisHandle;
  readonly states = [new RedisState(() => this.onlyServer())];
  private readonly place: ServicePlace;
  private readonly settings: RedisSettings;
  private readonly port: number;
  readonly members: readonly string[];
  private readonly sentinels: readonly string[];
  /** The latest process of each machine. */
  private readonly latest = new Map<string, Start>();
  /** The machine of the Sentinels' latest configuration, and that configuration's epoch. */
  primary: string;
  private epoch = 0;
  /** The addresses that have connected to a Sentinel. Their clients find the primary without the endpoint. */
  private readonly sentinelUsers = new Set<string>();
  /** The machines that have stored the initial data. It counts as saved before the run, so early faults cannot lose it. */
  private readonly seeded = new Set<string>();
  /** The primary during a set-up step. */
  private firstProcess: RedisProcess | undefined;
  private hasBeenWritten = false;
  /** The data of a stopped server, for all reads at one time. */
  private recovery: { readonly at: number; readonly server: RedisServer } | undefined;
  private readonly keyObserver = new KeyObserver();

  constructor(place: ServicePlace, settings: RedisSettings) {
    const { name } = place;
    const { replicas, sentinel, node, config } = settings;
    const numbered = (role: string, length: number): string[] =>
      Array.from({ length }, (_, i) => `${name}-${role}-${i + 1}`);
    this.place = place;
    this.settings = settings;
    this.port = Number(config['port'] ?? 6379);
    this.primary = name;
    this.members = [name, ...numbered('replica', replicas)];
    this.sentinels = numbered('sentinel', sentinel.instances);
    const replicated = this.sentinels.length > 0 ? this : undefined;
    for (const machine of this.members) {
      const successor = machine === name ? (): string => this.primary : undefined;
      const part = machine === name ? undefined : 'replica';
      this.machines[machine] = { node, part, successor, replicated, start: (host) => this.startServer(host) };
    }
    for (const machine of this.sentinels)
      this.machines[machine] = { node, part: 'sentinel', start: (host) => this.startSentinel(host) };
    if (this.sentinels.length > 0) this.names[`${name}-sentinel`] = this.sentinels;
    const db = (index: number): RedisReader => readerOf(name, (words) => this.read(index, words));
    this.handle = { ...db(0), db, primary: () => this.primary };
  }

  get takeoverTime(): number {
    return this.settings.sentinel.downAfter * 1000;
  }

  canFailOver(): boolean {
    return Object.keys(this.machines).every((name) => {
      const start = this.latest.get(name);
      if (start === undefined || !this.place.isResponsive(name)) return false;
      const { group, server } = start;
      if (group !== undefined) return group.configEpoch === this.epoch && isReadyForFailover(group);
      return name === this.primary || server.info.get('replication')?.()['master_link_status'] === 'up';
    });
  }

  save(): Pick<RedisSettings, 'config' | 'data'> {
    const process = this.firstProcess as RedisProcess;
    return { config: process.changedConfig(), data: process.dump() };
  }

  private onlyServer(): RunningServer {
    const { name } = this.place;
    const start = this.latest.get(name);
    if (start === undefined || !this.place.isRunning(name)) throw new UnrestorableState('Redis is not running');
    const { host, server } = start;
    const hasReplica = [...server.clients.values()].some(({ kind }) => kind === 'replica');
    if (this.members.length > 1 || server.isReplica || hasReplica)
      throw new UnrestorableState('the data of Redis cannot be restored while it is replicated');
    return { server, soon: (act) => runSoon(host, act) };
  }

  private startServer(host: ServiceHost): void {
    const { name } = this.place;
    const { thread } = host;
    const isFresh = !this.latest.has(host.name);
    const process = new RedisProcess(this.withoutOwnTraffic(host), {
      ...this.settings,
      isFresh,
      data: this.unsavedData(host.name),
      onSeeded: () => this.seeded.add(host.name),
      primary: host.name === name ? undefined : this.addressOf(host, name),
      streamId: isFresh && this.members.length > 1 ? checksum(name) : undefined,
      uses: (used, version) => thread.machine.uses(used, version),
      exit: (code) => thread.exit(code),
    });
    keyActivity.set(
      thread.machine,
      this.keyObserver.observe(process.server, () => machineOf(host).now()),
    );
    if (this.place.isSetup === true && host.name === name) this.firstProcess = process;
    const { server } = process;
    thread.machine.uses('redis', server.version);
    for (const signal of ['SIGTERM', 'SIGINT']) thread.process.on(signal, () => server.turn(() => process.terminate()));
    server.hooks.effects.push((effects) => {
      this.hasBeenWritten ||= server.caller?.kind === 'normal' && !effects.every(isMessage);
    });
    server.listen(this.port);
    this.latest.set(host.name, { host, server });
  }

  private startSentinel(host: ServiceHost): void {
    const { sentinel, version, config } = this.settings;
    const folder = new DataFolder(host, '/data');
    const peerOf = (name: string): Peer => ({ ip: addressOf(host, name), port: SENTINEL_PORT, runId: checksum(name) });
    const [primary, ...replicas] = this.members.map((name) => this.addressOf(host, name)) as [Address, ...Address[]];
    const initial: Stored = { ...sentinel, primary, replicas, currentEpoch: 0, configEpoch: 0, voteEpoch: 0 };
    const group = startSentinel(this.withoutOwnTraffic(host), version, {
      name: sentinel.name,
      self: peerOf(host.name),
      others: this.sentinels.filter((name) => name !== host.name).map(peerOf),
      password: config['requirepass'] ?? '',
      stored: (this.latest.has(host.name) ? folder.readJson<Stored>(SENTINEL_FILE) : undefined) ?? initial,
      store: (state) => void folder.replaceJson(SENTINEL_FILE, state),
      onPrimary: (address, epoch) => this.moveEndpoint(host, address, epoch),
    });
    group.server
      .listen(SENTINEL_PORT)
      .on('connection', ({ remoteAddress = '' }: Socket) =>
        this.sentinelUsers.add(remoteAddress.replace(/^::ffff:/, '')),
      );
    this.latest.set(host.name, { host, server: group.server, group });
  }

  private unsavedData(machine: string): RedisSettings['data'] {
    return this.seeded.has(machine) ? [] : this.settings.data;
  }

  private addressOf(host: ServiceHost, machine: string): Address {
    return { ip: addressOf(host, machine), port: this.port };
  }

  /** Keeps the heartbeats between the service's own machines out of reports. */
  private withoutOwnTraffic(host: ServerHost): ServerHost {
    const isOwn = (session: string): boolean =>
      Object.hasOwn(this.machines, session.slice(0, session.lastIndexOf(':')));
    return { ...host, request: (session, text) => (isOwn(session) ? UNREPORTED : host.request(session, text)) };
  }

  private moveEndpoint(sentinel: ServiceHost, { ip }: Address, epoch: number): void {
    const next = this.members.find((name) => addressOf(sentinel, name) === ip);
    if (next === undefined || epoch <= this.epoch) return;
    const old = next === this.primary ? undefined : this.latest.get(this.primary);
    this.primary = next;
    this.epoch = epoch;
    const own = Object.keys(this.machines).map((name) => addressOf(sentinel, name));
    if (old !== undefined) resetClients(sentinel, old.host, this.port, new Set([...own, ...this.sentinelUsers]));
  }

  private read(db: number, words: readonly string[]): Reply {
    const { place } = this;
    // A program can also change the roles with REPLICAOF.
    const candidates = this.latest.get(this.primary)?.server.isReplica ? this.members : [this.primary];
    const running = candidates.find((name) => place.isRunning(name) && !this.latest.get(name)?.server.isReplica);
    const start = this.latest.get(running ?? this.primary);
    if (start === undefined || (running === undefined && this.members.length > 1))
      throw new StateUnavailable(`${place.name} has no running primary`);
    reportRead(this.hasBeenWritten ? undefined : `no client has written to ${place.name}`, words[1]);
    const now = running === undefined ? place.epoch + place.now() : start.host.wall();
    const server = running === undefined ? this.recovered(start, now) : start.server;
    return server.read(words, { db, now: Math.floor(now / 1000) });
  }

  /** Returns a server outside the simulation with the data that a stopped one would recover. */
  private recovered({ host, server: stopped }: Start, now: number): RedisServer {
    if (this.recovery?.at === now) return this.recovery.server;
    const text = readDataFile(host, recoveryFile(stopped));
    const inert = {
      ...host,
      wall: () => now,
      random: () => 0,
      after: () => () => {},
      noteExpiry() {},
      log() {},
      gap() {},
    };
    const { version, config } = this.settings;
    const options = {
      version,
      config: { ...config, appendonly: 'no', save: '' },
      data: text === undefined ? this.unsavedData(host.name) : [],
      isFresh: true,
      exit() {},
    };
    const { server } = new RedisProcess(inert, options);
    if (text !== undefined) load(server, text);
    this.recovery = { at: now, server };
    return server;
  }
}
