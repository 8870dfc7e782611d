/** Mutants of live delivery. */
import type { Mutant } from './mutant.ts';

export const REALTIME_MUTANTS: readonly Mutant[] = [
  {
    name: 'heard-before-read',
    bug: 'A gateway resumes from the end of its own buffer instead of from the position of the device.',
    file: 'models/realtime/push-gateway.ts',
    find: 'const sent = after ?? state.tail.last;',
    replace: 'const sent = Math.max(after ?? 0, state.tail.last);',
    scenario: 'long-polling-websocket',
    profile: 'crashes',
    property: 'every device receives each message once, in order',
  },
  {
    name: 'believed-for-ever',
    bug: 'The directory does not expire entries that no gateway has refreshed.',
    file: 'models/realtime/directory.ts',
    find: '.filter(({ until }) => now < until).toSorted(',
    replace: '.toSorted(',
    scenario: 'stale-presence-ttl',
    profile: 'mixed',
    property: 'the presence directory matches the open connections',
  },
];
