/**
 * Deficit round robin (M. Shreedhar, G. Varghese, SIGCOMM 1995). Flows take turns, and each gets a quantum of work per
 * round, multiplied by its weight. Unused credit carries over while the flow has requests.
 *
 * Two backlogged flows receive work in proportion to their weights, to within a quantum plus the largest request,
 * regardless of request sizes. A flow that sends a hundred times more only delays its own requests. Each request takes
 * O(1) if the quantum is at least the largest request.
 */
import { checkOptions, ms, parsePeriod, type OptionFields, type Duration, type Micros } from '../../sim/index.ts';
import { EMPTY_QUEUE, copied, removeTicket, type QueueDiscipline, type QueuedRequest } from './discipline.ts';
import { weightsOf, type FlowWeights } from './flow-weights.ts';

export interface DeficitRoundRobinOptions {
  /**
   * The work per round for a flow of weight 1. Must be positive.
   * @defaultValue `'10ms'`
   */
  readonly quantum?: Duration;
  /**
   * The weight of each flow, by request key.
   * @defaultValue 1 for every flow.
   */
  readonly weights?: FlowWeights;
}

const DEFICIT_ROUND_ROBIN_OPTIONS: OptionFields<DeficitRoundRobinOptions> = { quantum: true, weights: true };

interface Flow {
  readonly name: string;
  deficit: Micros;
  /** Whether the flow has received its quantum in this round. */
  served: boolean;
  queue: QueuedRequest[];
}

export interface DeficitRoundRobinState {
  /** The flows that have requests, starting with the one whose turn it is. */
  flows: Flow[];
  length: number;
}

/**
 * Creates a deficit round robin queue discipline, which shares a server fairly between request keys.
 * @throws ConfigError if an option is invalid.
 */
export function deficitRoundRobin(options: DeficitRoundRobinOptions = {}): QueueDiscipline<DeficitRoundRobinState> {
  checkOptions(options, DEFICIT_ROUND_ROBIN_OPTIONS, 'deficitRoundRobin');
  const quantum = parsePeriod(options.quantum ?? ms(10), 'deficitRoundRobin.quantum');
  const weightOf = weightsOf(options.weights, 'deficitRoundRobin.weights');
  return {
    name: 'deficit-round-robin',
    init: () => ({ flows: [], length: 0 }),
    enter(state, item) {
      const flow = state.flows.find(({ name }) => name === item.flow);
      if (flow === undefined) state.flows.push({ name: item.flow, deficit: 0, served: false, queue: [item] });
      else flow.queue.push(item);
      state.length++;
    },
    next(state) {
      for (;;) {
        const flow = state.flows[0];
        if (flow === undefined) return EMPTY_QUEUE;
        if (!flow.served) {
          flow.deficit += quantum * weightOf(flow.name);
          flow.served = true;
        }
        const head = flow.queue[0] as QueuedRequest;
        if (head.work <= flow.deficit) {
          const item = copied(head);
          flow.deficit -= item.work;
          flow.queue.shift();
          state.length--;
          if (flow.queue.length === 0) state.flows.shift();
          return { serve: item, drop: [] };
        }
        flow.served = false;
        state.flows.push(state.flows.shift() as Flow);
      }
    },
    leave(state, ticket) {
      const at = state.flows.findIndex(({ queue }) => removeTicket(queue, ticket));
      if (at < 0) return false;
      state.length--;
      if (state.flows[at]?.queue.length === 0) state.flows.splice(at, 1);
      return true;
    },
    length: ({ length }) => length,
  };
}
