/** The starter TypeScript scenario: two shops, one of which confirms orders before they are durable. */

/** Returns its argument for TypeScript output, and '' for JavaScript output. */
type Types = (text: string) => string;

export function starterScenario(typed: boolean): string {
  const types: Types = (text) => (typed ? text : '');
  return `${actorText(types)}\n${scenarioText(types)}`;
}

const actorText = (types: Types): string => `/**
 * Are confirmed orders durable? The unsafe shop confirms an order immediately,
 * and the durable shop first waits for fsync. Both crash after 3.5 seconds.
 * \`orrery run\` shows which of them loses orders.
 */
import { crash, defineActor, defineScenario, exactlyOnce, holds, ms, s, violates } from 'orrery';
import { client, closedLoop } from 'orrery/models';
${types(`
/** The requests that a shop handles, and their responses. */
interface Shop {
  order(request: { id: string }): { confirmed: boolean };
}

/** The in-memory state. A crash erases it, but the disk survives. */
interface Orders {
  ids: string[];
}
`)}
const shop = (isDurable${types(': boolean')}) =>
  defineActor${types('<Orders, Shop>')}({
    role: 'shop',
    init: () => ({ ids: [] }),
    recover(disk, ctx) {
      const ids = disk.log${types('<string>')}('orders');
      // Drop a torn last record, which would hide the records appended after it.
      ctx.disk.truncate('orders', ids.length);
      return { ids: [...new Set(ids)] };
    },
    flows: {
      *order({ id }, ctx) {
        ctx.disk.append('orders', id);
        // Without fsync, a crash can lose the record.
        if (isDurable) yield* ctx.disk.fsync();
        return ctx.update((state) => {
          if (!state.ids.includes(id)) state.ids.push(id);
          return { confirmed: true };
        });
      },
    },
  });
`;

const scenarioText = (
  types: Types,
): string => `const design = (name${types(': string')}, isDurable${types(': boolean')}) =>
  defineScenario({
    name,
    question: 'Does the shop keep every order that it has confirmed?',
    duration: s(8), // virtual time: the run itself takes milliseconds
    recovery: s(2),
    build({ world }) {
      const node = world.node('shop', { actor: shop(isDurable) });
      for (const customer of ['ann', 'bob']) {
        world.node(customer, {
          actor: client({
            target: node,
            workload: closedLoop({ users: 1, think: ms(200) }),
            operation(_ctx, n) {
              const id = \`\${customer}-\${n}\`;
              return { message: 'order', payload: { id }, input: id };
            },
          }),
        });
      }
      return { node };
    },
    faults: ({ node }) => [crash({ node, at: s(3.5), for: ms(500) })],
    checks: ({ node }) => [
      exactlyOnce({
        name: 'confirmed orders are kept',
        f: 'order',
        effects: (view) => view.state${types('<Orders>')}(node)?.ids,
      }),
    ],
    // The kinds of fault that \`orrery search\` and the test inject.
    nemesis: { profiles: ['crashes', 'partitions', 'network'] },
    expect: isDurable ? holds() : violates('confirmed orders are kept'),
  });

export const unsafeShop = design('unsafe-shop', false);
export const durableShop = design('durable-shop', true);

export default [unsafeShop, durableShop];
`;
