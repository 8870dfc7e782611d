/** Decides which random draws of a directed run are decisions, and reports the generators of all others. */
import type { Draw, DrawControl, DrawControls } from '../random/draw-control.ts';

/** The streams whose draws can be decisions: `ctx.random`, and the choice of the unsynced writes that survive a crash. */
const OPEN = /^node\/(.+)$|^disk\/(.+)\/crash$/s;

/** The generator of latencies, which the director replaces. PendingEvents reports the exceptions. */
const LATENCIES = 'net';

/**
 * Returns the controls for the generators that derive from `seed`.
 * @param fixed Called with a generator's name when the seed first determines one of its draws.
 * @param decide Returns the value of a draw, or undefined if it is not a decision. `source` describes the stream.
 */
export function directedDraws(
  seed: string,
  fixed: (name: string) => void,
  decide: (draw: Draw, source: string) => number | undefined = () => undefined,
): DrawControls {
  const names = new Set<string>();
  return (own, name): DrawControl | undefined => {
    if (name === LATENCIES || !own.includes(seed)) return undefined;
    // Two generators with one name give the same values, which independent decisions would not.
    const source = own === seed && !names.has(name) ? sourceOf(name) : undefined;
    names.add(name);
    let isReported = false;
    const sampled = (): void => {
      if (!isReported) fixed(name);
      isReported = true;
    };
    return {
      sampled,
      choose(draw) {
        const value = source === undefined ? undefined : decide(draw, source);
        if (value === undefined) sampled();
        return value ?? draw.sampled;
      },
    };
  };
}

function sourceOf(name: string): string | undefined {
  const [, node, disk] = OPEN.exec(name) ?? [];
  if (node !== undefined) return `ctx.random of ${node}`;
  return disk === undefined ? undefined : `the unsynced writes that survive a crash of ${disk}`;
}
