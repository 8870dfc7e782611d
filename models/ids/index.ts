/**
 * Distributed unique ID generators: Snowflake IDs with leased machine numbers (Twitter, 2010), UUID versions 4 and 7
 * (RFC 9562) and ticket servers (Flickr, 2010). No ID is issued twice, regardless of clock skew and crashes. The lease
 * of a machine number covers a range of timestamps rather than a period of real time, and the ranges of one number
 * never overlap, so uniqueness does not depend on any clock. In return, a generator that has used up its range issues
 * no IDs while the registry is down.
 *
 * @module orrery/models/ids
 */
export { compareIds, type IdProtocol } from './id-protocol.ts';
export {
  machineRegistry,
  type MachineRegistryOptions,
  type MachineRegistryProtocol,
  type MachineRegistryState,
} from './machine-registry.ts';
export { snowflakeGenerator, type SnowflakeGeneratorOptions, type SnowflakeState } from './snowflake-generator.ts';
export {
  LIFETIME_MS,
  MACHINES,
  SEQUENCES,
  skipTo,
  snowflakeFields,
  snowflakeId,
  stepSnowflake,
  TWITTER_EPOCH,
  type SnowflakeClock,
  type SnowflakeFields,
} from './snowflake.ts';
export { ticketServer, type TicketServerOptions, type TicketServerState } from './ticket-server.ts';
export { uuidGenerator, type UuidGeneratorOptions } from './uuid-generator.ts';
export { uuidV4, uuidV7, uuidVersion, type UuidV7State } from './uuid.ts';
