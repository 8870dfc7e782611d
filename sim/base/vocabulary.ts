/** The declarations from which an explanation learns the names of a model. They are plain data in the trace. */

/** The meaning of a model's phases, fields and messages. It adds to `SHARED_VOCABULARY`. */
export interface Vocabulary {
  /** The phases in which a node leads, such as `primary`. */
  readonly leading?: readonly string[];
  /** The phases between two roles, such as `candidate`. */
  readonly changing?: readonly string[];
  /** The phases that describe work and not a role, such as `idle`. */
  readonly activities?: readonly string[];
  /**
   * The nodes of which only one should lead at a time. It is empty if any number may.
   * @defaultValue The nodes of the same component.
   */
  readonly rivals?: readonly string[];
  /**
   * The top-level fields of the state that matter to a reader.
   * @defaultValue All that are not `hidden`.
   */
  readonly state?: readonly string[];
  /** The fields of states and messages, at any depth, that do not matter to a reader. */
  readonly hidden?: readonly string[];
  /** The fields that hold µs. `*At` stands for every name with that ending. */
  readonly times?: readonly string[];
  /**
   * A noun phrase for each message that the model handles. `{key}` is a field of the payload, and a part in square
   * brackets is omitted if its field is missing. The entry `ask:read` is for an `ask` whose `op` is `read`.
   */
  readonly messages?: Readonly<Record<string, string>>;
}

/** The naming conventions that all models of the library follow. */
export const SHARED_VOCABULARY: Vocabulary = {
  activities: ['idle', 'serving', 'waiting', 'working'],
  hidden: ['guard', 'routing', 'passOn', 'readId', 'ticket', 'nextTicket', 'booted'],
  times: [
    'at',
    'until',
    'since',
    'deadline',
    'time',
    'timestamp',
    'timeout',
    '*At',
    '*Until',
    '*Since',
    '*Deadline',
    '*Time',
    '*Timestamp',
    '*Timeout',
    'now',
    'arrived',
    'filled',
    'expires',
    'ttl',
    'wait',
    'within',
  ],
  messages: {
    'ask:read': 'read[ of {key}]',
    'ask:write': 'write[ of {key}][ = {value}]',
    ask: 'request[ {operation}][ for {key}]',
    health: 'health check',
  },
};

/** The facts about a node that decide how its events are worded. */
export interface NodeWording {
  /** It is absent for a custom actor. */
  readonly vocabulary?: Vocabulary;
  readonly component?: string;
  /** Whether the node is a built-in component of a YAML design. */
  readonly isOfDesign: boolean;
}
