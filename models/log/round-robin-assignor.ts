/**
 * Kafka's RoundRobinAssignor, which assigns the partitions of all topics to members in turn, skipping members that do
 * not subscribe to the topic. With identical subscriptions, the counts differ by at most one. Most partitions move when
 * a member joins or leaves.
 */
import { emptyAssignment, everyPartition, sortedMembers, type Assignor } from './assignor.ts';

/** Assigns partitions to members in turn, like Kafka's RoundRobinAssignor. */
export const roundRobinAssignor: Assignor = {
  name: 'round-robin',
  assign(members, topics) {
    const assignment = emptyAssignment(members);
    const ring = sortedMembers(members);
    let next = 0;
    for (const { topic, partition } of everyPartition(topics)) {
      if (!ring.some((member) => member.topics.includes(topic))) continue;
      while (!ring[next % ring.length]?.topics.includes(topic)) next++;
      assignment[ring[next % ring.length]?.member as string]?.push(partition);
      next++;
    }
    return assignment;
  },
};
