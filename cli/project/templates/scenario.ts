/** The starter TypeScript scenario: two shops, one of which confirms orders before they are durable. */

/** Returns its argument for TypeScript output, and '' for JavaScript output. */
type Types = (text: string) => string;

export function designText(typed: boolean): string {
  const types: Types = (text) => (typed ? text : '');
  return `${actorText(types)}\n${scenarioText(types)}`;
}

const actorText = (types: Types): string => `/**
 * Does a shop keep the orders that it has confirmed? Two designs, one question:
 * the hasty shop confirms at once, the careful shop first waits for its disk.
 * Both crash in the fourth second. \`orrery run\` shows which of them forgets.
 */
import { crash, defineActor, defineScenario, holds, ms, s, exactlyOnce, violates } from 'orrery';
import { client, closedLoop } from 'orrery/models';
${types(`
/** The messages that a shop takes, and what it answers. */
interface Shop {
  order(request: { id: string }): { confirmed: boolean };
}

/** What a shop remembers. A crash takes it away; the disk stays. */
interface Orders {
  ids: string[];
}
`)}
const shop = (isCareful${types(': boolean')}) =>
  defineActor${types('<Orders, Shop>')}({
    role: 'shop',
    init: () => ({ ids: [] }),
    recover(disk, ctx) {
      const ids = disk.log${types('<string>')}('orders');
      // The crash may have torn the last record, which would hide those that are written behind it.
      ctx.disk.truncate('orders', ids.length);
      return { ids: [...new Set(ids)] };
    },
    flows: {
      *order({ id }, ctx) {
        ctx.disk.append('orders', id);
        // Without this line, what was written may still be on its way to the disk.
        if (isCareful) yield* ctx.disk.fsync();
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
): string => `const design = (name${types(': string')}, isCareful${types(': boolean')}) =>
  defineScenario({
    name,
    question: 'Does the shop keep every order that it has confirmed?',
    duration: s(8), // virtual time: the run itself takes milliseconds
    recovery: s(2),
    build({ world }) {
      const node = world.node('shop', { actor: shop(isCareful) });
      for (const customer of ['ann', 'bob']) {
        world.node(customer, {
          actor: client({
            target: node,
            workload: closedLoop({ users: 1, think: ms(20) }),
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
    // What \`orrery search\` and the test may break: the careful shop claims to withstand all of it.
    nemesis: { profiles: ['crashes', 'partitions', 'network'] },
    expect: isCareful ? holds() : violates('confirmed orders are kept'),
  });

export const hastyShop = design('hasty-shop', false);
export const carefulShop = design('careful-shop', true);

export default [hastyShop, carefulShop];
`;
