/** Learns a YAML design from the spans of a recording. */
import { ConfigError } from '../sim/index.ts';
import type { Span } from './base/span.ts';
import { learnModel } from './model/learn-model.ts';
import { designText } from './output/design-text.ts';
import { timeText } from './output/values.ts';
import { plural } from '../sim/base/text.ts';
import { recordingOf } from './traces/recording.ts';

export interface LearnOptions {
  /** The name of the recording, for a comment. */
  readonly source: string;
  /** The fraction of the traces that the recording has. It overrides what the spans state. */
  readonly sampling?: number | undefined;
  /** The known concurrency per instance, by the name of a service or of its component. */
  readonly cores?: Readonly<Record<string, number>> | undefined;
  /** The same for a pool that requests also hold while they wait for their calls. */
  readonly threads?: Readonly<Record<string, number>> | undefined;
  /** Is called with a description of each step, before it begins. */
  readonly onStep?: ((step: string) => void) | undefined;
}

export interface LearnResult {
  readonly text: string;
  /** The assumptions that the recording made necessary. The text repeats them in comments. */
  readonly warnings: readonly string[];
}

/** @throws ConfigError if there are no spans, or `sampling` is out of range. */
export function learnDesign(
  spans: readonly Span[],
  { source, sampling, cores = {}, threads = {}, onStep }: LearnOptions,
): LearnResult {
  if (spans.length === 0) throw new ConfigError('learnDesign.spans', spans, 'at least one span');
  if (sampling !== undefined && !(sampling > 0 && sampling <= 1))
    throw new ConfigError('learnDesign.sampling', sampling, 'a fraction above 0 and at most 1');
  onStep?.('assembling traces');
  const recording = recordingOf(spans, sampling);
  const design = learnModel(
    recording,
    { cores: new Map(Object.entries(cores)), threads: new Map(Object.entries(threads)) },
    onStep,
  );
  const size = `${plural(spans.length, 'span')} in ${plural(recording.traces, 'trace')}`;
  const period = design.recordedLength > 0 ? ` over ${timeText(design.recordedLength)}` : '';
  return { text: designText(design, `${source}: ${size}${period}`), warnings: design.notes };
}
