/** Formats register violations as witness sentences, with their clients, values and times. */
import { clientText } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';
import type { Evidence } from './register-evidence.ts';
import { casArguments } from './register-step.ts';
import type { RegisterStep, ValueNumbers } from './register-step.ts';
import { ValueFormatter } from './value-formatter.ts';

/** Describes the operations of one register. */
export class RegisterFormatter extends ValueFormatter {
  private readonly key: string;
  private readonly values: ValueNumbers;

  /**
   * `key` is '' if there is only one register. `operations` are those that will be described, and determine the
   * precision of times.
   */
  constructor(key: string, values: ValueNumbers, operations: readonly Operation[]) {
    super(operations);
    this.key = key;
    this.values = values;
  }

  /** The register's key, or `the register` if it has none. */
  get register(): string {
    return this.key === '' ? 'the register' : this.key;
  }

  numbered(value: number): string {
    return this.value(this.values.valueOf(value));
  }

  /** Formats a value as `x=5`, or as `5` if there is only one register. */
  assigned(value: number): string {
    return this.key === '' ? this.numbered(value) : `${this.key}=${this.numbered(value)}`;
  }

  /** Names an operation: `c1's write of x=5`, `c2's compare-and-set of x from 5 to 7` or `c3's read of x=7`. */
  named(op: Operation): string {
    if (op.f === 'cas') {
      const [from, to] = casArguments(op);
      return `${clientText(op)}'s compare-and-set of ${this.register} from ${this.value(from)} to ${this.value(to)}`;
    }
    const shown = this.value(op.f === 'write' ? op.input : op.output);
    return `${clientText(op)}'s ${op.f} of ${this.key === '' ? shown : `${this.key}=${shown}`}`;
  }

  /** Describes the culprit's operation, as the start of a sentence. */
  subject(culprit: RegisterStep): string {
    const op = culprit.source;
    if (op.f === 'read') return `${clientText(op)} read ${this.assigned(culprit.from)} (${this.interval(op)})`;
    return `${this.named(op)} ${culprit.kind === 'mismatch' ? 'was rejected' : 'succeeded'} (${this.interval(op)})`;
  }

  /** Describes a completed step and its value: `x=5 had been acknowledged to c1 at 6.4177 s`. */
  private ended(step: RegisterStep): string {
    const op = step.source;
    if (step.kind === 'write')
      return `${this.assigned(step.to)} had been acknowledged to ${clientText(op)} at ${this.instant(op.completedAt)}`;
    if (op.f === 'read')
      return `${clientText(op)} had read ${this.assigned(step.from)} by ${this.instant(op.completedAt)}`;
    return `${this.named(op)} had been acknowledged at ${this.instant(op.completedAt)}`;
  }

  sentence(culprit: RegisterStep, evidence: Evidence, legal: readonly number[]): string {
    const subject = this.subject(culprit);
    const ending = this.ending(legal);
    switch (evidence.kind) {
      case 'never-written':
        return `${subject}, but no client had written ${this.assigned(culprit.from)}${ending}`;
      case 'aborted-read':
        return `${subject} although ${this.named(evidence.writer)} failed${this.errorOf(evidence.writer)} and nothing else wrote it${ending}`;
      case 'read-before-write':
        return `${subject} although ${this.named(evidence.writer)} was invoked only at ${this.instant(evidence.writer.invokedAt)}, after that${ending}`;
      case 'lost-cas':
        return `${subject} although ${this.replacing(culprit, evidence.cas)}; ${this.once(culprit)}`;
      default:
        return this.stale(culprit, evidence, subject);
    }
  }

  /**
   * Describes a violation that matches no pattern: the number of operations involved, and the values that would have
   * been valid.
   */
  unexplained(culprit: RegisterStep, core: number, legal: readonly number[]): string {
    if (culprit.kind === 'mismatch')
      return `${this.subject(culprit)} although only ${this.assigned(culprit.from)} was possible there`;
    const tried = core === 1 ? 'but that is impossible' : `but no order of the ${core} operations shown explains it`;
    return `${this.subject(culprit)}, ${tried}${this.ending(legal)}`;
  }

  private stale(culprit: RegisterStep, evidence: Extract<Evidence, { newer: RegisterStep }>, subject: string): string {
    const { newer, last, older, all } = evidence;
    const began = culprit.source.f === 'read' ? 'Before this read began' : 'Before this compare-and-set began';
    const first = `${subject}, but that value was stale. ${began}, ${this.ended(newer)}`;
    if (older === undefined) return `${first}. The stale value is the initial one`;
    const proof = all
      ? `the last write of ${this.assigned(culprit.from)} had ended at ${this.instant(older.source.completedAt)}`
      : this.ended(older);
    const what =
      last !== newer
        ? this.named(last.source)
        : newer.kind === 'write'
          ? 'that write'
          : newer.kind === 'read'
            ? 'that read'
            : 'that';
    return `${first}. Earlier, ${proof}, before ${what} was invoked at ${this.instant(last.source.invokedAt)}`;
  }

  private replacing(culprit: RegisterStep, cas: RegisterStep): string {
    const when =
      culprit.kind === 'read'
        ? `had been acknowledged at ${this.instant(cas.source.completedAt)}, before this read began`
        : null;
    return `${this.named(cas.source)} ${when ?? `had succeeded too (${this.interval(cas.source)})`}`;
  }

  private once(culprit: RegisterStep): string {
    const value = this.numbered(culprit.from);
    return culprit.from === 0
      ? `${value} was the initial value and never written again`
      : `${value} was written only once`;
  }

  private ending(legal: readonly number[]): string {
    if (legal.length === 0) return '';
    return `; ${this.register} could only be ${legal.map((value) => this.numbered(value)).join(' or ')} there`;
  }

  private errorOf(op: Operation): string {
    const code = op.error ?? op.output;
    return code === undefined ? '' : ` (${typeof code === 'string' ? code : this.value(code)})`;
  }
}
