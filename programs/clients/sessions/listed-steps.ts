/** Sends the load's own steps, each from the session of its user. */
import type { HttpStep } from './options.ts';
import type { Session } from './session.ts';
import { FIRST_USER, namesDefinedBy, OTHER_USER, senderOf } from './step-users.ts';
import { noteProblem, runStep } from './steps.ts';
import type { Task } from './task.ts';
import { placeholdersIn } from './template.ts';

/** Gives a session the values that the steps have defined in another. */
export function shareValues(steps: readonly HttpStep[], from: Session, to: Session): void {
  for (const name of steps.flatMap(namesDefinedBy)) {
    if (from.values.has(name)) to.values.set(name, from.values.get(name));
    else to.values.delete(name);
  }
}

/** Defines the placeholders of a step that describe a user, such as `{{other.email}}`. Returns one without a value. */
function describeUsers(step: HttpStep, sender: Session, users: ReadonlyMap<string, Session>): string | undefined {
  for (const name of placeholdersIn(step)) {
    const label = [FIRST_USER, OTHER_USER].find((one) => name.startsWith(`${one}.`));
    if (label === undefined) continue;
    const value = users.get(label)?.valueOf(name.slice(label.length + 1)) ?? sender.values.get(name);
    if (value === undefined) return name;
    sender.values.set(name, value);
  }
  return undefined;
}

/** `join` opens the session of a further user, and `think` pauses before a step. */
export function* runListedSteps(first: Session, join: (label: string) => Task<Session>, think?: () => Task): Task {
  const { steps, stepUsers } = first.shared.settings;
  const users = new Map([[FIRST_USER, first]]);
  for (const label of stepUsers) {
    const session = yield* join(label);
    if (session.logInAgain !== undefined || first.logInAgain === undefined) users.set(label, session);
  }
  for (const step of steps) {
    if (think !== undefined) yield* think();
    const label = senderOf(step) ?? FIRST_USER;
    const sender = users.get(label);
    const lacking = sender && describeUsers(step, sender, users);
    if (sender === undefined || lacking !== undefined) {
      const cause = sender ? `no login provided {{${lacking}}}` : `the user '${label}' could not sign up and log in`;
      noteProblem(first, step, `a step was not sent, because ${cause}: check \`login\``);
      if ('request' in step && step.optional === true) continue;
      return;
    }
    const mayContinue = yield* runStep(step, sender, 'load');
    for (const other of users.values()) if (other !== sender) shareValues([step], sender, other);
    if (!mayContinue) return;
  }
}
