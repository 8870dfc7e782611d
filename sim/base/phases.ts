/**
 * Guesses the class of a phase from its name: leading, changing or down. Explanations use the guess only for custom
 * actors, because a model declares its phases (sim/base/vocabulary.ts).
 */

export type PhaseRank = 'leading' | 'changing' | 'down' | 'ordinary';

const LEADING = /^(leader|primary|coordinator|holder|holding|owner|active|sequencer|head|proposer|locked|acting)\b/i;
const CHANGING =
  /^(candidate|pre-?candidate|electing|election|view-?change|recovering|catching|joining|half-?open|open|suspect|preparing|transition|degraded)\b/i;
const DOWN = /^(crashed|restarting|gone|down|stopped)$/;

const ACTIVITY = /^(idle|serving|waiting|busy|working|sleeping|ready|polling|listening|processing|running|up)$/i;

/** Returns true if the phase is a short-lived activity, such as `idle` or `busy`, and not a role. */
export const isActivity = (phase: string): boolean => ACTIVITY.test(phase);

export function phaseRank(phase: string): PhaseRank {
  if (DOWN.test(phase)) return 'down';
  if (LEADING.test(phase)) return 'leading';
  return CHANGING.test(phase) ? 'changing' : 'ordinary';
}
