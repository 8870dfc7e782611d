/** The schemas of clock faults. */
import * as v from 'valibot';
import { node, ppm, shift, timed } from './fields.ts';

const clockOffset = v.strictObject({ kind: v.literal('clock-offset'), ...timed, node, by: shift });

const clockStep = v.strictObject({ kind: v.literal('clock-step'), ...timed, node, by: shift });

const clockDrift = v.strictObject({ kind: v.literal('clock-drift'), ...timed, node, ppm });

const clockFreeze = v.strictObject({
  kind: v.literal('clock-freeze'),
  ...timed,
  node,
  clock: v.picklist(['wall', 'monotonic', 'both'], '"wall", "monotonic" or "both"'),
});

const ntpLoss = v.strictObject({ kind: v.literal('ntp-loss'), ...timed, node });

export const clockFaults = [clockOffset, clockStep, clockDrift, clockFreeze, ntpLoss] as const;
