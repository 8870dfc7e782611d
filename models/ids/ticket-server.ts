/**
 * A ticket server: a database whose only job is to issue numbers (Flickr, "Ticket servers: distributed unique primary
 * keys on the cheap", 2010). One server is a single point of failure. Two servers with increment 2 and offsets 1 and 2
 * issue odd and even numbers, and clients fail over between them. The same model describes k primaries with an
 * auto-increment column each (auto-increment.ts).
 *
 * A number is durable before it is returned, so a crash never causes a duplicate. One write reserves `block` numbers,
 * and a crash skips the rest of the block. Numbers from one server increase; numbers from different servers are only
 * roughly ordered.
 */
import {
  checkOptions,
  defineModel,
  reject,
  wholeNumber,
  type Actor,
  type Context,
  type Flow,
  type OptionFields,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { recoverLog } from '../base/recover-log.ts';
import { INCREMENT_OPTIONS, checkedIncrement, nextInSequence, type IncrementOptions } from './auto-increment.ts';
import type { IdProtocol } from './id-protocol.ts';

export interface TicketServerOptions extends IncrementOptions {
  /**
   * How many numbers one disk write reserves, at least 1.
   * @defaultValue `1`
   */
  readonly block?: number;
}

const TICKET_SERVER_OPTIONS: OptionFields<TicketServerOptions> = { ...INCREMENT_OPTIONS, block: true };

export interface TicketServerState {
  /** The last number issued, or 0 if there is none. */
  last: number;
  /** The highest reserved number. The reservation is on disk or is being synced. */
  taken: number;
  /** True after an fsync has failed. The server then issues nothing until it restarts. */
  broken: boolean;
}

const LOG = 'tickets';

/**
 * Creates a ticket server that issues unique, increasing numbers from a durable counter.
 * @throws ConfigError if an option is invalid.
 */
export function ticketServer(options: TicketServerOptions = {}): Actor<TicketServerState, IdProtocol> {
  checkOptions(options, TICKET_SERVER_OPTIONS, 'ticketServer');
  const sequence = checkedIncrement(options, 'ticketServer');
  const { block = 1 } = options;
  wholeNumber(block, 'ticketServer.block', { max: Number.MAX_SAFE_INTEGER });
  const next = (state: TicketServerState, ctx: Context<TicketServerState>): number => {
    if (state.broken) throw reject('disk-failed');
    const ticket = nextInSequence(state.last, sequence);
    if (ticket > state.taken) {
      const taken = ticket + (block - 1) * sequence.increment;
      ctx.disk.append(LOG, taken);
      state.taken = taken;
    }
    state.last = ticket;
    return ticket;
  };
  return defineModel<TicketServerState, IdProtocol>({
    role: 'ticket-server',
    init: () => ({ last: 0, taken: 0, broken: false }),
    recover(disk, ctx) {
      const log = recoverLog<number>(LOG, disk, ctx);
      const taken = log.reduce((most, one) => Math.max(most, one), 0);
      return { last: taken, taken, broken: false };
    },
    flows: {
      *generate(_request, ctx): Flow<string> {
        const ticket = ctx.update((state) => next(state, ctx));
        // Sync even if the number is from an earlier block, because that block's write may still be in progress.
        yield* syncOrStop(ctx, (state) => void (state.broken = true));
        return `${ticket}`;
      },
    },
    phase: ({ broken }) => (broken ? 'broken' : 'ticket-server'),
  });
}
