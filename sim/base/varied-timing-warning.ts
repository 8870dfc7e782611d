/** The warning by which a result says that its seed varied the timing. Reports recognise such a run by it. */
import { durationText, type Micros } from './time.ts';

export const MAX_READ_DELAY: Micros = 64_000;

export const VARIED_TIMING_WARNING: string = `this seed varies the timing: some data is read up to ${durationText(MAX_READ_DELAY)} late, and load comes in bursts`;
