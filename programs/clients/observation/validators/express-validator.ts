/** express-validator. Each of its chains describes some fields, such as `items.*.id`. */
import type { Fields } from '../../openapi/api.ts';
import { asList, asText } from '../../openapi/schema.ts';
import { at, watchMethod } from '../base/hooks.ts';
import type { Adapter } from '../base/thread-watch.ts';
import { objectOf, withRules, type Rule } from './rules.ts';

interface Chain {
  readonly fields: readonly string[];
  readonly locations: readonly string[];
  readonly stack: readonly unknown[];
  readonly optional: unknown;
}

const ruleOf = (item: unknown): Rule => [asText(at(item, 'validator', 'name')), asList(at(item, 'options'))[0]];

function nested([name, ...rest]: readonly string[], leaf: Fields, required: boolean): Fields {
  if (name === undefined) return leaf;
  const schema = nested(rest, leaf, required);
  return /^(\*|\d+)$/.test(name) ? { type: 'array', items: schema } : objectOf([{ name, schema, required }]);
}

export const expressValidator: Adapter = (watch) => {
  /** These rules become anonymous functions in a chain, so they are noted when they are added. */
  const types = new Map<unknown, Rule[]>();
  const watchRules = (exports: unknown): void => {
    for (const name of ['isArray', 'isObject', 'isString'])
      watchMethod(at(exports, 'ValidatorsImpl', 'prototype'), name, (rules, [options]) => {
        if (at(rules, 'negateNext') !== true) types.set(at(rules, 'builder'), [[name, options]]);
      });
  };
  const loaded = (exports: unknown): void =>
    watchMethod(at(exports, 'ContextRunnerImpl', 'prototype'), 'run', (runner, [request]) => {
      if (!watch.isObserved(request)) return;
      const { fields, locations, stack, optional } = at(runner, 'builderOrContext') as Chain;
      const places = at(request, 'method') === 'GET' ? (['query'] as const) : (['body', 'query'] as const);
      const place = locations.join() === 'params' ? 'path' : places.find((one) => locations.includes(one));
      if (place === undefined) return;
      const leaf = withRules(
        withRules({}, types.get(at(runner, 'builderOrContext')) ?? []),
        stack.filter((item) => at(item, 'negated') !== true).map(ruleOf),
      );
      // `check` looks for its field in every part of the request.
      for (const field of fields.filter((one) => locations.length === 1 || at(request, 'params', one) === undefined))
        watch.current?.schemas.push([[place], nested(field.match(/[^.[\]]+/g) ?? [], leaf, !optional)]);
    });
  return [
    { file: /\/express-validator\/\w+\/chain\/context-runner-impl\.js$/, loaded },
    { file: /\/express-validator\/\w+\/chain\/validators-impl\.js$/, loaded: watchRules },
  ];
};
