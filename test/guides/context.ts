/** The names that fragments in the guides use without declaring them. Exports of Orrery need no entry. */
import type { Check, Context, NodeRef, RunResult, RunView, Scenario, ScenarioSpec, WorldBuilder } from 'orrery';
import type { CacheServerRef, Workload } from 'orrery/models';
import type { httpLoad, PostgresHandle } from 'orrery/programs';

declare global {
  const ctx: Context;
  const world: WorldBuilder;
  const view: RunView;
  const scenario: Scenario;
  const result: RunResult;
  const target: NodeRef<never>;
  const db1: NodeRef<never>;
  const db2: NodeRef<never>;
  const redis: CacheServerRef;
  const workload: Workload;
  function storeWith(operations: unknown): Scenario;
  function rpc(peer: string, body: object, timeoutMs: number): Promise<unknown>;

  /** The fields that a fragment such as `checks: …,` can show. */
  interface Fields extends Partial<Omit<ScenarioSpec<{}, object>, 'checks'>> {
    checks?(built: { store: NodeRef; db: PostgresHandle }): readonly Check[];
    users?: ReturnType<typeof httpLoad>;
  }
}
