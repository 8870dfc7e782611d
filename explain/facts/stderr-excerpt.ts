/** Selects the lines of programs' stderr that a short report shows. */
import type { RunResult } from '../../sim/run/result.ts';
import type { PrintedLine } from '../../sim/world/recording/output.ts';
import { headline } from './headline.ts';

const MAX_LINES = 5;
const NODE_TRACE = /^\s*(at .*)?$/;
const GO_TRACE = /^(goroutine \d+ .*\]:|runtime stack:|\[signal .*\]|\.\.\..* frames elided\.\.\.)$/;
/** The second line of a frame in a Go stack trace. The first names the function. */
const GO_LOCATION = /^\t\S.*\.(go|s):\d+( \+0x[\da-f]+)?( fp=.*)?$/;
const GO_CALL = /^(created by .*|\S+\(.*\))$/;

/** Returns the lines that programs wrote to stderr, without stack traces. */
export function errorLinesIn({ output }: RunResult): readonly PrintedLine[] {
  const lines = (output?.lines ?? []).filter(({ stream }) => stream === 'stderr');
  const isGoFrame = (text: string, next = ''): boolean =>
    GO_LOCATION.test(text) || (GO_LOCATION.test(next) && GO_CALL.test(text));
  return lines.filter(
    ({ text }, i) => !NODE_TRACE.test(text) && !GO_TRACE.test(text) && !isGoFrame(text, lines[i + 1]?.text),
  );
}

/** Returns the last few complaints before the failure and the first after it, or more if few precede it. */
export function stderrExcerpt(result: RunResult): readonly PrintedLine[] {
  const lines = errorLinesIn(result);
  const until = headline(result).at ?? result.engine.reached;
  const end = Math.min(lines.length, lines.findLastIndex(({ at }) => at <= until) + 2);
  const start = Math.max(0, end - MAX_LINES);
  return lines.slice(start, start + MAX_LINES);
}
