/** The topics under which the bundled scenarios are listed. */
type Topic =
  | 'APIs and payments'
  | 'applications'
  | 'caching'
  | 'CDN'
  | 'consensus and coordination'
  | 'deployment'
  | 'disaster recovery'
  | 'event-driven systems'
  | 'load balancing'
  | 'observability'
  | 'overload and resilience'
  | 'queues and logs'
  | 'rate limiting'
  | 'real-time messaging'
  | 'replication'
  | 'sharding and unique IDs'
  | 'storage engines'
  | 'transactions';

/** The tags of a bundled scenario: its topic, then search keywords. `start here` features it in the HTML index. */
export type Tags = readonly [topic: Topic, ...keywords: string[]];
