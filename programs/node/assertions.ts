/** Provides `orrery/assert` to a thread, and reports its calls. A copy in the program's bundle uses the same global. */
import { assertionLogOf, type Asserter, type Assertion } from '../../sim/check/core/assertions.ts';
import { always, sometimes, unreachable } from '../assert/index.ts';
import type { SourceFrame } from '../../sim/trace/call-log.ts';
import { captureSites } from './realm/stack-traces.ts';
import type { Feature, Thread } from './runtime/thread.ts';
import { SourceFrames } from './source-frames.ts';

const MAX_FRAMES = 18;
/** The frames of `captureSites`, `callerFrames`, `locate`, `record`, `assert` and the function that the program called. */
const OWN_FRAMES = 6;

export const assertionsFeature = (thread: Thread): Feature => ({
  packages: { 'orrery/assert': () => ({ always, sometimes, unreachable }) },
  install() {
    thread.globals['orrery'] = { ...(thread.globals['orrery'] as object), assert: assert.bind(undefined, thread) };
  },
});

function assert(thread: Thread, ...assertion: Assertion): void {
  if (thread.hasEnded) return;
  const { machine } = thread;
  const asserter: Asserter = {
    node: machine.name,
    locate(check) {
      const frames = callerFrames(thread);
      return { place: frames[0] && placeOf(frames[0]), report: thread.observer?.assertionFailed(check, frames) };
    },
    out: (effect) => machine.out(effect),
  };
  assertionLogOf(machine.run).record(asserter, assertion);
}

function callerFrames(thread: Thread): readonly SourceFrame[] {
  const sources = new SourceFrames(thread);
  const { sites } = captureSites(MAX_FRAMES)();
  return sites
    .slice(OWN_FRAMES)
    .flatMap(
      (site) => sources.at(site.getFileName() ?? '', site.getLineNumber() ?? 0, site.getColumnNumber() ?? 0) ?? [],
    );
}

const placeOf = (frame: SourceFrame): string =>
  `${frame.package === undefined ? '' : `${frame.package}/`}${frame.file}:${frame.line}`;
