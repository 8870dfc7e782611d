/** Validates the calls and references of a component against the rules of its type and of the types that it calls. */
import type { CallDesign } from '../core/design.ts';
import { valueOf, type Field } from '../core/field.ts';
import { CALL_CACHE, CALL_OPTIONS, CONNECTIONS, supportedOptions } from '../framework/calls.ts';
import { SHARDS } from '../framework/standard-fields.ts';
import type { Component } from '../framework/component-type.ts';
import { callReadProblems } from '../framework/replication.ts';
import { CALLS, pathTo, pathToCall, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';
import { callOptionProblems } from './call-option-problems.ts';

export const componentProblems = (component: Component, design: Validation): readonly Inconsistency[] => [
  ...callListProblems(component, design),
  ...component.type.fields.flatMap((one) => referenceProblems(component, one, design)),
  ...(component.type.validate?.(component, design) ?? []),
];

function referenceProblems(component: Component, reference: Field, design: Validation): readonly Inconsistency[] {
  if (reference.refersTo === undefined) return [];
  const types = [reference.refersTo].flat();
  return design
    .valuesOf(component, reference)
    .flatMap((name) =>
      design.referenceProblems(pathTo(component, reference), String(name), types.join(' or '), (type) =>
        types.includes(type.name),
      ),
    );
}

function callListProblems(component: Component, design: Validation): readonly Inconsistency[] {
  const { calls, type } = component;
  const path = pathTo(component, CALLS);
  if (type.calls === undefined)
    return problemIf(calls.length > 0, path, `type ${type.name} makes no calls; remove \`calls\``);
  const { count: required } = type.calls;
  const rule = `type ${type.name} must call ${required} component`;
  if (calls.length === 0)
    return problemIf(
      required !== undefined && required !== 'at most one' && !design.isUnparsed(component, CALLS),
      pathTo(component),
      `${rule}; add \`calls\``,
    );
  if (calls.length > 1 && (required === 'exactly one' || required === 'at most one'))
    return [{ path, message: `${rule}; remove the other calls` }];
  return calls.flatMap((call) => callProblems(component, call, design));
}

/** The first failed rule ends the validation of a call, because the later ones depend on it. */
function callProblems(caller: Component, call: CallDesign, design: Validation): readonly Inconsistency[] {
  const path = pathToCall(caller, call);
  const callee = design.components.get(call.to);
  if (callee === undefined) return design.unknownComponent(path, call.to);
  const message = calleeError(caller, callee, design);
  if (message !== undefined) return [{ path, message }];
  const { routesToShards = false } = caller.type.calls ?? {};
  const options = supportedOptions(caller.type);
  const unsupported = CALL_OPTIONS.filter(
    (one) => Object.hasOwn(call.values, one.key) && one !== CONNECTIONS && !options.includes(one),
  );
  if (unsupported.length > 0)
    return unsupported.map(({ key, name }) => ({
      path: `${path}.${key}`,
      message: `calls from type ${caller.type.name} do not support \`${name}\`; remove it`,
    }));
  if (valueOf(callee, SHARDS) > 1 && !routesToShards)
    return [
      {
        path,
        message: `type ${caller.type.name} cannot route requests to shards; put a server in front of "${call.to}"`,
      },
    ];
  const cacheProblems = design
    .valuesOf(caller, CALL_CACHE, call)
    .flatMap((name) =>
      design.components.get(name)?.type.spreadsKeys === true
        ? problemIf(
            design.components.get(name)?.type.isCache !== true,
            `${path}.${CALL_CACHE.key}`,
            `"${name}" calls its store itself; call it instead of "${call.to}"`,
          )
        : design.referenceProblems(`${path}.${CALL_CACHE.key}`, name, CALL_CACHE.name, () => false),
    );
  return [...cacheProblems, ...callReadProblems(caller, call, design), ...callOptionProblems(caller, call, design)];
}

/** Returns why `caller` may not call `callee`, or undefined if it may. */
function calleeError(caller: Component, callee: Component, design: Validation): string | undefined {
  const { name, type } = callee;
  if (type.notCallable !== undefined)
    return `"${name}" has type ${type.name} and cannot be called; ${type.notCallable}`;
  const only = caller.type.calls?.only;
  const rejection = type.rejectCaller?.(caller, callee, design);
  if (rejection !== undefined || only === undefined || only.includes(type.name)) return rejection;
  return `expected a component of type ${only.join(' or ')}, but "${name}" has type ${type.name}`;
}
