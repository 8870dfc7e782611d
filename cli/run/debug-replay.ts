/** Replays a repro under a debugger, and stops at a virtual time. The run is synchronous, so a pause stops all its machines. */
import { compileFunction } from 'node:vm';
import { printable } from '../../explain/base/printable.ts';
import { ConfigError, instantText, replay } from '../../sim/index.ts';
import type { Micros, Repro, RunResult, Scenario, World } from '../../sim/internal.ts';
import { currentEventText, currentNode, isEngineEvent } from '../../sim/world/recording/event-text.ts';
import { inOwnTurn } from '../../sim/async/own-turn.ts';
import { headline } from '../../explain/facts/headline.ts';
import { exitsOf } from '../../explain/facts/program-exits.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { withHostGuard } from '../host/host-guard.ts';
import { inspector, isDebugged } from '../../harness/host/debugger.ts';
import type { Terminal } from '../host/terminal.ts';
import { followed } from '../../explain/reruns/followed-run.ts';

/** The debugger shows this script at the stop, instead of Orrery's minified code. */
const STOP = `// The replay has stopped before the event \`next\`. Virtual time stands still while it is paused.
// Set breakpoints in your own files, then continue.
// $orrery.seconds and $orrery.machine work in every frame, and in the conditions of breakpoints.
debugger;
`;

/** Returns the time of a run's failure, or 0 if it has none. A failure that shows only at the end may have an earlier sign. */
export function failureTime(result: RunResult): Micros {
  const { at = 0, acknowledged } = headline(result);
  if (at < result.engine.reached) return at;
  return acknowledged?.invokedAt ?? exitsOf(result).find(({ code }) => code !== 0)?.at ?? at;
}

export interface DebugPlan {
  /** The replay stops before the first event at or after this time. */
  readonly at: Micros;
  readonly port: number;
}

/** Waits for a debugger, replays the repro, and returns the digest. */
export async function debugReplay(
  scenario: Scenario,
  repro: Repro,
  { at, port }: DebugPlan,
  terminal: Terminal,
): Promise<string> {
  const session = inspector();
  if (session === undefined) throw new Exit(ExitCode.usage, '--inspect needs a build of Node that has the inspector');
  // A debugger that started the process is already attached.
  const opens = !isDebugged();
  if (opens) {
    session.open(port, '127.0.0.1');
    if (!isDebugged()) throw new ConfigError('--inspect-port', port, 'a free port, or 0 for any');
    terminal.err(`waiting for a debugger (your editor, or chrome://inspect); the replay stops at ${instantText(at)}`);
    session.waitForDebugger();
  }
  try {
    return await inOwnTurn(() => withHostGuard(() => replay(stopping(scenario, at, terminal), repro).result.digest));
  } finally {
    Reflect.deleteProperty(globalThis, '$orrery');
    if (opens) session.close();
  }
}

function stopping(scenario: Scenario, at: Micros, terminal: Terminal): Scenario {
  const pause = compileFunction(STOP, ['next', 'states'], { filename: 'orrery-replay.js' });
  let current: World | undefined;
  let hasStopped = false;
  const stop = ({ nodes }: World, next: string): void => {
    if (hasStopped) return;
    hasStopped = true;
    terminal.err(printable(`stopped before: ${next}`));
    pause(next, Object.fromEntries(nodes.map(({ id, state }) => [id, state])));
  };
  const position = {
    get seconds(): number {
      return (current?.now ?? 0) / 1e6;
    },
    get machine(): string | undefined {
      return current && currentNode(current)?.id;
    },
  };
  Object.defineProperty(globalThis, '$orrery', { value: position, configurable: true });
  return followed(scenario, {
    start(world) {
      current = world;
      if (at === 0) stop(world, 'the first boot');
    },
    event(world, dispatch) {
      if (!hasStopped && world.now >= at)
        stop(
          world,
          isEngineEvent(world) ? `an event of the simulator at ${instantText(world.now)}` : currentEventText(world),
        );
      dispatch();
    },
    end: (world) => stop(world, `the final checks at ${instantText(world.now)}`),
  });
}
