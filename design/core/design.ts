/**
 * A parsed YAML design as plain data, so that it can be sent to worker threads and embedded in HTML reports.
 * Types, fields and values are stored under their keys (see `Term.key`), whichever spelling the file uses.
 */

/** A parsed YAML design. */
export interface Design {
  /** The name of the scenario, in kebab case. The CLI derives it from the file name. */
  readonly name: string;
  /** The question that the run answers. */
  readonly question: string;
  /** The `duration` of the run, in microseconds. */
  readonly run: number;
  /** The seed, if the file sets one. */
  readonly seed?: string;
  /** The `components`, in the order of the file. */
  readonly components: readonly ComponentDesign[];
  /** The faults to inject. */
  readonly faults: readonly FaultDesign[];
  /** The operator actions. Absent if the file has none. */
  readonly actions?: readonly ActionDesign[];
  /** The `checks` to evaluate. */
  readonly checks: readonly CheckDesign[];
  /** The names of the checks that are expected to be violated. */
  readonly broken: readonly string[];
  /** The reason for each diagnostic that is `intended`, by its key. Absent if the file has none. */
  readonly intended?: Readonly<Record<string, string>>;
  /** The network latencies that the file sets. */
  readonly network: Values;
  /** The `limits` on the faults that a search generates. Absent if the file has none. */
  readonly limits?: Values;
  /** The fields for which the file lists several values. */
  readonly variants: readonly Variant[];
  /** The fields that have a range or a margin of error. Absent if there are none. */
  readonly uncertain?: readonly UncertainField[];
  /** A warning for each entry that has two readings, by its path as in `places`. Absent if there are none. */
  readonly ambiguous?: Readonly<Record<string, string>>;
  /** What was measured in a real system, by component or `component.endpoint`. It does not affect a run. */
  readonly recorded?: Readonly<Record<string, RecordedValues>>;
  /** The module path of each custom component type. */
  readonly uses: Readonly<Record<string, string>>;
  /** The source location of each entry, by its path of stored keys, such as `parts.api.copies`. */
  readonly places: Readonly<Record<string, SourceLocation>>;
}

/** Parsed field values, by the stored key of the field. */
export type Values = Readonly<Record<string, unknown>>;

/** One entry under `components`. */
export interface ComponentDesign {
  /** The name of the component. */
  readonly name: string;
  /** The stored key of its type, such as `balancer` for a load balancer, or the name of a custom type. */
  readonly is: string;
  /** The product that its `type` names, such as `kafka`, if that has defaults of its own. */
  readonly preset?: string;
  /** The fields that the file sets. Defaults are not included. */
  readonly values: Values;
  /** The calls that it makes to other components. */
  readonly calls: readonly CallDesign[];
  /** The enabled actions of the design that name it, in order of time. Absent if there are none. */
  readonly actions?: readonly ActionDesign[];
  /** For a shard, the name of the sharded component. */
  readonly of?: string;
}

/** A call from one component to another. */
export interface CallDesign {
  /** The name of the callee. */
  readonly to: string;
  /** The call options that the file sets, such as `timeout`. */
  readonly values: Values;
  /** The caller's endpoint under which the file lists the call. Absent for a call of the whole component. */
  readonly endpoint?: string;
  /** If its list names the callee several times, which of those calls it is, counted from 1. */
  readonly nth?: number;
}

/** One entry under `faults`. */
export interface FaultDesign {
  /** The fault type as the engine names it, such as `zone-outage`. */
  readonly kind: string;
  /** The targets: components, instances, zones or regions. Each side of a partition is a nested list. Empty if the target is `none`. */
  readonly on: readonly (string | readonly string[])[];
  /** The other fields that the file sets, such as `at`. */
  readonly values: Values;
}

/** One entry under `actions`. */
export interface ActionDesign {
  /** The stored key of the action type, such as `set limit`. */
  readonly kind: string;
  /** The targets: components or instances. Empty if the target is `none`. */
  readonly on: readonly string[];
  /** The other fields that the file sets, such as `at`. */
  readonly values: Values;
}

/** One entry under `checks`. */
export interface CheckDesign {
  /** The name of the check, such as `latency`. */
  readonly name: string;
  /** Its target, or a target for each scope. */
  readonly value: unknown;
}

/** Identifies one field of a design. */
export interface FieldAddress {
  /** The section of the field: `promises` for a check, `document` for a top-level field. Absent for a field of a component or a call. */
  readonly section?: 'faults' | 'actions' | 'promises' | 'network' | 'limits' | 'document';
  /** The name of the component. Empty in other sections. */
  readonly part: string;
  /** For a call option, the name of the callee. */
  readonly to?: string;
  /** For an option of a call that only one endpoint makes, the name of that endpoint. */
  readonly endpoint?: string;
  /** For an option of one of several calls to the same callee in a list, which of them it is, counted from 1. */
  readonly nth?: number;
  /** For a field inside a map such as `autoscale`, the stored keys that lead to that map. */
  readonly within?: readonly string[];
  /** For one target of a scoped check, the client group or component that it applies to. */
  readonly scope?: string;
  /** For a field of a fault or an action, its position in the list, counted from 0. */
  readonly index?: number;
  /** The stored key of the field. */
  readonly field: string;
}

/** A field for which the file lists several values, as in `instances: 2 | 3`. */
export interface Variant extends FieldAddress {
  /** The name of the scenario parameter that selects a value, such as `api.instances` or `faults.0.by`. */
  readonly param: string;
  /** The values as written. The first is the default. */
  readonly texts: readonly string[];
  /** The parsed values. `null` means that the field is absent, which is the usual meaning of `none`. */
  readonly values: readonly unknown[];
}

/** A field with a range, as in `cores: 4 (3 to 6)`, or a margin of error, as in `service time: 25ms ±4%`. */
export interface UncertainField {
  /** The name of the parameter that sets the field, such as `api.cores`. */
  readonly param: string;
  /** The estimate, which runs use, as a value of that parameter. */
  readonly value: string;
  /** The largest count or the fastest distribution. */
  readonly optimistic: string;
  /** The smallest count or the slowest distribution. */
  readonly pessimistic: string;
}

/** One entry under `recorded`. */
export interface RecordedValues {
  /** The mean number of requests per second. */
  readonly rate?: number;
  /** The number of requests that were measured. */
  readonly requests?: number;
  /** The median latency, in microseconds. */
  readonly p50?: number;
  /** The 95th percentile of the latency, in microseconds. */
  readonly p95?: number;
  /** The 99th percentile of the latency, in microseconds. */
  readonly p99?: number;
  /** The fraction of requests that failed, from 0 to 1. */
  readonly errorRate?: number;
}

/** A range in the YAML source. */
export interface SourceLocation {
  /** The first line, counted from 1. */
  readonly line: number;
  /** The first column, counted from 1. */
  readonly column: number;
  /** The number of characters, or 1 if the range spans several lines. */
  readonly length: number;
  /** The last line. */
  readonly until: number;
}

/** An error in a YAML design. */
export interface Problem extends SourceLocation {
  /** The path of the entry as the file spells it, such as `components.api.instances`. Empty if the error concerns the whole file. */
  readonly path: string;
  /** A description of the error and how to fix it. */
  readonly message: string;
}
