/** The node option that states which component a node is an instance of. */
import { ConfigError } from '../../base/errors.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';

/** The component of a node. Nodes that give the same name are its instances, and the first one describes it. */
export interface NodeComponent {
  /** The name that reports show. */
  readonly name: string;
  /**
   * The kind of component, such as `load balancer`.
   * @defaultValue The role of the node.
   */
  readonly type?: string;
  /**
   * The names of the endpoints that it serves or, for a client group, requests.
   * @defaultValue `[]`
   */
  readonly endpoints?: readonly string[];
  /**
   * The component that this one is a part of, such as the database of a failover operator.
   * @defaultValue None.
   */
  readonly owner?: string;
  /**
   * The components whose responses it waits for. The summary follows them to the cause of a full pool.
   * @defaultValue Those that it calls, if the run counts traffic.
   */
  readonly waitsFor?: readonly string[];
  /**
   * The queue, log or stream that it consumes.
   * @defaultValue The queue whose jobs it runs, if any.
   */
  readonly consumes?: string;
  /**
   * The component whose machines run it, if it is no machine itself. Outages, searches and scans then spare it.
   * @defaultValue None.
   */
  readonly hostedBy?: string;
  /**
   * Whether it is a managed service, which can be slow or return errors, but is no machine that crashes.
   * @defaultValue `false`
   */
  readonly isManaged?: boolean;
  /** @internal Whether its nodes have a primary or a leader, which is replaced only if it is silent. */
  readonly hasPrimary?: boolean;
  /** @internal Whether it is a built-in component of a YAML design, whose author knows none of its internals. */
  readonly isBuiltIn?: boolean;
}

const FIELDS: OptionFields<NodeComponent> = {
  name: 'a name',
  type: true,
  endpoints: true,
  owner: true,
  waitsFor: true,
  consumes: true,
  hostedBy: true,
  isManaged: 'true or false',
  hasPrimary: true,
  isBuiltIn: true,
};

const isName = (value: unknown): boolean => typeof value === 'string' && value !== '';

/** @throws ConfigError if a field is invalid. */
export function checkNodeComponent(component: NodeComponent, where: string): void {
  const {
    endpoints = [],
    waitsFor = [],
    name,
    type,
    owner,
    consumes,
    hostedBy,
  } = checkOptions(component, FIELDS, where);
  for (const [field, value] of Object.entries({ name, type, owner, consumes, hostedBy }))
    if (value !== undefined && !isName(value)) throw new ConfigError(`${where}.${field}`, value, 'a non-empty string');
  for (const [field, list] of Object.entries({ endpoints, waitsFor }))
    if (!Array.isArray(list) || !list.every(isName))
      throw new ConfigError(`${where}.${field}`, list, 'a list of names');
}
