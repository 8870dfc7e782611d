/** Chooses the action by which a step is named in the `after` or `until` of a fault. */
import type { Action, NodeStep, StepVerb } from '../../world/recording/steps.ts';

/** A step, and the action by which it is named. */
export interface Anchor {
  readonly step: NodeStep;
  readonly action: Action;
}

/** The verbs that name a step, the most telling first. The last three only say what woke the node. */
const INFORMATIVE_VERBS: readonly StepVerb[] = [
  ...(['becomes', 'marks', 'sends', 'replies', 'rejects', 'writes', 'boots', 'syncs', 'reaches'] as const),
  ...(['receives', 'resumes', 'fires'] as const),
];
const weightOf = (verb: StepVerb): number =>
  INFORMATIVE_VERBS.indexOf(verb) < INFORMATIVE_VERBS.length - 3 && verb !== 'reaches' ? 1 : 2;

const keyOf = ({ node }: NodeStep, { verb, name }: Action): string => `${node.role} ${verb} ${name}`;

export class StepNames {
  /** The number of steps by role, verb and name. */
  private readonly counts = new Map<string, number>();

  add(step: NodeStep): void {
    for (const key of new Set(step.actions.map((action) => keyOf(step, action))))
      this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
  }

  /** Returns the number of added steps of the same role that have this action. */
  count({ step, action }: Anchor): number {
    return this.counts.get(keyOf(step, action)) as number;
  }

  /** Names a step by the rarest of these actions, which is the least likely to be mistaken for another step. */
  rarest(step: NodeStep, actions: readonly Action[]): Anchor {
    const cost = (action: Action): number => this.count({ step, action }) * weightOf(action.verb);
    const [action] = actions.toSorted(
      (a, b) => cost(a) - cost(b) || INFORMATIVE_VERBS.indexOf(a.verb) - INFORMATIVE_VERBS.indexOf(b.verb),
    );
    return { step, action: action as Action };
  }
}
