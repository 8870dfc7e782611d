import type { SplitBrainResolver } from './resolver.ts';

/**
 * Creates a split brain resolver that keeps the side with the referee node. The referee is a single point of failure:
 * without it, no side survives.
 */
export const keepReferee = (referee: string): SplitBrainResolver => ({
  name: 'keep-referee',
  survives: ({ side }) => side.includes(referee),
});
