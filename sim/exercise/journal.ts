/** The events of a run, and the checks that are decided while it runs. */
import type { NodeLoop } from '../async/node-loop.ts';
import { ConfigError, SetUpError } from '../base/errors.ts';
import { callingLine, sourceLines } from '../base/source-line.ts';
import type { Micros } from '../base/time.ts';
import { notEvaluated } from '../check/core/not-evaluated.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { ExerciseEvent, ExerciseSpan } from '../trace/exercise-record.ts';

type Details = Pick<ExerciseEvent, 'span' | 'check' | 'during' | 'summarises'> & {
  readonly source?: string | undefined;
};

export interface Violation extends Pick<Details, 'span' | 'source' | 'during' | 'summarises'> {
  /** Tells the ways apart in which one check can be violated. Known findings contain it. */
  readonly kind: string;
  readonly sentence: string;
  /** Tells different bugs of one kind apart. */
  readonly subject?: string;
  readonly operations?: readonly number[];
  /** What to change in the scenario if the class is right. */
  readonly advice?: string;
}

/** A check of an exercise. */
export class Guarantee {
  /** Describes what the check has seen. Until it is set, the check is not evaluated. */
  observed: (() => string) | undefined = undefined;
  /** The reason why it may have seen nothing. */
  missing = '';
  /** Whether a run is undecided if it has seen nothing. Otherwise only a whole search is. */
  isRequired = false;
  private readonly journal: Journal;
  readonly title: string;
  private readonly kind: Verdict['kind'];
  private violation: (Violation & { readonly at: Micros }) | undefined = undefined;

  constructor(journal: Journal, title: string, kind: Verdict['kind']) {
    this.journal = journal;
    this.title = title;
    this.kind = kind;
  }

  get isViolated(): boolean {
    return this.violation !== undefined;
  }

  get hasVerdict(): boolean {
    return this.isRequired || this.isViolated || this.observed !== undefined;
  }

  /** Only the first violation counts. */
  violate(violation: Violation): void {
    if (this.isViolated) return;
    const { sentence, span, source, during, summarises } = violation;
    this.violation = { ...violation, at: this.journal.now };
    const details = {
      check: this.title,
      source,
      ...(span !== undefined && { span }),
      ...(during && { during }),
      ...(summarises && { summarises }),
    };
    this.journal.add('violation', sentence, details);
    const { world } = this.journal.loop.node;
    if (world.soughtCheck === this.title) world.queue.isClosed = true;
  }

  verdict(): Verdict {
    const { title, kind, violation, observed } = this;
    const base = { check: title, id: title, kind };
    if (violation === undefined)
      return observed === undefined
        ? { ...base, ...notEvaluated({ name: title, kind }, this.missing) }
        : { ...base, status: 'held', message: observed() };
    const { sentence, at, subject, advice, operations = [] } = violation;
    const witness = { sentence, at, operations, facts: { kind: violation.kind }, ...(subject && { subject }) };
    return {
      ...base,
      status: 'violated',
      message: advice === undefined ? sentence : `${sentence}. ${advice}`,
      witness,
    };
  }
}

export class Journal {
  readonly loop: NodeLoop;
  readonly spans: ExerciseSpan[] = [];
  readonly events: ExerciseEvent[] = [];
  readonly guarantees = new Map<string, Guarantee>();
  /** See `ExerciseRecord.allowed`. */
  readonly allowed: Record<string, number> = {};

  constructor(loop: NodeLoop) {
    this.loop = loop;
  }

  get now(): Micros {
    return this.loop.node.world.now;
  }

  guarantee(title: string, kind: Verdict['kind'] = 'always'): Guarantee {
    return this.guarantees.getOrInsertComputed(title, () => new Guarantee(this, title, kind));
  }

  /** Counts an event that only a stricter option would reject. `text` names such events, and that option. */
  allow(text: string): void {
    this.allowed[text] = (this.allowed[text] ?? 0) + 1;
  }

  /** Adds a span with its first event, and returns its index. */
  begin(span: ExerciseSpan, text: string, source?: string): number {
    const index = this.spans.push(span) - 1;
    this.add('start', text, { span: index, source });
    return index;
  }

  /** Returns the time of an event, or the present if it is yet to come. */
  timeOf(event: number): Micros {
    return this.events[event]?.at ?? this.now;
  }

  relabel(span: number, label: string): void {
    this.spans[span] = { ...(this.spans[span] as ExerciseSpan), label };
  }

  labelOf(span: number): string {
    return (this.spans[span] as ExerciseSpan).label;
  }

  add(kind: ExerciseEvent['kind'], text: string, { source, ...details }: Details = {}): void {
    const { world } = this.loop.node;
    // This also finds state that outlives a run.
    this.loop.admits(details.span === undefined ? text : `${this.labelOf(details.span)} ${text}`);
    const row = world.trace === undefined ? 0 : world.queue.currentCause;
    this.events.push({ at: world.now, kind, text, row, ...details, ...(source && { source }) });
  }

  /** Returns the line that has called Orrery. Taking every stack would slow a search down, so by default only a recorded run does. */
  caller(isWanted = this.loop.node.world.keepsTrace): string | undefined {
    return isWanted ? callingLine(this.loop.host.site()) : undefined;
  }

  /** Returns the line of the user's code that has created an error, if the run is recorded. */
  originOf(error: unknown): string | undefined {
    const { host, node } = this.loop;
    return node.world.keepsTrace ? sourceLines(Object(error) as Error, host.site())[0] : undefined;
  }

  /** Ends the run for a mistake in the scenario, even if the user's code catches the error. */
  reject(field: string, value: unknown, expected: string): never {
    const error = new SetUpError(field, value, expected);
    this.loop.fail(error);
    throw error;
  }

  /** Treats a ConfigError of `validate` as `reject` does. */
  validated<T>(validate: () => T): T {
    try {
      return validate();
    } catch (error) {
      if (error instanceof ConfigError) this.reject(error.field, error.value, error.expected);
      throw error;
    }
  }
}
