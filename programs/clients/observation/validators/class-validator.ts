/** class-validator, as NestJS uses it. class-transformer knows the classes of nested objects. */
import type { Fields } from '../../openapi/api.ts';
import { asText, type Property } from '../../openapi/schema.ts';
import { at, ifPossible, watchMethod } from '../base/hooks.ts';
import type { Adapter } from '../base/thread-watch.ts';
import { MAX_DEPTH, objectOf, schemaOfType, withRules, type Rule } from './rules.ts';

interface Decorator {
  readonly type: string;
  readonly propertyName: string;
  readonly constraintCls?: unknown;
  readonly constraints?: readonly unknown[];
  readonly each: boolean;
}

interface Decorators {
  getTargetValidationMetadatas(Class: unknown, schema: undefined, always: boolean, strict: boolean): Decorator[];
  getTargetValidatorConstraints(Constraint: unknown): readonly { readonly name: string }[];
}

interface Transformers {
  findTypeMetadata(Class: unknown, property: string): { typeFunction(): unknown } | undefined;
}

/** TypeScript emits the declared type of each decorated property, if reflect-metadata is loaded. */
const declaredType = (Class: unknown, property: string): unknown =>
  at<(...args: unknown[]) => unknown>(Reflect, 'getMetadata')?.('design:type', at(Class, 'prototype'), property);

export const classValidator: Adapter = (watch) => {
  let transformers: Transformers | undefined;
  const describe = (Class: unknown, storage: Decorators, depth: number): Fields => {
    // TypeScript emits `Object` for a union, so that says nothing.
    if (typeof Class !== 'function' || Class === Object || depth > MAX_DEPTH) return {};
    const all = storage.getTargetValidationMetadatas(Class, undefined, false, false);
    if (all.length === 0) return schemaOfType(Class.name.toLowerCase());
    const ruleOf = ({ type, constraintCls, constraints }: Decorator): Rule => [
      asText(storage.getTargetValidatorConstraints(constraintCls)[0]?.name ?? type),
      constraints?.[0],
      constraints?.[1],
    ];
    const propertyOf = ([name, own]: [string, readonly Decorator[]]): Property => {
      const rules = (ofItems: boolean): Rule[] => own.filter(({ each }) => Boolean(each) === ofItems).map(ruleOf);
      const declared = declaredType(Class, name);
      const stated = ifPossible(() => transformers?.findTypeMetadata(Class, name)?.typeFunction());
      const isList = declared === Array || rules(true).length > 0 || rules(false).some(([rule]) => rule === 'isArray');
      const value = describe(stated ?? (isList ? undefined : declared), storage, depth + 1);
      const base = isList ? { type: 'array', items: withRules(value, rules(true)) } : value;
      const required = !own.some(({ type }) => type === 'conditionalValidation');
      return { name, schema: withRules(base, rules(false)), required };
    };
    return objectOf([...Map.groupBy(all, ({ propertyName }) => propertyName)].map(propertyOf));
  };
  const watchExecutor = (exports: unknown): void =>
    watchMethod(at(exports, 'ValidationExecutor', 'prototype'), 'execute', (executor, [input]) =>
      watch.validates(input, () =>
        describe(at(input, 'constructor'), at(executor, 'metadataStorage') as Decorators, 0),
      ),
    );
  return [
    { file: /\/class-validator\/(?:cjs\/)?validation\/ValidationExecutor\.js$/, loaded: watchExecutor },
    {
      file: /\/class-transformer\/(?:cjs\/)?storage\.js$/,
      loaded: (exports) => void (transformers = at(exports, 'defaultMetadataStorage')),
    },
  ];
};
