/** Evaluates each step of a journey against the steps before it. */
import type { AvailabilityResult, FaultTrial } from '../../sim/experiment/measure-availability.ts';
import type { MapData } from '../map/map-data.ts';

/** One design in a sequence of designs through which a system grows. */
export interface JourneyStep extends Omit<AvailabilityResult, 'calm'> {
  readonly name: string;
  readonly question: string;
  /** The cost of the design's machines, in cost units. */
  readonly cost: number;
  /** The YAML source of the design. */
  readonly text: string;
  readonly map?: MapData;
}

/** The outcome of one fault. `hurt` means that the service stays up, but some users lose something. */
export type Outcome = 'unharmed' | 'hurt' | 'partly' | 'down';

/** Success rates below which the service counts as down, and from which it counts as fully up. */
const ALMOST_NONE = 0.1;
const ALMOST_ALL = 0.99;

/** Returns the losses other than failed requests, such as sessions that were logged out. */
export const costsOf = ({ counted: { alerts: _alerts, ...costs } }: FaultTrial): Readonly<Record<string, number>> =>
  costs;

function outcomeOf(trial: FaultTrial): Outcome {
  const { answered, lost, of } = trial;
  if (answered < ALMOST_NONE) return 'down';
  if (answered < ALMOST_ALL) return 'partly';
  return lost > of / 100 || Object.values(costsOf(trial)).some((count) => count > of / 100) ? 'hurt' : 'unharmed';
}

const RANK: readonly Outcome[] = ['unharmed', 'hurt', 'partly', 'down'];
const isWorse = (a: FaultTrial, b: FaultTrial): boolean => RANK.indexOf(outcomeOf(a)) > RANK.indexOf(outcomeOf(b));

export interface Fault {
  /** The component that loses an instance, or `data centre outage`, or `traffic spike`. */
  readonly name: string;
  /** The trial with the worst outcome among the component's instances. */
  readonly trial: FaultTrial;
  readonly outcome: Outcome;
}

const nameOf = ({ kind, name }: FaultTrial): string =>
  kind === 'machines' ? name : kind === 'site' ? 'data centre outage' : 'traffic spike';

/** Returns the single faults. Trials with two failed machines only contribute to the availability. */
function faultsOf({ trials }: Pick<JourneyStep, 'trials'>): readonly Fault[] {
  const worst = new Map<string, FaultTrial>();
  for (const trial of trials) {
    if (trial.kind === 'machines' && trial.nodes.length > 1) continue;
    const other = worst.get(nameOf(trial));
    if (other === undefined || isWorse(trial, other)) worst.set(nameOf(trial), trial);
  }
  return [...worst].map(([name, trial]) => ({ name, trial, outcome: outcomeOf(trial) }));
}

/** Returns a pseudo-fault for an outage that raised no alert. It is used only if some step has monitoring. */
function unseen({ trials }: JourneyStep): readonly Fault[] {
  const outages = trials.filter((trial) => outcomeOf(trial) === 'down');
  const missed = outages.find(({ counted }) => !((counted['alerts'] ?? 0) > 0));
  const trial = missed ?? outages[0];
  return trial === undefined
    ? []
    : [{ name: 'undetected outage', trial, outcome: missed === undefined ? 'unharmed' : 'down' }];
}

const survives = ({ outcome }: Fault): boolean => outcome === 'unharmed' || outcome === 'hurt';

export interface EvaluatedStep {
  readonly step: JourneyStep;
  readonly faults: readonly Fault[];
  /** The faults that this step survives and the previous step did not. */
  readonly gained: readonly Fault[];
  /** The faults that this step does not survive. */
  readonly open: readonly Fault[];
  /** The faults in `open` that could not occur in the previous step. */
  readonly added: readonly Fault[];
  /** The faults in `open` that the previous step survived. */
  readonly undone: readonly Fault[];
  /**
   * Losses other than failed requests, such as `logged-out`, that a fault caused in the previous step but no longer
   * causes.
   */
  readonly spared: readonly { readonly fault: string; readonly cost: string }[];
  /** True if the availability is lower than in the previous step. */
  readonly isWorse: boolean;
  /** The request rate per second at which the busiest component saturates. Undefined if no component does any work. */
  readonly fullAt: number | undefined;
  /** True if no earlier step sustains the current load. */
  readonly isNeededByLoad: boolean;
}

/** The smallest difference in availability that counts: about one second per year. */
const SECOND_OF_A_YEAR = 3e-8;

export function evaluateSteps(steps: readonly JourneyStep[]): readonly EvaluatedStep[] {
  const isWatched = steps.some(({ trials }) => trials.some(({ counted }) => (counted['alerts'] ?? 0) > 0));
  const faultsIn = (step: JourneyStep): readonly Fault[] => [...faultsOf(step), ...(isWatched ? unseen(step) : [])];
  return steps.map((step, i): EvaluatedStep => {
    const before = steps[i - 1];
    const faults = faultsIn(step);
    const earlier = before === undefined ? [] : faultsIn(before);
    const survivedBefore = (name: string): boolean => earlier.some((fault) => fault.name === name && survives(fault));
    const isNew = (name: string): boolean => !earlier.some((fault) => fault.name === name);
    const open = faults.filter((fault) => !survives(fault));
    return {
      step,
      faults,
      gained: faults.filter((fault) => survives(fault) && !survivedBefore(fault.name) && !isNew(fault.name)),
      open,
      added: before === undefined ? [] : open.filter(({ name }) => isNew(name)),
      undone: open.filter(({ name }) => survivedBefore(name)),
      spared: earlier.filter(survives).flatMap(({ name, trial }) => {
        const after = faults.find((fault) => fault.name === name && survives(fault));
        const isSpared = (cost: string): boolean => after !== undefined && !((costsOf(after.trial)[cost] ?? 0) > 0);
        const costs = Object.entries(costsOf(trial)).filter(([cost, n]) => n > 0 && isSpared(cost));
        return costs.map(([cost]) => ({ fault: name, cost }));
      }),
      isWorse: before !== undefined && step.availability < before.availability - SECOND_OF_A_YEAR,
      fullAt: step.busiest === undefined ? undefined : step.load / step.busiest.share,
      isNeededByLoad: !steps.slice(0, i).some(({ answered }) => answered >= ALMOST_ALL),
    };
  });
}
