/** The options of `machines()` that apply to all its machines. */
import { checkOptions, ConfigError, type OptionFields } from '../sim/index.ts';
import { parseIsoDate } from './runtime/iso-date.ts';
import type { Settings } from './runtime/settings.ts';

export interface MachinesOptions {
  /**
   * The date and time at which the run starts, in ISO 8601 format. Without an offset it is UTC.
   * @defaultValue `'2030-01-01'`
   */
  readonly startDate?: string;
}

const OPTIONS: OptionFields<MachinesOptions> = { startDate: true };

/** @throws ConfigError if an option is invalid. */
export function settingsFrom(given: MachinesOptions): Settings {
  const { startDate = '2030-01-01' } = checkOptions(given, OPTIONS, 'machines.options');
  return { epoch: epochOf(startDate) };
}

function epochOf(text: string): number {
  const ms = parseIsoDate(text);
  // Microseconds stay exact only until 2255.
  if (ms >= 0 && ms < Date.UTC(2200, 0)) return ms * 1_000;
  throw new ConfigError('machines.options.startDate', text, "a date from 1970 to 2199, such as '2025-06-01T12:00:00Z'");
}
