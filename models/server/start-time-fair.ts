/**
 * Start-time fair queueing (P. Goyal, H. Vin, H. Cheng, SIGCOMM 1996), a weighted fair queueing algorithm with a cheap
 * virtual clock. A request's virtual start is the later of its virtual arrival time and the end of its flow's previous
 * request. Its virtual end is work / weight later. The earliest start is served, and virtual time is the start of the
 * request in service.
 *
 * Two backlogged flows receive work in proportion to their weights, to within one request each, even if the server's
 * speed changes. An idle flow earns no credit. With equal weights, this is fair queueing.
 *
 * A start is calculated when the request reaches the head of its flow, not on arrival. Otherwise a request that left
 * the queue unserved would still count against its flow, and a flow with short timeouts would starve.
 */
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import { EMPTY_QUEUE, copied, removeTicket, type QueueDiscipline, type QueuedRequest } from './discipline.ts';
import { weightsOf, type FlowWeights } from './flow-weights.ts';

export interface StartTimeFairOptions {
  /**
   * The weight of each flow, by request key.
   * @defaultValue 1 for every flow.
   */
  readonly weights?: FlowWeights;
}

const START_TIME_FAIR_OPTIONS: OptionFields<StartTimeFairOptions> = { weights: true };

interface Flow {
  readonly name: string;
  /** The virtual end time of the flow's last served request. */
  end: number;
  /** The waiting requests, each with its virtual arrival time. */
  queue: (QueuedRequest & { readonly came: number })[];
}

export interface StartTimeFairState {
  /** The virtual time, in µs of work for a flow of weight 1. */
  now: number;
  /** The flows that have requests, or whose last virtual end time is still in the future. */
  flows: Flow[];
  length: number;
}

/**
 * Creates a weighted fair queueing discipline (start-time fair queueing), which shares a server between request keys.
 * @throws ConfigError if an option is invalid.
 */
export function startTimeFair(options: StartTimeFairOptions = {}): QueueDiscipline<StartTimeFairState> {
  checkOptions(options, START_TIME_FAIR_OPTIONS, 'startTimeFair');
  const { weights } = options;
  const weightOf = weightsOf(weights, 'startTimeFair.weights');
  return {
    name: 'start-time-fair',
    init: () => ({ now: 0, flows: [], length: 0 }),
    enter(state, item) {
      const request = { ...item, came: state.now };
      const flow = state.flows.find(({ name }) => name === item.flow);
      if (flow === undefined) state.flows.push({ name: item.flow, end: 0, queue: [request] });
      else flow.queue.push(request);
      state.length++;
    },
    next(state) {
      const first = earliest(state.flows);
      if (first === undefined) {
        // At the end of a busy period, all flows are even again.
        for (const { end } of state.flows) state.now = Math.max(state.now, end);
        state.flows = [];
        return EMPTY_QUEUE;
      }
      const item = copied(first.queue[0] as QueuedRequest);
      state.now = startOf(first);
      first.end = state.now + item.work / weightOf(first.name);
      first.queue.shift();
      state.length--;
      if (state.flows.some(isOver(state.now))) state.flows = state.flows.filter((flow) => !isOver(state.now)(flow));
      return { serve: item, drop: [] };
    },
    leave(state, ticket) {
      const found = state.flows.some(({ queue }) => removeTicket(queue, ticket));
      if (found) state.length--;
      return found;
    },
    length: ({ length }) => length,
  };
}

/** Returns the virtual start time of a flow's first request. */
const startOf = ({ end, queue }: Flow): number => Math.max(end, queue[0]?.came ?? 0);

/** Returns the non-empty flow with the earliest virtual start. Ties go to the earliest arrival. */
function earliest(flows: readonly Flow[]): Flow | undefined {
  let best: Flow | undefined;
  for (const flow of flows) {
    const head = flow.queue[0];
    if (head === undefined) continue;
    const ahead = best === undefined ? -1 : startOf(flow) - startOf(best);
    if (ahead < 0 || (ahead === 0 && head.ticket < (best?.queue[0]?.ticket ?? 0))) best = flow;
  }
  return best;
}

const isOver =
  (now: number) =>
  ({ end, queue }: Flow): boolean =>
    queue.length === 0 && end <= now;
