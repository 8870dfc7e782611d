/** Partition assignment strategies for consumer groups (Kafka's `partition.assignment.strategy`). */
import { byName } from '../../sim/index.ts';
import { partitionsOf } from './cluster-metadata.ts';

/** A group member and the topics that it subscribes to. */
export interface MemberSubscription {
  readonly member: string;
  readonly topics: readonly string[];
  /** The partitions that the member currently owns. */
  readonly owned: readonly string[];
}

/** The partitions assigned to each member. */
export type Assignment = Record<string, string[]>;

/** A strategy that assigns partitions to the members of a consumer group. */
export interface Assignor {
  readonly name: string;
  /**
   * Assigns each partition of a subscribed topic to exactly one of its subscribers. `topics` gives the partition count
   * of each topic. The order of `members` does not matter.
   */
  assign(members: readonly MemberSubscription[], topics: Readonly<Record<string, number>>): Assignment;
}

const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Sorts members by name, so that the assignment is deterministic. */
export const sortedMembers = (members: readonly MemberSubscription[]): readonly MemberSubscription[] =>
  members.toSorted((a, b) => byText(a.member, b.member));

export const sortedTopics = (topics: Readonly<Record<string, number>>): readonly (readonly [string, number])[] =>
  Object.entries(topics).toSorted(([a], [b]) => byText(a, b));

/** Lists every partition with its topic, sorted by topic and number. */
export const everyPartition = (
  topics: Readonly<Record<string, number>>,
): readonly { readonly topic: string; readonly partition: string }[] =>
  sortedTopics(topics).flatMap(([topic, count]) =>
    partitionsOf(topic, count).map((partition) => ({ topic, partition })),
  );

export const emptyAssignment = (members: readonly MemberSubscription[]): Assignment =>
  byName(Object.fromEntries(sortedMembers(members).map(({ member }) => [member, []])));
