/** The steps of an exercise: its calls, cancellations and uses of fakes, up to the violation. */
import type { Step } from '../../sim/run/report-step.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { ExerciseEvent, ExerciseRecord } from '../../sim/trace/exercise-record.ts';
import { counted } from '../base/quantity.ts';
import { headline } from '../facts/headline.ts';

/** A run that has not been shrunk can have hundreds of events. */
const MAX_MOMENTS = 40;

/** The events of one step: a single one, or a start and the end that follows it at once. */
export type Moment = readonly [ExerciseEvent, ...ExerciseEvent[]];

interface Selection {
  readonly moments: readonly Moment[];
  /** The number of earlier ones that are left out. */
  readonly omitted: number;
}

const EMPTY: Pick<ExerciseRecord, 'spans' | 'events'> = { spans: [], events: [] };

/** Returns the events that lead to the run's first reported violation, or the first events of a run that has none. */
export function exerciseMoments(result: RunResult): Selection {
  const { events } = result.exercise ?? EMPTY;
  const { verdict, at = Infinity } = headline(result);
  const own = events.findIndex(({ check }) => check !== undefined && check === verdict?.check);
  const [from, to] = events[own]?.summarises ?? [0, 0];
  const shown = events.filter((event, i) =>
    own < 0
      ? event.kind !== 'violation' && event.at <= at
      : i === own || (i < own && event.kind !== 'violation' && (i < from || i >= to)),
  );
  if (own < 0 && verdict?.status === 'violated') {
    const text = verdict.witness?.sentence ?? verdict.message;
    shown.push({ kind: 'violation', at: Math.min(at, result.engine.reached), text, check: verdict.check, row: 0 });
  }
  const moments: [ExerciseEvent, ...ExerciseEvent[]][] = [];
  for (const event of shown) {
    const [last, second] = moments.at(-1) ?? [];
    const isEnd = event.kind === 'success' || event.kind === 'failure';
    const follows = last?.kind === 'start' && second === undefined && last.span === event.span && last.at === event.at;
    if (isEnd && follows) moments.at(-1)?.push(event);
    else moments.push([event]);
  }
  const omitted = verdict?.status === 'violated' ? Math.max(0, moments.length - MAX_MOMENTS) : 0;
  return { moments: moments.slice(omitted, omitted + MAX_MOMENTS), omitted };
}

export function exerciseSteps(result: RunResult): readonly Step[] {
  const { spans } = result.exercise ?? EMPTY;
  const { moments, omitted } = exerciseMoments(result);
  return moments.map((events, i): Step => {
    const [{ at, kind, span, text, check, during, row }] = events;
    const source = events.findLast((one) => one.source !== undefined)?.source;
    const { label, kind: owner } = spans[span ?? -1] ?? {};
    const changes = i === 0 && omitted > 0 ? [`this step follows ${counted(omitted, 'omitted step')}`] : undefined;
    const base = { number: i + 1, at, row, ...(source && { source }), ...(changes && { changes }) };
    if (kind === 'violation') {
      const violated = `“${check}” is violated`;
      const briefText = during === undefined ? violated : `${violated} during ${during}`;
      return { ...base, kind, text: `${violated}: ${text}`, briefText };
    }
    const sentence = events.map((one) => one.text).join(', and ');
    const stepKind = owner === 'call' ? 'operation' : owner === 'fake' ? 'event' : 'note';
    return { ...base, kind: stepKind, text: label === undefined ? sentence : `${label} ${sentence}` };
  });
}
