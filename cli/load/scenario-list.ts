/** What is told of a scenario before it runs. */
import { questions } from '../../scenarios/index.ts';
import { durationText, hasOpenParams, type Param, type Scenario } from '../../sim/index.ts';

export interface ListedParam {
  readonly name: string;
  readonly kind: string;
  readonly default: unknown;
  /** The default as it is typed. */
  readonly shown: string;
  readonly doc: string;
  readonly choices?: readonly unknown[] | undefined;
}

export interface ListedScenario {
  readonly name: string;
  readonly question: string;
  readonly seed: string;
  readonly params: readonly ListedParam[];
  /** Present for a YAML design: its other fields are parameters too. */
  readonly hasMore?: true;
}

const asTyped = (param: Param<unknown>): string =>
  param.kind === 'duration' ? durationText(param.default as number) : String(param.default);

export const listed = ({ name, question, seed, params }: Scenario): ListedScenario => ({
  name,
  question,
  seed,
  ...(hasOpenParams(params) ? { hasMore: true } : {}),
  params: Object.entries(params).map(([param, spec]) => ({
    name: param,
    kind: spec.kind,
    default: spec.default,
    shown: asTyped(spec),
    doc: spec.doc,
    choices: spec.choices,
  })),
});

/** Those that come with orrery; designs that answer one question stand together. */
export const bundledList = (): readonly (readonly ListedScenario[])[] =>
  questions.map((designs) => designs.map(listed));
