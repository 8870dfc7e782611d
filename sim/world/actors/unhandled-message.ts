/** The error for a message that reaches a node without a handler for it. */
import { SimulationError } from '../../base/errors.ts';
import { hint } from '../../base/nearest.ts';
import type { Node } from '../nodes/node.ts';
import type { World } from '../world.ts';

const MAX_NODES = 3;

const SEND_ASK = 'or send the generic request ask, with client({ ...requestMix() })';

/** The components of the model library to use for its most common messages. */
const LIBRARY_ADVICE: readonly (readonly [messages: readonly string[], advice: string])[] = [
  [['get', 'put', 'cas', 'add', 'remove'], `put a kvStore() or a cache() here, ${SEND_ASK}`],
  [['request'], `put a serverNode() here, ${SEND_ASK}`],
  [['publish'], `put a workQueue() here, ${SEND_ASK}`],
  [['receive', 'acknowledge'], 'give the worker or consumer a workQueue()'],
  [['lookup', 'claim', 'fill', 'drop'], 'use a cacheServer() in the tier of cacheAside() or of the option `cached`'],
  [['fetch', 'changes'], 'use a cache() as the remote of a nearCache()'],
  [['admit', 'read'], 'use a limitStore() here if the sender is a centralLimiter()'],
];

const ASK_ADVICE =
  'call a server, cache, store or queue instead (a worker gets its jobs from a workQueue(), and a limitStore() ' +
  'serves a centralLimiter()), or define a flow ask in `optionalFlows`';

const messagesOf = ({ actor: { spec, optionalFlows } }: Node): string[] =>
  Object.keys({ ...spec.on, ...spec.flows, ...optionalFlows }).sort();

function adviceFor(message: string, handled: readonly string[]): string {
  if (message === 'ask') return ASK_ADVICE;
  // Custom actors may use the same message names. A node that handles `ask` is meant to be used with the library.
  const library = handled.includes('ask') ? LIBRARY_ADVICE.find(([names]) => names.includes(message)) : undefined;
  return library?.[1] ?? `add ${message} to the actor's \`on\` or \`flows\`${hint(message, handled)}`;
}

/** Names the messages that the node handles, the nodes that handle this one, and a fix. */
export function unhandledMessage({ nodes }: World, node: Node, message: string, sender?: Node): SimulationError {
  const handled = messagesOf(node);
  const others = nodes.filter((one) => messagesOf(one).includes(message)).map(({ id }) => id);
  const listed = others.length > MAX_NODES ? [...others.slice(0, MAX_NODES), '…'] : others;
  const advice = adviceFor(message, handled);
  const sentences = [
    `${node.id} (${node.actor.spec.role}) has no handler for message ${message}${sender ? ` from ${sender.id}` : ''}`,
    `It handles ${handled.length === 0 ? 'no messages' : handled.join(', ')}`,
    ...(others.length === 0 ? [] : [`Nodes that handle ${message}: ${listed.join(', ')}`]),
    `To fix it, ${advice}`,
  ];
  return new SimulationError('handler', sentences.join('. '));
}
