/** An event that can undo what a node has acknowledged: a crash or a loss of leadership. */
import { phaseRank, type PhaseRank } from '../../base/phases.ts';
import type { Micros } from '../../base/time.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { World } from '../../world/world.ts';
import type { CrashLoss, Observer } from '../../world/observer.ts';

export type Disruption = { readonly at: Micros; readonly node: string } & (
  | ({ readonly kind: 'crash' } & CrashLoss)
  /** `discardedAt` is the time at which a model then drops its unreplicated data. */
  | { readonly kind: 'failover'; readonly was: string; readonly became: string; discardedAt?: Micros }
  /** A node of a model starts to lead a group that has one leader. */
  | { readonly kind: 'takeover'; readonly became: string; readonly rivals: readonly string[] }
);

export class DisruptionRecorder implements Observer {
  readonly all: Disruption[] = [];
  private readonly world: World;
  private readonly ranks = new Map<string, PhaseRank>();
  /** For each node index, the current phase, and the phase in which the node leads or last led. */
  private readonly phases: string[] = [];
  private readonly led: (string | undefined)[] = [];

  constructor(world: World) {
    this.world = world;
    for (const node of world.nodes) if (node.actor.spec.phase !== undefined) node.watched = true;
    world.observers.push(this);
  }

  handled(node: Node): void {
    const { phase, index } = node;
    if (phase === this.phases[index]) return;
    this.phases[index] = phase;
    const { leading, rivals } = node.actor.spec.vocabulary ?? {};
    if (rivals !== undefined && leading?.includes(phase))
      this.all.push({ kind: 'takeover', at: this.world.now, node: node.id, became: phase, rivals });
    const rank = this.rankOf(phase);
    const was = this.led[index];
    // A leader that crashes loses leadership only when it restarts in a non-leading phase.
    if (rank === 'leading') this.led[index] = phase;
    else if (rank !== 'down' && was !== undefined) {
      this.led[index] = undefined;
      this.all.push({ kind: 'failover', at: this.world.now, node: node.id, was, became: phase });
    }
  }

  crashed(node: Node, loss: CrashLoss): void {
    this.all.push({ kind: 'crash', at: this.world.now, node: node.id, ...loss });
  }

  discarded({ id }: Node): void {
    const last = this.all.findLast(({ node, kind }) => node === id && kind !== 'crash');
    if (last?.kind === 'failover') last.discardedAt ??= this.world.now;
  }

  private rankOf(phase: string): PhaseRank {
    let rank = this.ranks.get(phase);
    if (rank === undefined) this.ranks.set(phase, (rank = phaseRank(phase)));
    return rank;
  }
}
