/** A worker of a fleet: looks which searches there are, and takes part in those whose code it has. */
import { dirname, join } from 'node:path';
import type { LoadedScenario } from '../load/load-scenario.ts';
import type { Broker, Parcel } from './broker.ts';
import { codeOf, differences, engineDigest, type Code } from './code-digest.ts';
import { placeOf, queueOf, readAnnouncement } from './messages.ts';
import { Participation } from './participation.ts';
import type { Seal } from './signature.ts';

export interface FleetMemberOptions {
  readonly broker: Broker;
  readonly seal: Seal;
  /** Name of this worker in the fleet. */
  readonly name: string;
  readonly threads: number;
  /** The scenario with this name, from this machine; undefined: it has none. */
  readonly find: (scenario: string) => Promise<LoadedScenario | undefined>;
  readonly tell: (line: string) => void;
}

/** Host time between two looks, ms. Everything else is counted in looks: while the broker is away, nobody looks. */
const LOOK_MS = 1_000;
/** A search that is not announced any more is over; a broker that has forgotten it is told soon. */
const GONE = 4;
/** Nobody stands behind an announcement that has not changed for so long. */
const SILENT = 20;
/** Then it is cleared away, for a coordinator that has died. */
const DEAD = 600;

/** Searches that are looked at, at most. */
const MOST = 1_000;

interface Known {
  beat: number;
  /** Looks since the beat has changed, and since it was there at all. */
  silent: number;
  gone: number;
  /** What it is a search of. */
  scenario: string;
  part?: Participation | undefined;
}

export class FleetMember {
  private readonly options: FleetMemberOptions;
  private readonly searches = new Map<string, Known>();
  private readonly timer: NodeJS.Timeout;
  private isLooking = false;
  /** What this process runs itself, whatever is built while it lives. */
  private readonly engine = engineDigest();

  constructor(options: FleetMemberOptions) {
    this.options = options;
    this.timer = setInterval(() => void this.look(), LOOK_MS);
    void this.look();
  }

  async leave(): Promise<void> {
    clearInterval(this.timer);
    await Promise.all([...this.searches.values()].map(({ part }) => part?.leave()));
  }

  private async look(): Promise<void> {
    if (this.isLooking) return;
    this.isLooking = true;
    try {
      const announced = await this.options.broker.searches.getJobs(['waiting'], 0, MOST);
      for (const known of this.searches.values()) known.gone++;
      for (const job of announced) if (job?.id !== undefined) await this.hear(job.id, job.data);
      for (const [search, known] of this.searches) await this.judge(search, known);
      this.share();
    } catch {
      // Trouble of the broker is told where its connections are made; the next look comes anyway.
    } finally {
      this.isLooking = false;
    }
  }

  private async hear(search: string, { sealed, beat = 0 }: Parcel): Promise<void> {
    const known = this.searches.get(search) ?? { beat: -1, silent: 0, gone: 0, scenario: '' };
    const isNew = !this.searches.has(search);
    this.searches.set(search, known);
    known.gone = 0;
    known.silent = known.beat === beat ? known.silent + 1 : 0;
    const isBack = known.beat !== beat && known.part === undefined && known.scenario !== '';
    known.beat = beat;
    if (isNew || isBack) known.part = await this.join(search, sealed, known);
  }

  /** Undefined: it takes no part. */
  private async join(search: string, sealed: string, known: Known): Promise<Participation | undefined> {
    const { broker, seal, name, threads, find, tell } = this.options;
    const announcement = readAnnouncement(seal.open(placeOf(search), sealed));
    if (announcement === undefined) {
      tell('takes no part in a search: it is signed with another secret (ORRERY_FLEET_SECRET, or else the password)');
      return undefined;
    }
    const { code, setting, way } = announcement;
    const one = await find(setting.scenario);
    const why = one === undefined ? 'it has no such scenario' : this.objection(code, codeOf(one));
    if (one === undefined || why !== undefined) {
      tell(`takes no part in a search of ${setting.scenario}: ${why}`);
      return undefined;
    }
    tell(`takes part in a search of ${setting.scenario}, seed ${setting.seed}`);
    known.scenario = setting.scenario;
    const source =
      one.bundle === undefined || one.file === undefined
        ? {}
        : { source: { bundle: one.bundle, file: one.file }, base: join(dirname(one.file), way) };
    const whole = { ...setting, ...source, stop: new SharedArrayBuffer(4) };
    return new Participation({ broker, seal, search, worker: name, setting: whole, threads });
  }

  /** Undefined: the code is the same. */
  private objection(wanted: Code, own: Code): string | undefined {
    if (own.engine !== this.engine) return 'orrery has been built anew since this worker began; start it again';
    const other = differences(wanted, own);
    return other.length === 0 ? undefined : `another ${other.join(', another ')}`;
  }

  /** Leaves searches that are over, and those whose coordinator has died. */
  private async judge(search: string, known: Known): Promise<void> {
    const { searches, queue } = this.options.broker;
    const isOver = known.gone >= GONE;
    if (isOver || known.silent >= SILENT) {
      const { part, scenario } = known;
      known.part = undefined;
      if (part !== undefined)
        this.options.tell(`the search of ${scenario} ${isOver ? 'is over' : 'gives no sign of life'}`);
      await part?.leave();
    }
    if (isOver) this.searches.delete(search);
    if (known.silent !== DEAD) return;
    await searches.remove(search);
    const left = queue(queueOf(search));
    await left.obliterate({ force: true });
    await left.close();
  }

  /** Searches that run at once have equal parts of the threads. */
  private share(): void {
    const parts = [...this.searches.values()].flatMap(({ part }) => part ?? []);
    const threads = Math.max(1, Math.floor(this.options.threads / parts.length));
    for (const part of parts) part.resize(threads);
  }
}
