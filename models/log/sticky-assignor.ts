/**
 * Kafka's StickyAssignor (KIP-54), which balances partitions as evenly as possible while moving few of them.
 *
 * Members keep the partitions that they own and still subscribe to. Unowned partitions go to the least loaded
 * subscriber. Partitions then move one at a time to a member with at least two fewer, until no move is possible. With
 * identical subscriptions, the counts differ by at most one, only a leaving member's partitions move, and a joining
 * member gets no more than its share.
 *
 * Simplification: Kafka also tries to return a partition to its previous owner.
 */
import {
  emptyAssignment,
  everyPartition,
  sortedMembers,
  type Assignment,
  type Assignor,
  type MemberSubscription,
} from './assignor.ts';

/** Balances partitions while moving as few as possible, like Kafka's StickyAssignor. */
export const stickyAssignor: Assignor = {
  name: 'sticky',
  assign(members, topics) {
    const assignment = emptyAssignment(members);
    const ring = sortedMembers(members);
    const partitions = everyPartition(topics);
    const topicOf = new Map(partitions.map(({ topic, partition }) => [partition, topic]));
    const taken = new Set<string>();
    for (const { member, topics: subscribed, owned } of ring) {
      for (const partition of owned) {
        const topic = topicOf.get(partition);
        // If two members both claim the partition, the first one keeps it.
        if (topic === undefined || !subscribed.includes(topic) || taken.has(partition)) continue;
        taken.add(partition);
        assignment[member]?.push(partition);
      }
    }
    for (const { topic, partition } of partitions) {
      if (taken.has(partition)) continue;
      const least = leastLoaded(ring, assignment, topic);
      if (least !== undefined) assignment[least]?.push(partition);
    }
    balance(ring, assignment, topicOf);
    return assignment;
  },
};

const loadOf = (assignment: Assignment, member: string): number => assignment[member]?.length ?? 0;

/** Returns the subscriber with the fewest partitions. Ties go to the first by name. */
function leastLoaded(ring: readonly MemberSubscription[], assignment: Assignment, topic: string): string | undefined {
  let least: string | undefined;
  for (const { member, topics } of ring) {
    if (!topics.includes(topic)) continue;
    if (least === undefined || loadOf(assignment, member) < loadOf(assignment, least)) least = member;
  }
  return least;
}

/**
 * Repeatedly moves a partition from the most loaded member that can give one up. Each move reduces the sum of squared
 * loads, so the loop terminates.
 */
function balance(
  ring: readonly MemberSubscription[],
  assignment: Assignment,
  topicOf: ReadonlyMap<string, string>,
): void {
  for (;;) {
    const fullest = ring.map(({ member }) => member).toSorted((a, b) => loadOf(assignment, b) - loadOf(assignment, a));
    if (!fullest.some((from) => moveOne(from, ring, assignment, topicOf))) return;
  }
}

function moveOne(
  from: string,
  ring: readonly MemberSubscription[],
  assignment: Assignment,
  topicOf: ReadonlyMap<string, string>,
): boolean {
  const own = assignment[from] ?? [];
  // Move the most recently assigned partition first.
  for (let i = own.length - 1; i >= 0; i--) {
    const partition = own[i] as string;
    const to = leastLoaded(ring, assignment, topicOf.get(partition) as string);
    if (to === undefined || own.length - loadOf(assignment, to) < 2) continue;
    own.splice(i, 1);
    assignment[to]?.push(partition);
    return true;
  }
  return false;
}
