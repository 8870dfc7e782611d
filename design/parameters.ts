/** The parameters of a design. Fields with variants are declared, so that they are listed; every other field is an open parameter. */
import { choice, ConfigError, withOpenParams, type Param, type ParamSpecs } from '../sim/index.ts';
import { isScoped } from './core/scoped-target.ts';
import type { Design, FieldAddress, Values } from './language/topology.ts';
import { paramName, siteAt } from './language/field-address.ts';
import { scaleOf } from './language/field-scale.ts';
import type { FieldSite } from './language/field-value.ts';
import { paramText, readParam, resolveParam } from './language/overrides.ts';
import { problemsWithParams } from './validation/validate.ts';

export function paramsOf(design: Design): ParamSpecs {
  const declared: ParamSpecs = Object.fromEntries(
    design.variants.map((variant) => {
      const { parse, scale } = fieldParam(design, variant);
      const listed = choice(variant.texts[0] as string, variant.texts, 'these or any other valid value');
      return [variant.param, { ...listed, parse, ...(scale && { scale }) }];
    }),
  );
  return withOpenParams(declared, {
    find(typed, value, field) {
      const address = resolveParam(design, typed, value, field);
      const name = design.variants.find((one) => paramName(one) === paramName(address))?.param ?? paramName(address);
      return { name, param: declared[name] ?? fieldParam(design, address) };
    },
    check: (values) => checkTogether(design, values),
  });
}

/** Its values are text, as in the file, so that results and repros show them as they were typed. */
function fieldParam(design: Design, address: FieldAddress): Param<string> {
  const { word, doc } = (siteAt(design, address) as FieldSite).field;
  const scale = scaleOf(word, writtenValue(design, address));
  return {
    kind: 'text',
    default: '',
    doc,
    ...(scale && { scale }),
    parse(value, field) {
      const text = paramText(value);
      readParam(design, address, text, field);
      return text;
    },
  };
}

function writtenValue(design: Design, { section, part, to, index = 0, scope, field }: FieldAddress): unknown {
  if (section === 'document') return design.run;
  if (section === 'network') return design.network[field];
  if (section === 'faults') return design.faults[index]?.values[field];
  if (section === 'promises') {
    const check = design.promises.find(({ name }) => name === field)?.value;
    return scope !== undefined && isScoped(check) ? check.scopes[scope] : check;
  }
  const owner = design.parts.find(({ name }) => name === part);
  return (to === undefined ? owner : owner?.calls.find((call) => call.to === to))?.values[field];
}

/** Throws ConfigError if the design would be rejected with these values written in it. */
function checkTogether(design: Design, values: Values): void {
  const defaults = new Map(design.variants.map(({ param, texts }) => [param, texts[0]]));
  const changed = Object.entries(values).filter(([name, value]) => value !== defaults.get(name));
  if (changed.length === 0) return;
  const problems = problemsWithParams(design, values);
  if (problems.length === 0) return;
  throw new ConfigError(
    'params',
    changed.map(([name, value]) => `${name}=${String(value)}`).join(' '),
    `values that keep the design valid:${problems.map(({ path, message }) => `\n  ${path}: ${message}`).join('')}`,
  );
}
