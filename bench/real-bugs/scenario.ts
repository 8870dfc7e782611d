/** Builds the scenario of a case. It needs only the API of 0.3.0, so that the benchmark can compare builds. */
import * as programs from '../../entries/programs.ts';
import { always, choice, clientNodeOf, defineScenario, holds, s } from '../../sim/index.ts';
import type { Check, Duration, Fault, Scenario, World } from '../../sim/internal.ts';
import type { BugReport } from './cases.ts';

interface BuildContext {
  readonly world: World;
  /** The program option that selects the package's version. */
  readonly alias: Readonly<Record<string, string>>;
  /** The options for `machines()`. */
  readonly options: programs.MachinesOptions;
}

interface CaseOptions<Built> {
  build(context: BuildContext): Built;
  /** The programs under test. They must not die of an uncaught error, or call `orrery.publish({ wrong: '…' })`. */
  readonly tested: readonly string[];
  /** The machines that must complete an operation in the last five seconds. The default is `tested`. */
  readonly progress?: readonly string[];
  /** The programs that only generate load, and therefore get no faults. */
  readonly load?: readonly string[];
  readonly checks?: (built: Built) => readonly Check[];
  readonly duration?: Duration;
  readonly quietAfter?: Duration;
}

const staysUp = (name: string): Check =>
  always(`${name} stays up`, (view) => {
    const state = view.state<programs.ProgramState>(name);
    if (!state?.exitCode) return true;
    const start = state.output.findLastIndex((line) => line.includes('Uncaught'));
    return start < 0 || state.output.slice(start).join('\n');
  });

const isCorrect = (name: string): Check =>
  always(`${name} is correct`, (view) => {
    const wrong = view.state<programs.ProgramState>(name)?.facts['wrong'];
    return wrong === undefined || String(wrong);
  });

function resumes(name: string): Check {
  const base = { check: `${name} resumes`, kind: 'eventually' } as const;
  return {
    name: base.check,
    kind: base.kind,
    promise: `operations of ${name} succeed after the faults`,
    begin: (view) => ({
      finish() {
        if (view.healedAt === undefined) return { ...base, status: 'undecided', message: 'a fault never heals' };
        const own = view.operations.filter((one) => clientNodeOf(one) === name);
        if (own.some(({ outcome, completedAt }) => outcome === 'ok' && completedAt >= view.now - s(5)))
          return { ...base, status: 'held', message: 'an operation succeeded in the last 5 s' };
        const output = view.state<Partial<programs.ProgramState>>(name)?.output?.at(-1) ?? 'none';
        const sentence = `no operation succeeded in the last 5 s; last output: ${output}`;
        const witness = { sentence, at: view.now, nodes: [name], operations: [] };
        return { ...base, status: 'violated', message: sentence, witness };
      },
    }),
  };
}

/** Makes other violations of a check inconclusive, so that a search continues past them. */
const onlySymptom = (check: Check, symptom: RegExp): Check => ({
  ...check,
  begin(view) {
    const run = check.begin(view);
    const finish = run.finish.bind(run);
    run.finish = (...given) => {
      const verdict = finish(...given);
      const isOther = verdict.status === 'violated' && !symptom.test(`${verdict.check}: ${verdict.message}`);
      return isOther ? { ...verdict, status: 'undecided' } : verdict;
    };
    return run;
  },
});

export default function realBug<Built>(bug: BugReport, given: CaseOptions<Built>): Scenario {
  const { tested, progress = tested, load = [], duration = '45s', quietAfter = '30s' } = given;
  const hasDefaultChecks = 'workload' in programs;
  const isNeeded = (fault: Fault): boolean =>
    [...tested, ...progress].some((name) => JSON.stringify(fault).includes(`"${name}"`));
  return defineScenario({
    name: 'real-bug',
    question: `Does ${bug.package} have this bug? ${bug.summary}`,
    params: { version: choice('affected', ['affected', 'fixed']), findings: choice('all', ['all', 'symptom']) },
    duration,
    recovery: false,
    build: ({ world, params }) => ({
      built: given.build({
        world: world as World,
        alias: { [bug.package]: `${bug.package}-${bug[params.version]}` },
        options: hasDefaultChecks ? { defaultChecks: params.findings === 'all' } : {},
      }),
    }),
    checks({ built, params }) {
      const own = given.checks?.(built) ?? [];
      const all = [...tested.map(staysUp), ...tested.map(isCorrect), ...progress.map(resumes), ...own];
      return params.findings === 'all' ? all : all.map((check) => onlySymptom(check, new RegExp(bug.symptom)));
    },
    expect: holds(),
    nemesis: { limits: { spare: load, quietBefore: '2s', quietAfter, mustHeal: [(faults) => faults.some(isNeeded)] } },
  });
}
