/** Determines how far the result table is complete at the end of a run. */
import type { Micros, NodeRef, RunView } from '../../sim/index.ts';
import type { EventSourceState } from './event-source.ts';
import type { ResultSinkState } from './result-sink.ts';
import type { WindowWorkerState } from './window-worker.ts';

interface Pipeline {
  readonly sources: readonly NodeRef[];
  readonly workers: readonly NodeRef[];
  readonly sink: NodeRef;
}

/** Returns the event time up to which every window has been published to the sink. */
export function publishedWatermark(view: RunView, { sources, workers, sink }: Pipeline): Micros {
  const table = view.state<ResultSinkState>(sink);
  if (table === undefined) return 0;
  const watermarks = publishesAtOnce(table)
    ? workers.map((worker) => deliveredBy(view.state<WindowWorkerState>(worker)))
    : sources.map((source) => watermarkAt(table.checkpoint, view.state<EventSourceState>(source)));
  return Math.min(...watermarks);
}

/** Workers that publish with their checkpoints deliver under their name alone; the others add their incarnation. */
const publishesAtOnce = ({ had }: ResultSinkState): boolean => [...had.keys()].some((sender) => !sender.endsWith(' '));

/**
 * Returns the earliest time of a logged event that the sink cannot have seen yet. For a late event, this is before the
 * published watermark.
 */
export function earliestUnpublished(view: RunView, { sources, workers, sink }: Pipeline): Micros {
  const table = view.state<ResultSinkState>(sink);
  if (table === undefined) return 0;
  const states = workers.map((worker) => view.state<WindowWorkerState>(worker));
  let earliest = Infinity;
  for (const [i, source] of sources.entries()) {
    const log = view.state<EventSourceState>(source)?.log ?? [];
    const published = publishesAtOnce(table)
      ? Math.min(...states.map((state) => state?.inputs[i]?.position ?? 0))
      : log.findLastIndex((entry) => entry.kind === 'barrier' && entry.checkpoint <= table.checkpoint) + 1;
    for (const entry of log.slice(published))
      if (entry.kind === 'event') earliest = Math.min(earliest, entry.event.time);
  }
  return earliest;
}

function deliveredBy(worker: WindowWorkerState | undefined): Micros {
  if (worker === undefined) return 0;
  return worker.answers.reduce((until, { end }) => Math.min(until, end - 1), worker.windows.watermark);
}

/** Returns the last watermark that a source logged before the barrier of a checkpoint. */
function watermarkAt(checkpoint: number, source: EventSourceState | undefined): Micros {
  let watermark = 0;
  for (const entry of checkpoint === 0 ? [] : (source?.log ?? [])) {
    if (entry.kind === 'barrier' && entry.checkpoint >= checkpoint) break;
    if (entry.kind === 'watermark') watermark = entry.time;
  }
  return watermark;
}
