/** Describes the outage behind a missed SLO. */
import { counted, length } from '../../explain/base/quantity.ts';
import type { Outage } from '../../sim/check/core/verdict.ts';
import { percent } from './tables.ts';

const ENDINGS: Readonly<Record<Outage['end'], string>> = {
  'by itself': 'ended by itself',
  'with the fault': 'lasted as long as the fault',
  never: 'had not ended when the run did',
};

export function outageText({ lengthUs, end, share, perMonth, limitUs }: Outage): string {
  const limit = limitUs === undefined ? '' : ` (up to ${length(limitUs)} accepted)`;
  const budget = perMonth === 0 ? 'no such failure' : counted(perMonth, 'such failure');
  return `outage of ${length(lengthUs)}${limit} for ${percent(share, 0)} of the load, which ${ENDINGS[end]}; the SLO affords ${budget} a month`;
}
