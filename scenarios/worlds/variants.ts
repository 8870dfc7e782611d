/**
 * Defines the variants of one design problem in a single file: the common setup is written once, and each variant lists
 * only its differences.
 */
import {
  defineScenario,
  type Check,
  type Duration,
  type Expectation,
  type Fault,
  type Micros,
  type ParamSpecs,
  type ParamsOf,
  type Scenario,
  type ScenarioSpec,
  type WorldBuilder,
} from '../../sim/index.ts';
import type { Tags } from './topics.ts';

/** A bundled scenario always has a title and an explanation, and its first tag is one of the topics. */
interface BundledSpec<D extends ParamSpecs, T> extends ScenarioSpec<D, T> {
  readonly title: string;
  readonly explanation: string;
  readonly tags: Tags;
}

export const bundledScenario = <D extends ParamSpecs, T>(spec: BundledSpec<D, T>): Scenario => defineScenario(spec);

/** The world to add nodes to, and the duration of the run. */
export interface BuildContext {
  readonly world: WorldBuilder;
  readonly duration: Micros;
}

type Built<T, D> = T & { readonly params: ParamsOf<D>; readonly duration: Micros };

interface Shared<D extends ParamSpecs, O extends object, T> {
  /** The seed of all variants, so that they see the same random events. */
  readonly seed: string;
  readonly tags: Tags;
  readonly params?: D;
  readonly duration: Duration;
  readonly recovery?: Duration | false;
  /** Builds the world. `own` is the variant's `with` value. */
  build(context: BuildContext & { readonly params: ParamsOf<D> }, own: O): T;
  faults?(built: Built<T, D>): readonly Fault[];
  checks?(built: Built<T, D>): readonly Check[];
  readonly nemesis: NonNullable<ScenarioSpec<D, T>['nemesis']>;
}

/** One variant. Its parameters are added to the shared ones, while `recovery`, `faults` and `checks` replace theirs. */
interface Design<D extends ParamSpecs, P extends ParamSpecs, O extends object, T> {
  readonly name: string;
  readonly title: string;
  readonly question: string;
  readonly explanation: string;
  /** The variants that fix this one. `linkFixes` adds the links back. */
  readonly fixedBy?: readonly string[];
  readonly params?: P;
  readonly with?: O | ((params: ParamsOf<D & P>) => O);
  readonly recovery?: Duration | false;
  faults?(built: Built<T, D & P>): readonly Fault[];
  checks?(built: Built<T, D & P>): readonly Check[];
  readonly expect: Expectation | ((params: ParamsOf<D & P>) => Expectation);
}

type None = Record<never, never>;

/** A variant may omit `with` only if all of its options are optional. */
type RequiredWith<O> = None extends O ? unknown : { readonly with: unknown };

/** Takes the shared setup, and returns a function that creates a scenario from each variant. */
export const defineVariants =
  <O extends object, T, D extends ParamSpecs = None>(shared: Shared<D, O, T>) =>
  <P extends ParamSpecs = None>({ with: own = {} as O, ...design }: Design<D, P, O, T> & RequiredWith<O>): Scenario =>
    bundledScenario({
      ...shared,
      ...design,
      params: { ...shared.params, ...design.params },
      build: (context) => shared.build(context, typeof own === 'function' ? own(context.params) : own),
    } as BundledSpec<D & P, T>);

/** Gives each variant the `fixes` that follow from the `fixedBy` of the others. */
export const linkFixes = (variants: readonly Scenario[]): readonly Scenario[] =>
  variants.map((variant) => {
    const fixes = variants.filter(({ fixedBy }) => fixedBy?.includes(variant.name)).map(({ name }) => name);
    return fixes.length === 0 ? variant : { ...variant, fixes };
  });
