/** Finds programs that died of an uncaught error or a panic. */
import { programsOf, type EndedRun, type Finding, type Problem } from './ended-run.ts';

export function findCrash(run: EndedRun): Finding {
  const { now, firstFaultAt = Infinity } = run.view;
  const programs = programsOf(run);
  // A gap and a failed start-up have verdicts of their own.
  const tested = programs.filter(({ gap, startUps }) => {
    const failure = startUps.failure(now);
    return gap === undefined && (failure === undefined || (failure.at >= firstFaultAt && !failure.isAtBoot));
  });
  const crashes = tested.flatMap(({ name, exits: { crash } }): Problem[] => {
    if (crash === undefined) return [];
    const sentence = `the program on ${name} died: ${crash.error ?? 'uncaught error'}`;
    return [{ sentence, kind: 'uncaught error', at: crash.at, nodes: [name] }];
  });
  const isObserved = tested.length > 0 && tested.length === programs.length;
  return crashes.sort((a, b) => a.at - b.at)[0] ?? (isObserved ? 'no process ended with an uncaught error' : undefined);
}
