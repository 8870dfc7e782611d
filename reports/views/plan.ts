/** All inputs that determine a run, as plain data. An HTML report replays a plan, with or without edits. */
import type { Repro } from '../../sim/run/repro.ts';

export type Plan = Pick<
  Repro,
  'scenario' | 'params' | 'seed' | 'schedule' | 'noise' | 'limited' | 'owedFrom' | 'order'
>;

/** Returns the plan of a recorded run. */
export const planOf = ({ scenario, params, seed, schedule, noise, limited, owedFrom, order }: Repro): Plan => ({
  scenario,
  params,
  seed,
  schedule,
  ...(noise === undefined ? {} : { noise }),
  ...(limited === undefined ? {} : { limited }),
  ...(owedFrom === undefined ? {} : { owedFrom }),
  ...(order === undefined ? {} : { order }),
});
