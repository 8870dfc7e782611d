/** The requests that make one operation of an HTTP API succeed. A load finds them once, and schedules replay them. */

/** A sequence that a run sends once at its start, and then repeatedly from `from` to `until`. */
export type RequestSequence = {
  /** The name of the load generator. */
  load: string;
  /** The method and the path template of the operation, such as `POST /orders`. */
  route: string;
  /** Steps as `httpLoad` takes them. Without any, a new user only logs in and runs the load's own steps. */
  steps: Record<string, unknown>[];
  /** In µs. */
  from: number;
  until: number;
  /** The routes and fields that the exploration has observed, by load. Only the first sequence of a list has them. */
  discovered?: Record<string, unknown> | undefined;
};

export interface ExploredSequence extends Pick<RequestSequence, 'load' | 'route' | 'steps' | 'discovered'> {
  /** If the steps are only the closest attempt, why it was rejected. */
  readonly rejection?: string;
}

/** Lets the exploration of a search outlast the scenario's duration, within the search's time limit. */
export interface ExplorationClock {
  /** The load sets it. The run continues while it returns true. */
  isRunning?: () => boolean;
  /** The search sets it. It returns whether this share of the time limit has passed. */
  hasUsed?: (share: number) => boolean;
}

type Carrier = Pick<RequestSequence, 'discovered'>;

/** Returns the sequences with the `discovered` of `source` on the first of them. */
export function carrying<T extends Carrier>(source: Carrier | undefined, sequences: readonly T[]): T[] {
  const discovered = source?.discovered;
  if (discovered === undefined) return [...sequences];
  return sequences.map((sequence, at) => {
    const { discovered: _, ...rest } = sequence;
    return { ...rest, ...(at === 0 && { discovered }) } as T;
  });
}

/** The key that marks the actor of a load generator that explores. */
export const EXPLORES: unique symbol = Symbol.for('orrery.explores');
