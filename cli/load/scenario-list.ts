/** Describes scenarios as plain data, for `orrery list` and shell completion. */
import { allGroups } from './bundled-scenarios.ts';
import { durationText, hasOpenParams, type Param, type Scenario } from '../../sim/internal.ts';

export interface ListedParam {
  readonly name: string;
  readonly kind: string;
  readonly default: unknown;
  /** The default value as it is typed on the command line. */
  readonly shown: string;
  readonly doc: string;
  readonly choices?: readonly unknown[] | undefined;
}

export interface ListedScenario {
  readonly name: string;
  readonly title?: string | undefined;
  readonly question: string;
  readonly explanation?: string | undefined;
  readonly fixedBy: readonly string[];
  readonly fixes: readonly string[];
  readonly tags: readonly string[];
  readonly seed: string;
  readonly params: readonly ListedParam[];
  /** Set for a YAML design, in which every field can also be used as a parameter. */
  readonly hasMore?: true;
}

const formatDefault = (param: Param<unknown>): string =>
  param.kind === 'duration' ? durationText(param.default as number) : String(param.default);

export const toListedScenario = ({
  name,
  title,
  question,
  explanation,
  fixedBy = [],
  fixes = [],
  tags = [],
  seed,
  params,
}: Scenario): ListedScenario => ({
  name,
  title,
  question,
  explanation,
  fixedBy,
  fixes,
  tags,
  seed,
  ...(hasOpenParams(params) ? { hasMore: true } : {}),
  params: Object.entries(params).map(([param, spec]) => ({
    name: param,
    kind: spec.kind,
    default: spec.default,
    shown: formatDefault(spec),
    doc: spec.doc,
    choices: spec.choices,
  })),
});

/** Returns the bundled scenarios, with the variants of each design grouped together. */
export const bundledList = (): readonly (readonly ListedScenario[])[] =>
  allGroups.map((variants) => variants.map(toListedScenario));
