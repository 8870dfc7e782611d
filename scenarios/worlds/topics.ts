/** The topics under which the bundled scenarios are listed. */

/** The topics in the order of the scenario reference: from the front of a system to its storage, then operations. */
export const TOPICS = [
  'load balancing',
  'overload and resilience',
  'rate limiting',
  'caching',
  'CDN',
  'replication',
  'consensus and coordination',
  'sharding and unique IDs',
  'transactions',
  'storage engines',
  'queues and logs',
  'event-driven systems',
  'APIs and payments',
  'real-time messaging',
  'deployment',
  'observability',
  'disaster recovery',
  'applications',
] as const;

/** The tags of a bundled scenario: its topic, then search keywords. */
export type Tags = readonly [topic: (typeof TOPICS)[number], ...keywords: string[]];
