/** Explains why the repro of another release does not fail. */
import { OLD_REPRO, warning, type Warning } from '../../sim/base/diagnostics/warning.ts';

export const unchangedCodeText = (path: string, release: string): string =>
  `the code has not changed since Orrery ${release} wrote ${path}, so this pass shows no fix: this release may simulate the run ` +
  'differently (see CHANGELOG.md). Search again, and replace or delete the repro';

export const oldReproWarning = (path: string, release: string): Warning =>
  warning(
    OLD_REPRO,
    release,
    `Orrery ${release} wrote ${path}, and this release may simulate it differently. Its failure did not recur in similar runs either`,
  );
