import type { SplitBrainResolver } from './resolver.ts';

/**
 * Creates the naive, unsafe resolver that declares unreachable members dead and always continues. A partition causes
 * split brain, because both sides survive.
 */
export const autoDown = (): SplitBrainResolver => ({ name: 'auto-down', survives: () => true });
