/** Converts the options of a fault constructor to the fault's data. */
import { parseFault, type FaultKind, type FaultOf } from '../core/fault.ts';

const nameOf = (target: unknown): unknown =>
  typeof target === 'object' && target !== null && 'id' in target ? target.id : target;

const named = (targets: unknown): unknown => (Array.isArray(targets) ? targets.map(named) : nameOf(targets));

const listed = (targets: unknown): unknown => {
  const names = named(targets);
  return typeof names === 'string' && names !== '*'
    ? [names]
    : Array.isArray(names) && names.length === 1 && names[0] === '*'
      ? '*'
      : names;
};

function withNames(step: unknown): unknown {
  if (typeof step !== 'object' || step === null || Array.isArray(step)) return step;
  const fields: Record<string, unknown> = { ...step };
  for (const field of ['node', 'peer']) if (field in fields) fields[field] = named(fields[field]);
  return fields;
}

/**
 * Creates a fault of `kind`, replacing node references by names and single nodes by lists.
 * @throws ConfigError that names an invalid field, such as `loss.probability`.
 */
export function plan<K extends FaultKind>(kind: K, fields: object): FaultOf<K> {
  // A storm creates many faults, and V8 is slow to add a field to the result of a spread.
  const fault: Record<string, unknown> = Object.assign({}, fields, { kind });
  for (const field of ['node', 'groups', 'pairs']) if (field in fault) fault[field] = named(fault[field]);
  for (const field of ['nodes', 'from', 'to']) if (field in fault) fault[field] = listed(fault[field]);
  for (const field of ['after', 'until']) if (field in fault) fault[field] = withNames(fault[field]);
  return parseFault(fault, kind) as FaultOf<K>;
}
