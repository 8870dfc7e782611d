/** A first build can take minutes, and it happens while a scenario is set up. The timeout of a run must not count it. */

type Exemption = <T>(work: () => T) => T;

let exemption: Exemption = (work) => work();

/** Returns the result of `work`, without counting its time. */
export const untimed: Exemption = (work) => exemption(work);

/** Sets the function that pauses the timeouts of this thread. */
export const exemptWith = (exempt: Exemption): void => void (exemption = exempt);
