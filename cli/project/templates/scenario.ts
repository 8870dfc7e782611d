/** The starter TypeScript scenario: two shops, one of which confirms orders before they are durable. */

/** Returns its argument for TypeScript output, and '' for JavaScript output. */
type Types = (text: string) => string;

const typesOf =
  (typed: boolean): Types =>
  (text) =>
    typed ? text : '';

/** With `nodeFile`, the shop is the async class in that file. Otherwise it is an actor. */
export function starterScenario(typed: boolean, nodeFile?: string): string {
  const types = typesOf(typed);
  if (nodeFile === undefined)
    return `${header('crash, defineActor')}${actorText(types)}\n${scenarioText(types, "const node = world.node('shop', { actor: shop(isDurable) });")}`;
  const shop = `// Each boot evaluates the file again, so a crash also erases its variables.
      const [node] = asyncNodes(world, 'shop', ['shop'], { main: './${nodeFile}', config: { isDurable } });`;
  return `${header('asyncNodes, crash')}${types('\ninterface Orders {\n  ids: string[];\n}\n')}\n${scenarioText(types, shop)}`;
}

/** Returns the file of the async starter: a class, and the function that connects it to its node. */
export function starterNode(typed: boolean): string {
  const types = typesOf(typed);
  return `${types(`import type { AsyncNode } from 'orrery';

interface Store {
  put(key: string, value: unknown): Promise<void>;
  list(): Promise<[key: string, value: unknown][]>;
}

`)}/** An ordinary class, which gets its store from outside. Replace it with your own. */
class Shop {
  ids${types(': string[]')} = [];
  #store${types(': Store')};
  #isDurable${types(': boolean')};

  constructor(store${types(': Store')}, isDurable${types(': boolean')}) {
    this.#store = store;
    this.#isDurable = isDurable;
  }

  async load() {
    this.ids = (await this.#store.list()).map(([id]) => id);
  }

  async order(id${types(': string')}) {
    // The unsafe shop saves the order a little later, so a crash can lose it.
    if (this.#isDurable) await this.#store.put(id, true);
    else setTimeout(() => this.#store.put(id, true), 500);
    if (!this.ids.includes(id)) this.ids.push(id);
    return { confirmed: true };
  }
}

/** Orrery calls this at every boot of the node. */
export default async (node${types(': AsyncNode')}, { isDurable }${types(': { isDurable: boolean }')}) => {
  const shop = new Shop(node.storage, isDurable);
  await shop.load();
  node.show(() => ({ ids: shop.ids }));
  node.listen({ order: ({ id }) => shop.order(id) });
};
`;
}

const header = (names: string): string => `/**
 * Are confirmed orders durable? The unsafe shop confirms an order immediately,
 * and the durable shop first waits for its disk. Both crash after 3.5 seconds.
 * \`orrery run\` shows which of them loses orders.
 */
import { ${names}, defineScenario, exactlyOnce, holds, ms, s, violates } from 'orrery';
import { client, closedLoop } from 'orrery/models';
`;

const actorText = (types: Types): string => `${types(`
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
  shop: string,
): string => `const design = (name${types(': string')}, isDurable${types(': boolean')}) =>
  defineScenario({
    name,
    question: 'Does the shop keep every order that it has confirmed?',
    duration: s(8), // virtual time: the run itself takes milliseconds
    recovery: s(2),
    build({ world }) {
      ${shop}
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
