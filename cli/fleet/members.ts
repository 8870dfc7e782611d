/** Tracks the fleet's active workers from their results. Workers join and leave without notice. */

/** A worker counts as gone after this many milliseconds without a result. */
const SILENT_MS = 60_000;

/** The number of threads assumed until the first result arrives. */
const FIRST_GUESS = 4;

interface Member {
  readonly threads: number;
  readonly heard: number;
}

export class Members {
  private readonly members = new Map<string, Member>();

  /** The total number of threads of all workers. */
  get threads(): number {
    if (this.members.size === 0) return FIRST_GUESS;
    return [...this.members.values()].reduce((sum, { threads }) => sum + threads, 0);
  }

  /** Records a result from a worker. Returns true if the worker is new. */
  hear(worker: string, threads: number): boolean {
    const isNew = !this.members.has(worker);
    const now = performance.now();
    this.members.set(worker, { threads, heard: now });
    for (const [name, { heard }] of this.members) if (now - heard > SILENT_MS) this.members.delete(name);
    return isNew;
  }

  get text(): string {
    const { size } = this.members;
    return `${size} ${size === 1 ? 'worker' : 'workers'}, ${this.threads} ${this.threads === 1 ? 'thread' : 'threads'}`;
  }
}
