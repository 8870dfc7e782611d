/**
 * Kafka's RangeAssignor, which gives each subscriber a contiguous range of each topic's partitions. The first
 * subscribers get one extra partition if the count does not divide evenly. Partitions with the same number in different
 * topics go to the same member. So do the extras, so the first members can have one more partition per topic than the
 * last.
 */
import { partitionsOf } from './cluster-metadata.ts';
import { emptyAssignment, sortedMembers, sortedTopics, type Assignor } from './assignor.ts';

/** Assigns each member a contiguous range of each topic's partitions, like Kafka's RangeAssignor. */
export const rangeAssignor: Assignor = {
  name: 'range',
  assign(members, topics) {
    const assignment = emptyAssignment(members);
    for (const [topic, count] of sortedTopics(topics)) {
      const subscribers = sortedMembers(members).filter((member) => member.topics.includes(topic));
      const partitions = partitionsOf(topic, count);
      subscribers.forEach(({ member }, i) => {
        const from = Math.floor(count / subscribers.length) * i + Math.min(i, count % subscribers.length);
        const length = Math.floor(count / subscribers.length) + (i < count % subscribers.length ? 1 : 0);
        assignment[member]?.push(...partitions.slice(from, from + length));
      });
    }
    return assignment;
  },
};
