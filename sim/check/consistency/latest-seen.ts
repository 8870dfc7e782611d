/** Tracks the newest versions that a session has written or read, as of each of its operations. */
import { partitionPoint } from '../../base/binary-search.ts';
import { INITIAL_LINE } from './session-versions.ts';
import type { Version, VersionedStep } from './session-versions.ts';

/** An operation that raised the newest version of one key and one version line, with the new rank. */
interface Entry {
  readonly step: VersionedStep;
  readonly rank: number;
}

export class LatestSeen {
  /** The entries in session order, by key and version line. */
  private readonly lines = new Map<string, Entry[]>();
  /** For each key, the first operation whose version is not the initial one. */
  private readonly first = new Map<number, VersionedStep>();
  /** For each key, version line and rank, the first operation with that version. */
  private readonly exactly = new Map<string, VersionedStep>();

  static perClient(clients: number): LatestSeen[] {
    return Array.from({ length: clients }, () => new LatestSeen());
  }

  /** Records the session's next operation. */
  note(step: VersionedStep, version: Version): void {
    const name = `${step.key} ${version.line} ${version.rank}`;
    if (!this.exactly.has(name)) this.exactly.set(name, step);
    if (version.line === INITIAL_LINE) return;
    if (!this.first.has(step.key)) this.first.set(step.key, step);
    const line = `${step.key} ${version.line}`;
    const entries = this.lines.get(line);
    if (entries === undefined) this.lines.set(line, [{ step, rank: version.rank }]);
    else if (version.rank > (entries.at(-1) as Entry).rank) entries.push({ step, rank: version.rank });
  }

  /**
   * Returns the first recorded operation before position `limit` in the session whose version is newer than `version`.
   */
  newerThan(key: number, version: Version, limit: number): VersionedStep | undefined {
    if (version.line === INITIAL_LINE) {
      const first = this.first.get(key);
      return first !== undefined && first.rank < limit ? first : undefined;
    }
    if (!version.settled) return undefined;
    const entries = this.lines.get(`${key} ${version.line}`) ?? [];
    const found = entries[partitionPoint(entries, ({ rank }) => rank <= version.rank)]?.step;
    return found !== undefined && found.rank < limit ? found : undefined;
  }

  /**
   * Returns the first recorded operation with exactly this version, if it is before position `limit` in the session.
   */
  with(key: number, version: Version, limit: number): VersionedStep | undefined {
    const step = this.exactly.get(`${key} ${version.line} ${version.rank}`);
    return step !== undefined && step.rank < limit ? step : undefined;
  }
}
