import type { Distribution } from '../../sim/index.ts';

/** The options of a model whose requests take no CPU time by default. */
export interface ServiceTimeOptions {
  /**
   * The CPU time per request.
   * @defaultValue None.
   */
  readonly serviceTime?: Distribution;
}
