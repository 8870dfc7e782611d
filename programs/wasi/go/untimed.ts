/** A first build can take minutes, and it happens while a scenario is set up. The timeout of a run must not count it. */

/** Returns the result of `work`, which `name` identifies, without counting its time. */
export type Exemption = <T>(name: string, work: () => T) => T;

let exemption: Exemption = (_name, work) => work();

export const untimed: Exemption = (name, work) => exemption(name, work);

/** Runs `timed`, and passes each piece of untimed work in it to `exempt`. */
export function withExemption<T>(exempt: Exemption, timed: () => T): T {
  const before = exemption;
  exemption = exempt;
  try {
    return timed();
  } finally {
    exemption = before;
  }
}
