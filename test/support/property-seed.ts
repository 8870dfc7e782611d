/**
 * Gives fast-check a fixed seed, so that results are repeatable. `ORRERY_PROPERTY_SEED=N` sets another 32-bit seed, and
 * `ORRERY_PROPERTY_SEED=random` picks a new one for each property.
 */
import * as fc from 'fast-check';

const asked = process.env['ORRERY_PROPERTY_SEED'] ?? '20261122';

if (asked !== 'random') {
  const seed = Number(asked);
  if (!/^-?\d+$/.test(asked) || (seed | 0) !== seed)
    throw new Error(`ORRERY_PROPERTY_SEED: ${JSON.stringify(asked)}, expected a 32-bit whole number or random`);
  fc.configureGlobal({ ...fc.readConfigureGlobal(), seed });
}

// Jest's reports omit the cause of an error.
const plugins = [fc.defaultReporter({ includeErrorInReport: true })];
fc.configureGlobal({ ...fc.readConfigureGlobal(), noDefaultPlugins: true, plugins });
