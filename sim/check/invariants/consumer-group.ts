/**
 * Invariants of a consumer group, as in Kafka (KIP-62 and later).
 *
 * Each partition has one owner per generation. No offset is committed before it is processed. Committed offsets never
 * decrease, whichever member commits, because a committed offset counts as done.
 *
 * The cost per event is linear in the number of partitions that the member owns.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { instantText, type Micros } from '../../base/time.ts';
import type { Check, NodeView } from '../core/check.ts';
import {
  INVARIANT_OPTIONS,
  InvariantObserver,
  isRunning,
  sharedChecks,
  type InvariantOptions,
} from './shared-observer.ts';
import { plural } from '../../base/text.ts';

/** The state of a group member that the checks read. */
export interface ConsumerView {
  /** The generation of the assignment that the member is acting on. */
  readonly generation: number;
  readonly partitions: Iterable<readonly [partition: string, at: PartitionProgress]>;
}

/** A member's offsets in one partition. */
export interface PartitionProgress {
  /** The next offset to process. All lower offsets have been processed. */
  readonly processed: number;
  /** The committed offset that the group coordinator has confirmed. All lower offsets count as done. */
  readonly committed: number;
}

export interface ConsumerGroupOptions<S> extends InvariantOptions {
  /** Returns the generation and the partitions in a member's state. */
  readonly view: (state: S) => ConsumerView;
  /**
   * Whether commit confirmations can arrive late. If true, a lower offset reported by a member of an earlier generation
   * is a late confirmation and not a violation. If false, it counts as a new commit.
   * @defaultValue `false`
   */
  readonly lateConfirmations?: boolean;
}

const CONSUMER_GROUP_OPTIONS: OptionFields<ConsumerGroupOptions<never>> = {
  ...INVARIANT_OPTIONS,
  view: "a function from a node's state to the view that the check reads",
  lateConfirmations: 'true or false',
};

const OWNER = 'one owner per partition and generation';
const AFTER = 'nothing is committed before it is processed';
const FORWARD = 'committed offsets never go back';

/**
 * Checks the invariants of a Kafka-style consumer group: exclusive partition ownership and safe offset commits. Returns
 * one check per invariant.
 */
export function consumerGroupInvariants<S>(options: ConsumerGroupOptions<S>): readonly Check[] {
  checkOptions(options, CONSUMER_GROUP_OPTIONS, 'consumerGroupInvariants');
  const commits = ({ commits: count }: GroupReading<S>): string => plural(count, 'commit');
  return sharedChecks<GroupReading<S>>({
    ...options,
    begin: (view, breaches) => new GroupReading(options, view, breaches),
    properties: [
      {
        name: OWNER,
        promise: 'in each generation at most one member ever owns a partition',
        held: ({ owned }) => `${owned} assignments`,
      },
      { name: AFTER, promise: 'no offset is committed beyond what its owner has processed', held: commits },
      {
        name: FORWARD,
        promise: 'a partition’s committed offset never decreases, whichever member commits',
        held: commits,
      },
    ],
  });
}

interface Reported {
  readonly life: number;
  readonly generation: number;
  /** The last committed offset of each partition. */
  readonly offsets: Map<string, number>;
}

class GroupReading<S> extends InvariantObserver<ConsumerGroupOptions<S>> {
  commits = 0;
  private readonly owners = new Map<string, { readonly id: string; readonly at: Micros }>();
  /** For each partition, the highest committed offset, with the member that committed it and its generation. */
  private readonly committed = new Map<
    string,
    { readonly offset: number; readonly id: string; readonly generation: number }
  >();
  /** For each member, what it reported in each incarnation and generation. */
  private readonly reports = new Map<string, Reported[]>();

  get owned(): number {
    return this.owners.size;
  }

  handled(node: NodeView): void {
    if (!isRunning(node)) return;
    const { generation, partitions } = this.options.view(node.state as S);
    const { offsets } = this.reportedBy(node, generation);
    for (const [partition, progress] of partitions) {
      const before = offsets.get(partition);
      if (before === undefined) this.own(node.id, generation, partition);
      if (before === progress.committed) continue;
      offsets.set(partition, progress.committed);
      this.commit(node.id, generation, partition, progress);
    }
  }

  private reportedBy({ id, life }: NodeView, generation: number): Reported {
    let reports = this.reports.get(id);
    if (reports === undefined) this.reports.set(id, (reports = []));
    let reported = reports.findLast((one) => one.life === life && one.generation === generation);
    if (reported === undefined) reports.push((reported = { life, generation, offsets: new Map() }));
    return reported;
  }

  private own(id: string, generation: number, partition: string): void {
    const name = `${generation} ${partition}`;
    const owner = this.owners.get(name);
    if (owner === undefined) this.owners.set(name, { id, at: this.view.now });
    else if (owner.id !== id) {
      this.breaches.report(OWNER, 'two-partition-owners', {
        sentence: `${owner.id} owned partition ${partition} in generation ${generation} from ${instantText(owner.at)}, and ${id} owns it in the same generation`,
        values: { partition },
        nodes: [owner.id, id],
        facts: { partition, generation, since: owner.at },
      });
    }
  }

  private commit(id: string, generation: number, partition: string, { processed, committed }: PartitionProgress): void {
    this.commits++;
    if (committed > processed) {
      this.breaches.report(AFTER, 'unprocessed-commit', {
        sentence: `${id} has committed partition ${partition} up to offset ${committed}, but processed it only up to ${processed}`,
        values: { partition },
        nodes: [id],
        facts: { partition, committed, processed },
      });
    }
    const highest = this.committed.get(partition);
    if (highest === undefined || committed > highest.offset) {
      this.committed.set(partition, { offset: committed, id, generation });
    } else if (
      committed < highest.offset &&
      !(this.options.lateConfirmations === true && generation < highest.generation)
    ) {
      this.breaches.report(FORWARD, 'offset-decreased', {
        sentence: `${id} rewinds partition ${partition} to offset ${committed}, although ${highest.id} had committed it up to ${highest.offset}`,
        values: { partition },
        nodes: [id, highest.id],
        facts: { partition, from: highest.offset, to: committed },
      });
    }
  }
}
