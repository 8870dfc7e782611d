/** Lists the fields of a design that are decisions, with the component or call that has each. */
import type { Design, FieldAddress, Values } from '../core/design.ts';
import { isSet, valueOf, type Field } from '../core/field.ts';
import { isRecordType } from '../core/record-types.ts';
import { CALL_OPTIONS } from '../framework/calls.ts';
import type { Component } from '../framework/component-type.ts';
import { groupSize } from '../framework/replication.ts';
import { PLACEMENT } from '../framework/standard-fields.ts';
import type { FieldOwner } from '../language/field-address.ts';
import { typedComponents } from '../language/topology.ts';
import { DATA_DECISIONS } from './data-decisions.ts';
import type { Decision, Decisions, FieldOwnerView } from './decision.ts';
import { SERVICE_DECISIONS } from './service-decisions.ts';

export const DECISIONS: Readonly<Record<string, Decisions>> = { ...SERVICE_DECISIONS, ...DATA_DECISIONS };

export interface DecidedField {
  readonly address: FieldAddress;
  readonly field: Field;
  readonly decision: Decision;
  /** The value that applies, or undefined if there is none. */
  readonly value: unknown;
  readonly isWritten: boolean;
  /** The result of the decision's `choices`. */
  readonly choices: Decision['values'];
}

interface Holder {
  /** The key of its decisions. */
  readonly scope: string;
  readonly owner: FieldOwner;
  readonly fields: readonly Field[];
  readonly values: Values;
  readonly defaults?: Values | undefined;
  readonly callee?: Component | undefined;
  readonly isClient?: boolean;
}

function fieldsOf(design: Design, holder: Holder): readonly DecidedField[] {
  const { scope, owner, fields, callee } = holder;
  const view: FieldOwnerView = {
    design,
    isClient: holder.isClient === true,
    valueOf: (name) => fields.flatMap((one) => (one.name === name ? [valueOf(holder, one)] : []))[0],
    ...(callee && {
      callee: {
        values: callee.values,
        storesValues: callee.type.storesValues === true,
        instances: callee.type.picksOneCallee ? Infinity : groupSize(callee),
      },
    }),
  };
  return fields.flatMap((field) => {
    const decision = DECISIONS[scope]?.[field.name];
    const value = valueOf(holder, field);
    const isWritten = isSet(holder, field);
    const address = { ...owner, field: field.key };
    const applies = decision !== undefined && decision.applies?.(view) !== false;
    const own = applies ? [{ address, field, decision, value, isWritten, choices: decision.choices?.(view) }] : [];
    if (!isRecordType(field.type) || !isWritten) return own;
    const inner = { scope: field.name, fields: field.type.fields, values: value as Values };
    // A shorthand, such as a rule in words, has other fields than the map.
    const isMap =
      typeof value === 'object' &&
      Object.keys(inner.values).every((key) => inner.fields.some((one) => one.key === key));
    // Replacing a whole map would change several fields at once.
    return isMap ? fieldsOf(design, { ...inner, owner: { ...owner, within: [field.key] } }) : own;
  });
}

export function decidedFields(design: Design): readonly DecidedField[] {
  const components = typedComponents(design);
  return components.flatMap(({ name: part, type, values, defaults, calls }) => [
    ...fieldsOf(design, { scope: type.name, owner: { part }, fields: type.fields, values, defaults }),
    ...fieldsOf(design, {
      scope: 'placement',
      owner: { part },
      fields: PLACEMENT,
      values,
      isClient: type.clients !== undefined,
    }),
    ...calls.flatMap(({ values: options, ...call }) =>
      fieldsOf(design, {
        scope: 'call',
        owner: { part, ...call },
        // A balancer has its own fields for the options that its calls do not set.
        fields: (type.calls?.options ?? CALL_OPTIONS).filter(
          (one) => !type.picksOneCallee || isSet({ values: options }, one),
        ),
        values: options,
        isClient: type.clients !== undefined,
        callee: components.find(({ name }) => name === call.to),
      }),
    ),
  ]);
}
