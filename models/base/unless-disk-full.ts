import { CallError } from '../../sim/index.ts';

/** Runs a step that can fail on a full disk, and returns whether it succeeded. The caller can try again later. */
export function unlessDiskFull(step: () => void): boolean {
  try {
    step();
    return true;
  } catch (error) {
    if (error instanceof CallError) return false;
    throw error;
  }
}
