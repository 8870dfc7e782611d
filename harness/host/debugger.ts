/** Access to Node's inspector. */
import type * as Inspector from 'node:inspector';

/** Node can be built without its inspector. */
export const inspector = (): typeof Inspector | undefined =>
  process.features.inspector ? process.getBuiltinModule('node:inspector') : undefined;

/** Whether a debugger can attach to this process. */
export const isDebugged = (): boolean => inspector()?.url() !== undefined;
