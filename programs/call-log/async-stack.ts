/** A stack that continues across `await` and callbacks. Most are never read, so frames are resolved on demand. */
import type { SourceFrame } from '../../sim/trace/call-log.ts';
import { captureSites } from '../node/realm/stack-traces.ts';
import type { SourceFrames } from '../node/source-frames.ts';

/** An async function that was compiled to ES5 takes eight frames. */
const CAPTURED_FRAMES = 100;
const KEPT_FRAMES = 16;
/** Further frames are kept only for the application, which a deep library would otherwise displace. */
const MAX_FRAMES = KEPT_FRAMES + 2;
/** A longer chain of unresolved stacks is resolved, so that an endless loop does not retain all its iterations. */
const MAX_CHAIN = 200;

interface Entry {
  readonly frame: SourceFrame;
  /** Identifies the enclosing function. */
  readonly owner: string;
}

export class AsyncStack {
  private readonly sources: SourceFrames;
  private read: ReturnType<typeof captureSites> | undefined = captureSites(CAPTURED_FRAMES);
  private earlier: AsyncStack | undefined;
  private chain: number;
  private readonly entries: Entry[] = [];
  private synchronous = 0;

  /** `earlier` is the stack that scheduled the running callback. */
  constructor(sources: SourceFrames, earlier: AsyncStack | undefined) {
    this.sources = sources;
    this.earlier = earlier;
    if (earlier !== undefined && earlier.chain >= MAX_CHAIN) earlier.resolve();
    this.chain = (earlier?.chain ?? 0) + 1;
  }

  /** The program's frames, innermost first. */
  get frames(): readonly SourceFrame[] {
    return this.resolve().map(({ frame }) => frame);
  }

  /** The frames of the callback that was running. */
  get directFrames(): readonly SourceFrame[] {
    return this.frames.slice(0, this.synchronous);
  }

  private keep(entry: Entry): void {
    const { entries } = this;
    const { package: owner } = entry.frame;
    const library = entries[0]?.frame.package;
    // The application can be an installed package too.
    const isCaller = (): boolean =>
      library !== undefined && owner !== library && entries.every(({ frame }) => frame.package === library);
    if (entries.length < KEPT_FRAMES || owner === undefined || isCaller()) entries.push(entry);
  }

  private resolve(): readonly Entry[] {
    const { entries, read, earlier, sources } = this;
    if (read === undefined) return entries;
    this.read = this.earlier = undefined;
    this.chain = 0;
    const { sites, isComplete, isAwaited } = read();
    for (const site of sites) {
      const file = site.getFileName() ?? '';
      if (!sources.has(file) || entries.length === MAX_FRAMES) continue;
      const frame = sources.at(file, site.getLineNumber() ?? 0, site.getColumnNumber() ?? 0, site.getFunctionName());
      if (frame)
        this.keep({ frame, owner: `${file}:${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}` });
    }
    this.synchronous = entries.length;
    // After a truncated stack, the earlier one would name the caller's previous `await` as the current line.
    if (!isComplete || earlier === undefined) return entries;
    const owners = new Set(entries.map(({ owner }) => owner));
    const callers = earlier.resolve();
    for (const entry of callers) {
      // The first function can be the one that has resumed. Any other repetition is an earlier iteration of a loop,
      // or recursion if a caller awaits the result.
      const isLoop = owners.has(entry.owner) && entry.owner !== callers[0]?.owner && !isAwaited;
      if (entries.length === MAX_FRAMES || isLoop) break;
      if (!owners.has(entry.owner)) this.keep(entry);
    }
    return entries;
  }
}
