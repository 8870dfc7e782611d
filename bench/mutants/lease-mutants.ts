/** Mutants of a lease with fencing tokens. */
import type { Mutant } from './mutant.ts';

const SERVICE = 'models/lease/lease-service.ts';
const RESOURCE = 'models/lease/protected-resource.ts';
const LEASE = { scenario: 'lease-drift-fenced' } as const;

export const LEASE_MUTANTS: readonly Mutant[] = [
  {
    ...LEASE,
    name: 'token-not-compared',
    bug: 'The resource does not compare tokens.',
    file: RESOURCE,
    find: 'if (token < state.highestToken) {',
    replace: 'if (token < 0) {',
    profile: 'clocks',
    property: 'at most one holder acts',
  },
  {
    ...LEASE,
    name: 'skipped-token-refused',
    bug: 'The resource rejects a valid token if the previous one was never used.',
    file: RESOURCE,
    find: 'if (token < state.highestToken) {',
    replace: 'if (token < state.highestToken || (state.highestToken > 0 && token > state.highestToken + 1)) {',
    profile: 'crashes',
    property: 'goodput recovers',
  },
  {
    ...LEASE,
    name: 'token-of-a-read-not-remembered',
    bug: 'The resource remembers the tokens of writes only, so that an old holder can write after a new one has read.',
    file: RESOURCE,
    find: '  state.highestToken = token;\n',
    replace: "  if (access.kind === 'save') state.highestToken = token;\n",
    profile: 'clocks',
    property: 'at most one holder acts',
  },
  {
    ...LEASE,
    name: 'access-number-not-compared',
    bug: 'The resource compares tokens only, so that an access that comes late under the same token is done.',
    file: RESOURCE,
    find: '  if (token > state.highestToken || seq > state.highestSeq) return false;\n  if (seq < state.highestSeq) {',
    replace: '  if (token >= state.highestToken) return false;\n  if (seq < state.highestSeq) {',
    profile: 'network',
    property: 'no work is overwritten',
  },
  {
    ...LEASE,
    name: 'grant-told-before-fsync',
    bug: 'The service issues a token before it is durable.',
    file: SERVICE,
    find: '        yield* syncOrStop(ctx, (state) => void (state.broken = true));\n',
    replace: '',
    profile: 'crashes',
    property: 'tokens grow with every grant',
  },
  {
    ...LEASE,
    name: 'no-wait-after-a-restart',
    bug: 'A restarted service grants a lease while earlier leases are still valid.',
    file: SERVICE,
    find: 'closedUntil: ctx.clock.monotonic + term,',
    replace: 'closedUntil: 0,',
    profile: 'crashes',
    property: 'leases do not overlap',
  },
  {
    ...LEASE,
    name: 'lease-on-the-wall-clock',
    bug: 'The service compares the end of a lease, a monotonic reading, with its wall clock, which may be set.',
    file: SERVICE,
    find: "const held = state.holder !== '' && now < state.expiresAt;",
    replace: "const held = state.holder !== '' && ctx.clock.wall < state.expiresAt;",
    profile: 'clocks',
    property: 'leases do not overlap',
  },
];
