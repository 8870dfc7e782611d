/** The topics of a system design course, in a reader's words, each find a bundled scenario about that topic first. */
import { expect, test } from '@jest/globals';
import { bundledList } from '../../cli/load/scenario-list.ts';
import { ScenarioSearch } from '../../reports/base/scenario-search.ts';
import { RELATED, SYNONYMS } from '../../reports/base/search-synonyms.ts';
import { correctedQuery } from '../../reports/base/search-typos.ts';
import { VOCABULARY } from '../../reports/base/search-words.ts';

const listed = bundledList().flat();
const search = new ScenarioSearch(listed, VOCABULARY);
const found = (query: string): string[] => search.find(query).map(({ scenario }) => scenario.name);

test.each([
  ['load balancing', /^(dead-backend|load-balanc)/],
  ['weighted round robin', /^load-balancing-algorithms/],
  ['IP hash', /^load-balancing-algorithms/],
  ['power of two choices', /^gray-failure/],
  ['session affinity', /^lost-session/],
  ['health checks', /^(dead-backend|health-check)/],
  ['SPOF', /^load-balancer-spof/],
  ['high availability', /^load-balancer/],
  ['GSLB', /^dns-failover/],
  ['multi data center', /^(health-check|dns-failover|failover-overload)/],
  ['content delivery network', /^cdn-/],
  ['cache purge', /^lost-purge/],
  ['token bucket', /^rate-limit-token-bucket/],
  ['leaky bucket', /^rate-limit-leaky-bucket/],
  ['fixed window counter', /^rate-limit-fixed-window/],
  ['sliding window log', /^rate-limit-sliding-window/],
  ['distributed rate limiter', /^rate-limit-race/],
  ['exponential backoff', /^retry-storm/],
  ['circuit breakers', /^cascading-failure-contained/],
  ['bulkhead pattern', /^cascading-failure-contained/],
  ['request hedging', /^slow-replica-hedged/],
  ['back-pressure', /^overload/],
  ['microservices', /^cascading-failure/],
  ['long polling', /^long-polling/],
  ['SSE', /^long-polling-server-sent-events/],
  ['web sockets', /^long-polling-websocket/],
  ['TCP vs UDP', /^transport/],
  ['idempotency keys', /^double-charge/],
  ['auto scaling', /^scale-up/],
  ['stateless web tier', /^lost-session/],
  ['blue/green', /^rollback-blue-green/],
  ['canary release', /^(bad-release|canary-cold)/],
  ['feature toggle', /^stale-flag/],
  ['A/B testing', /^traffic-split/],
  ['cache-aside', /^cache-race/],
  ['write-through', /^lost-write-behind-write-through/],
  ['write-back cache', /^lost-write-behind/],
  ['cache eviction', /^cache-eviction/],
  ['least recently used', /^cache-eviction-lru/],
  ['thundering herd', /^stampede/],
  ['distributed cache', /^cache-sharding/],
  ['producer consumer', /^priority-queue/],
  ['priority queue', /^priority-queue/],
  ['DLQ', /^poison-message/],
  ['pub/sub', /^pub-sub/],
  ['pubsub', /^pub-sub/],
  ['publish-subscribe', /^pub-sub/],
  ['consumer groups', /^rebalance/],
  ['at-least-once', /^rebalance-at-least-once/],
  ['transactional outbox', /^dual-write-outbox/],
  ['saga', /^saga-/],
  ['CQRS', /^cqrs-/],
  ['event sourcing', /^(cqrs-|optimistic-concurrency)/],
  ['consistent hashing', /^(cache-sharding-consistent|virtual-nodes)/],
  ['virtual nodes', /^virtual-nodes/],
  ['vnodes', /^virtual-nodes/],
  ['sharding', /^(stale-shard-map|cache-sharding)/],
  ['horizontal partitioning', /^(stale-shard-map|cache-sharding)/],
  ['master slave', /^(failover-|split-brain)/],
  ['leader-follower replication', /^(failover-|split-brain)/],
  ['multi-master', /^concurrent-edits/],
  ['CRDTs', /^concurrent-edits-crdt/],
  ['vector clock', /^lost-cart-item/],
  ['N/R/W', /^stale-read/],
  ['hinted handoff', /^lost-cart-item/],
  ['merkle tree', /^anti-entropy-merkle-tree/],
  ['tunable consistency', /^consistency-level/],
  ['CAP theorem', /^cap-/],
  ['read-after-write', /^session-guarantees/],
  ['causal consistency', /^session-guarantees/],
  ['consensus algorithms', /^(raft-|paxos-)/],
  ['leader election', /^raft-/],
  ['Multi-Paxos', /^paxos-/],
  ['fencing tokens', /^lease-drift-fenced/],
  ['split brain', /^split-brain/],
  ['2PC', /^.*commit/],
  ['ACID', /^bank-transfer/],
  ['isolation levels', /^(write-skew|read-skew|lost-update)/],
  ['optimistic locking', /^optimistic-concurrency/],
  ['gossip protocol', /^gossip-/],
  ['failure detection', /^(failure-detector|gossip-)/],
  ['WAL', /^wal-/],
  ['log-structured merge trees', /^(lsm-|engine-choice)/],
  ['bloom filter', /^bloom-filter/],
  ['btree', /^btree-/],
  ['TSDB', /^(time-series|out-of-order-samples)/],
  ['unique ID generator', /^(snowflake-|uuid)/],
  ['GUID', /^uuid/],
  ['instant messaging', /^chat-/],
  ['dating app', /^dating-match/],
  ['flash sale', /^flash-sale/],
  ['alerting', /^(.*alert|absent-metrics|monitoring)/],
  ['distributed tracing', /^lost-logs/],
  ['utilization', /^failover-overload/],
  ['capacity planning', /^(failover-overload|scale-up)/],
  ['grey failure', /^gray-failure/],
  ['clock drift', /^(lease-drift|raft-lease-clock)/],
  ['bit rot', /^wal-corruption/],
  ['stream processing', /^(stream-window|late-events)/],
  ['recovery point objective', /^(untested-backup|replicated-deletion)/],
  ['webhooks', /^.*webhook/],
  ['card payments', /^(expired-authorisation|payment-)/],
  ['pagination', /^pagination-/],
  ['elevator', /^lift-dispatch/],
])('%s finds %s first', (query, name) => {
  expect(found(query)[0]).toMatch(name);
});

test.each([
  ['thundering herd after cache expiry', /^stampede$/],
  ['messages arrive out of order', /out-of-order/],
  ['two leaders at once', /^split-brain$/],
  ['customer charged twice after a retry', /^double-charge$/],
  ['one slow service takes everything down', /^cascading-failure$/],
  ['database commit succeeds but event is never published', /^dual-write$/],
  ['users get logged out when a server restarts', /^lost-session$/],
  ['money disappears between accounts', /^bank-transfer/],
  ['bad message blocks the queue forever', /^poison-message$/],
  ['renaming a column without downtime', /^schema-migration/],
  ['subscriber misses messages while offline', /^pub-sub/],
])('the sentence "%s" finds %s first', (query, name) => {
  expect(found(query)[0]).toMatch(name);
});

test('a partial match names the words that it lacks, and those that match nothing', () => {
  const matches = search.find('the banana of replication');
  expect(matches.map(({ missing }) => missing)).toEqual(Array(10).fill(['banana']));
  expect(search.caveat('the banana of replication', matches)).toContain('"banana"');
  expect(search.unknownWords('saga paxos')).toEqual([]);
  expect(search.caveat('saga paxos', search.find('saga paxos'))).toMatch(/"saga"|"paxos"/);
  expect(search.caveat('raft', search.find('raft'))).toBeUndefined();
});

const topicWords = search.topicWords();
const corrected = (query: string) => correctedQuery(query, search.unknownWords(query), topicWords);

test.each([
  ['circiut breaker', 'circuit breaker'],
  ['idempotancy', 'idempotency'],
  ['linearizabilty', 'linearizability'],
  ['throtling', 'throttling'],
])('%s is corrected to %s', (query, meant) => {
  expect(corrected(query)).toBe(meant);
});

test.each(['chain replication', 'train', 'casual', 'contact', 'complication', 'conformation'])(
  '%s is not corrected',
  (query) => {
    expect(corrected(query)).toBeUndefined();
  },
);

test.each(['banana', 'blockchain', 'how to bake a banana cake'])('%s finds nothing', (query) => {
  expect(found(query)).toEqual([]);
});

test('every name finds its scenario first @slow @long', () => {
  const misses = listed.filter(({ name }) => found(name)[0] !== name);
  expect(misses.map(({ name }) => name)).toEqual([]);
});

test('every entry of the vocabulary leads to a scenario @slow @long', () => {
  const terms = [...SYNONYMS.flat(), ...Object.values(RELATED).flat()];
  expect(terms.filter((term) => !search.find(term).some(({ missing }) => missing.length === 0))).toEqual([]);
});
