/**
 * Builds the witness of a register violation: a description, a minimal set of operations and their ordering
 * constraints.
 */
import { clientText } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';
import type { Edge, Witness } from '../core/verdict.ts';
import { coreOf, shortestFailingPrefix, Trials } from './counterexample.ts';
import type { Decision, FailingPrefix } from './counterexample.ts';
import { explainedPrefix, ORDER_BUDGET } from './linearizable-prefix.ts';
import { searchRegister } from './guided-search.ts';
import { indefiniteReasons, lastEventBefore, realTimeEdges } from './ordering.ts';
import { evidenceAgainst, provingIds } from './register-evidence.ts';
import type { Evidence } from './register-evidence.ts';
import { withoutSuperseded } from './conflict-learning.ts';
import { registerReduction } from './register-reduction.ts';
import { RegisterFormatter } from './register-formatter.ts';
import { INITIAL, NOTHING } from './register-step.ts';
import type { RegisterStep, ValueNumbers } from './register-step.ts';
import type { UniqueConflict } from './unique-register.ts';

type RegisterTrials = Trials<RegisterStep, UniqueConflict>;
type RegisterPrefix = FailingPrefix<RegisterStep, UniqueConflict>;

/** The maximum number of alternative values to try for the culprit. */
const MAX_LEGAL = 24;

/** The history of a register that is not linearizable. */
export interface ViolatedRegister {
  readonly key: string;
  readonly operations: readonly Operation[];
  readonly steps: readonly RegisterStep[];
  readonly values: ValueNumbers;
  readonly decision: Decision<UniqueConflict>;
}

export function registerWitness(register: ViolatedRegister): Witness {
  const { key, operations, steps, values, decision } = register;
  const trials = new Trials(registerReduction(values.size));
  const prefix = shortestFailingPrefix(steps, decision, trials);
  const { culprit } = prefix;
  const evidence = evidenceAgainst(culprit, prefix.steps, operations, values);
  const core = withoutSuperseded(coreOf(prefix, evidence && provingIds(culprit, evidence), trials));
  const legal = legalValues(prefix, trials);
  const shown = shownOperations(core, evidence);
  const words = new RegisterFormatter(key, values, shown);
  const mandatory = core.filter((step) => step.required).map((step) => step.source.id);
  const explained = explainedPrefix(prefix, trials.reduction, (part) =>
    searchRegister(part, values.size, ORDER_BUDGET),
  );
  const observed = culprit.kind === 'mismatch' ? undefined : values.valueOf(culprit.from);
  return {
    sentence: evidence ? words.sentence(culprit, evidence, legal) : words.unexplained(culprit, core.length, legal),
    at: culprit.source.completedAt,
    operations: shown.map((op) => op.id),
    mandatory,
    edges: [...edgesOf(core, words), ...replacements(culprit, evidence, words)],
    ...(explained === undefined ? {} : { explained }),
    facts: {
      kind: evidence?.kind ?? 'unexplained',
      key,
      culprit: culprit.source.id,
      ...(observed === undefined ? {} : { observed }),
      legal: legal.map((value) => values.valueOf(value)),
      failingEvent: culprit.ret,
      lastGoodEvent: lastEventBefore(culprit.ret, operations),
      indefinite: indefiniteOf(prefix, words),
    },
  };
}

function shownOperations(core: readonly RegisterStep[], evidence: Evidence | undefined): Operation[] {
  const shown = new Map(core.map((step) => [step.source.id, step.source]));
  if (evidence !== undefined && 'writer' in evidence) shown.set(evidence.writer.id, evidence.writer);
  if (evidence !== undefined && 'newer' in evidence) {
    for (const step of [evidence.older, evidence.newer, evidence.last])
      if (step !== undefined) shown.set(step.source.id, step.source);
  }
  return [...shown.values()].sort((a, b) => a.invoked - b.invoked);
}

/**
 * Returns the values that the culprit could validly have observed. Only the MAX_LEGAL most recent values are tried.
 */
function legalValues(prefix: RegisterPrefix, trials: RegisterTrials): number[] {
  const { culprit, steps } = prefix;
  if (culprit.kind === 'mismatch') return [culprit.from];
  // A write is definitely overwritten if another write started after it completed and completed before the culprit
  // started.
  let over = -1;
  for (const step of steps)
    if (step.required && step.to !== NOTHING && step.ret < culprit.call && step.call > over) over = step.call;
  const candidates = new Set<number>();
  for (const step of [...steps].reverse()) if (step.to !== NOTHING && step.ret > over) candidates.add(step.to);
  if (over === -1) candidates.add(INITIAL);
  candidates.delete(culprit.from);
  const legal: number[] = [];
  for (const value of [...candidates].slice(0, MAX_LEGAL)) {
    if (value === culprit.to) continue;
    const changed = steps.map((step) => (step.source.id === culprit.source.id ? { ...step, from: value } : step));
    if (trials.decide(changed).status === 'held') legal.push(value);
  }
  return legal.sort((a, b) => a - b);
}

/** Returns the real-time edges, plus a reads-from edge for each value that has a single writer. */
function edgesOf(core: readonly RegisterStep[], words: RegisterFormatter): Edge[] {
  const edges = realTimeEdges(core, words);
  for (const reader of core) {
    if (!reader.required || reader.from === NOTHING || reader.kind === 'mismatch') continue;
    const writers = core.filter((step) => step.to === reader.from);
    const writer = writers[0];
    if (writers.length !== 1 || writer === undefined || reader.from === INITIAL) continue;
    const reason = `reads from: ${clientText(reader.source)} observed ${words.assigned(reader.from)}, written by ${clientText(writer.source)}`;
    edges.push({ before: writer.source.id, after: reader.source.id, reason });
  }
  return edges;
}

/** Returns the edge that the evidence proves: the culprit must precede the step that shows the newer value. */
function replacements(culprit: RegisterStep, evidence: Evidence | undefined, words: RegisterFormatter): Edge[] {
  if (evidence === undefined) return [];
  const by = evidence.kind === 'lost-cas' ? evidence.cas : 'newer' in evidence ? evidence.newer : undefined;
  if (by === undefined) return [];
  const old = words.assigned(culprit.from);
  const reason = `overwritten: ${words.named(by.source)} came after ${old} was replaced, so ${clientText(culprit.source)}, which observed ${old}, comes before it`;
  return [{ before: culprit.source.id, after: by.source.id, reason }];
}

/** Explains why the operations with an unknown outcome cannot resolve the violation. */
function indefiniteOf({ steps, culprit }: RegisterPrefix, words: RegisterFormatter): unknown[] {
  const open = steps.filter((step) => !step.required);
  const ofValue = open.filter((step) => step.to === culprit.from);
  const others = `they write values other than ${words.assigned(culprit.from)}, so they cannot explain it`;
  return indefiniteReasons(ofValue, (op) => words.named(op), words, open.length - ofValue.length, others);
}
