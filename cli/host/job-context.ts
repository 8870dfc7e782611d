/** The services that a job gets from the thread on which it runs. */
import type { Scenario } from '../../sim/index.ts';
import type { writeAtomically } from '../../harness/host/files.ts';

export interface JobContext {
  readonly write: typeof writeAtomically;
  /** Replaces the command's status line. */
  readonly progress?: ((line: string) => void) | undefined;
  /** Puts a scenario that the job itself creates under the watchdog. */
  readonly watch?: (scenario: Scenario) => Scenario;
  /** Reports that the run has its verdict, and is now repeated for its HTML report. */
  readonly onRecording?: () => void;
}
