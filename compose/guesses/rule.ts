/**
 * A guess about a project, as opposed to something that its files state. Each rule is exported from a file in this folder, is listed in
 * the output when it applies, and has a project in test/compose/corpus/ to which it applies.
 */
export interface Rule {
  /** Its name in the output and in the manual, such as `job-name`. */
  readonly name: string;
  /** One sentence for the manual. */
  readonly description: string;
}
