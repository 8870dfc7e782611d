import * as fc from 'fast-check';

/** Runs a property, and returns its details instead of throwing. */
export async function runDetails(property, parameters = {}) {
  let details;
  const keep = () => ({ onAllRunsComplete: (given) => void (details = given) });
  await fc.assert(property, { ...parameters, noDefaultPlugins: true, plugins: [keep] });
  return details;
}
