/** A fleet worker. It polls for searches and joins those for which it has the same code. */
import { dirname, join } from 'node:path';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { codeOf, differences, differencesText, engineDigest } from '../search/base/code-digest.ts';
import { identifyCode } from '../search/coordinator/identify-code.ts';
import type { Broker, JobPayload } from './broker.ts';
import { signatureContext, queueOf, readAnnouncement, type Announcement } from './messages.ts';
import { Participation } from './participation.ts';
import type { Signer } from './signature.ts';

export interface FleetMemberOptions {
  readonly broker: Broker;
  readonly seal: Signer;
  /** The name of this worker in the fleet. */
  readonly name: string;
  readonly threads: number;
  /** Loads the named scenario on this machine. Returns undefined if there is none. */
  readonly find: (scenario: string) => Promise<LoadedScenario | undefined>;
  readonly notify: (line: string) => void;
}

/** The polling interval, in milliseconds. The other timeouts count polls, so they pause while the broker is down. */
const LOOK_MS = 1_000;
/**
 * A search is over once its announcement is missing for this many polls. If the broker only lost it, it is announced
 * again sooner.
 */
const GONE = 4;
/** The coordinator is presumed dead once its heartbeat has not changed for this many polls. */
const SILENT = 20;
/** A dead coordinator's announcement and queue are deleted after this many polls. */
const DEAD = 600;

/** The maximum number of announcements to read in one poll. */
const MOST = 1_000;

interface Known {
  beat: number;
  /** The polls since the heartbeat last changed. `gone` counts the polls since the announcement was last seen. */
  silent: number;
  gone: number;
  /** The name of the scenario being searched. */
  scenario: string;
  part?: Participation | undefined;
}

export class FleetMember {
  private readonly options: FleetMemberOptions;
  private readonly searches = new Map<string, Known>();
  private readonly timer: NodeJS.Timeout;
  private isLooking = false;
  /** The digest of the build that this process loaded. A later rebuild does not change it. */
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
      for (const job of announced) if (job?.id !== undefined) await this.receive(job.id, job.data);
      for (const [search, known] of this.searches) await this.evaluate(search, known);
      this.share();
    } catch {
      // The connection's error handler reports broker errors. The next poll retries.
    } finally {
      this.isLooking = false;
    }
  }

  private async receive(search: string, { sealed, beat = 0 }: JobPayload): Promise<void> {
    const known = this.searches.get(search) ?? { beat: -1, silent: 0, gone: 0, scenario: '' };
    const isNew = !this.searches.has(search);
    this.searches.set(search, known);
    known.gone = 0;
    known.silent = known.beat === beat ? known.silent + 1 : 0;
    const isBack = known.beat !== beat && known.part === undefined && known.scenario !== '';
    known.beat = beat;
    if (isNew || isBack) known.part = await this.join(search, sealed, known);
  }

  /** Joins a search. Returns undefined if this worker cannot join it. */
  private async join(search: string, sealed: string, known: Known): Promise<Participation | undefined> {
    const { broker, seal, name, threads, find, notify } = this.options;
    const announcement = readAnnouncement(seal.open(signatureContext(search), sealed));
    if (announcement === undefined) {
      notify(
        'skipping a search: it is signed with a different secret (ORRERY_FLEET_SECRET, or the password if that is unset)',
      );
      return undefined;
    }
    const { setting, way } = announcement;
    const one = await find(setting.scenario);
    const why = one === undefined ? 'this worker has no such scenario' : await this.rejectionReason(announcement, one);
    if (one === undefined || why !== undefined) {
      notify(`skipping the search of ${setting.scenario}: ${why}`);
      return undefined;
    }
    notify(`joined the search of ${setting.scenario}, seed ${setting.seed}`);
    known.scenario = setting.scenario;
    const source =
      one.bundle === undefined || one.file === undefined
        ? {}
        : { source: { bundle: one.bundle, file: one.file }, base: join(dirname(one.file), way) };
    const whole = { ...setting, ...source, stop: new SharedArrayBuffer(4) };
    return new Participation({ broker, seal, search, worker: name, setting: whole, threads, notify });
  }

  /** Returns the reason not to join, or undefined if the code is identical. */
  private async rejectionReason(
    { code, setting, limit }: Announcement,
    one: LoadedScenario,
  ): Promise<string | undefined> {
    let own = codeOf(one);
    if (own.engine !== this.engine) return 'orrery was rebuilt after this worker started; restart the worker';
    try {
      if (differences(code, own).length === 0) own = await identifyCode(one, setting, limit);
    } catch (error) {
      return (error as Error).message;
    }
    const other = differences(code, own);
    if (other.length > 0) return differencesText(other);
    return own.baseline === undefined ? 'its run without faults did not end on this worker' : undefined;
  }

  /** Leaves a search that is over or whose coordinator has died. */
  private async evaluate(search: string, known: Known): Promise<void> {
    const { searches, queue } = this.options.broker;
    const isOver = known.gone >= GONE;
    if (isOver || known.silent >= SILENT) {
      const { part, scenario } = known;
      known.part = undefined;
      if (part !== undefined)
        this.options.notify(`the search of ${scenario} ${isOver ? 'is over' : 'has stopped sending heartbeats'}`);
      await part?.leave();
    }
    if (isOver) this.searches.delete(search);
    if (known.silent !== DEAD) return;
    await searches.remove(search);
    const left = queue(queueOf(search));
    await left.obliterate({ force: true });
    await left.close();
  }

  /** Divides the threads equally among concurrent searches. */
  private share(): void {
    const parts = [...this.searches.values()].flatMap(({ part }) => part ?? []);
    const threads = Math.max(1, Math.floor(this.options.threads / parts.length));
    for (const part of parts) part.resize(threads);
  }
}
