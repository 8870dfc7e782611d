/** What a step of a journey is good for, held against the steps before it. */
import type { Endurance, FaultTrial } from '../../sim/experiment/measure-availability.ts';
import type { MapData } from '../map/map-data.ts';

/** A design that a system grows through. */
export interface JourneyStep extends Omit<Endurance, 'calm'> {
  readonly name: string;
  readonly question: string;
  /** Units that its machines cost. */
  readonly cost: number;
  /** The document. */
  readonly text: string;
  readonly map?: MapData;
}

/** Of one fault. `hurt`: service goes on, and somebody has lost something. */
export type Outcome = 'unharmed' | 'hurt' | 'partly' | 'down';

/** Below this share of its requests nobody would speak of a service, and above that one nobody complains. */
const [NEXT_TO_NOBODY, NEXT_TO_ALL] = [0.1, 0.99];

/** Besides requests. */
export const costsOf = ({ counted: { alerts: _alerts, ...costs } }: FaultTrial): Readonly<Record<string, number>> =>
  costs;

function outcomeOf(trial: FaultTrial): Outcome {
  const { answered, lost, of } = trial;
  if (answered < NEXT_TO_NOBODY) return 'down';
  if (answered < NEXT_TO_ALL) return 'partly';
  return lost > of / 100 || Object.values(costsOf(trial)).some((count) => count > of / 100) ? 'hurt' : 'unharmed';
}

const RANK: readonly Outcome[] = ['unharmed', 'hurt', 'partly', 'down'];
const isWorse = (a: FaultTrial, b: FaultTrial): boolean => RANK.indexOf(outcomeOf(a)) > RANK.indexOf(outcomeOf(b));

export interface Fault {
  /** A part of which one machine is down, `a data centre`, `a crowd`. */
  readonly name: string;
  /** The worst that came of it, whichever machine it was. */
  readonly trial: FaultTrial;
  readonly outcome: Outcome;
}

const nameOf = ({ kind, name }: FaultTrial): string =>
  kind === 'machines' ? name : kind === 'site' ? 'a data centre' : 'a crowd';

/** One machine at a time: pairs count for the availability alone. */
function faultsOf({ trials }: Pick<JourneyStep, 'trials'>): readonly Fault[] {
  const worst = new Map<string, FaultTrial>();
  for (const trial of trials) {
    if (trial.kind === 'machines' && trial.nodes.length > 1) continue;
    const other = worst.get(nameOf(trial));
    if (other === undefined || isWorse(trial, other)) worst.set(nameOf(trial), trial);
  }
  return [...worst].map(([name, trial]) => ({ name, trial, outcome: outcomeOf(trial) }));
}

/** Service was down and nobody was told; it counts where some step has somebody who watches. */
function unseen({ trials }: JourneyStep): readonly Fault[] {
  const outages = trials.filter((trial) => outcomeOf(trial) === 'down');
  const missed = outages.find(({ counted }) => !((counted['alerts'] ?? 0) > 0));
  const trial = missed ?? outages[0];
  return trial === undefined
    ? []
    : [{ name: 'an unseen outage', trial, outcome: missed === undefined ? 'unharmed' : 'down' }];
}

const survives = ({ outcome }: Fault): boolean => outcome === 'unharmed' || outcome === 'hurt';

export interface Judged {
  readonly step: JourneyStep;
  readonly faults: readonly Fault[];
  /** Survived, and not by the step before. */
  readonly gained: readonly Fault[];
  /** Not survived. */
  readonly open: readonly Fault[];
  /** Of those, what could not happen before. */
  readonly added: readonly Fault[];
  /** Of those, what the step before survived. */
  readonly undone: readonly Fault[];
  /** What a fault has cost besides requests, and does not any more: `logged-out`. */
  readonly spared: readonly { readonly fault: string; readonly cost: string }[];
  /** Less available than the step before. */
  readonly isWorse: boolean;
  /** Requests a second at which its busiest part has no time left; undefined: no part has any work. */
  readonly fullAt: number | undefined;
  /** An earlier step answers the present load, too. */
  readonly isNeededByLoad: boolean;
}

/** Differences that can be seen in a year. */
const SECOND_OF_A_YEAR = 3e-8;

export function judged(steps: readonly JourneyStep[]): readonly Judged[] {
  const isWatched = steps.some(({ trials }) => trials.some(({ counted }) => (counted['alerts'] ?? 0) > 0));
  const faultsIn = (step: JourneyStep): readonly Fault[] => [...faultsOf(step), ...(isWatched ? unseen(step) : [])];
  return steps.map((step, i): Judged => {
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
      isNeededByLoad: !steps.slice(0, i).some(({ answered }) => answered >= NEXT_TO_ALL),
    };
  });
}
