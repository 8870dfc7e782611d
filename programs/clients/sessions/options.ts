/** The options of `httpLoad` that make its users run sessions. */

/** A file that a step uploads. */
export interface HttpStepFile {
  readonly filename: string;
  /** The media type. @defaultValue That of the sample. */
  readonly type?: string;
  /** The content. @defaultValue A small PNG, CSV, PDF, JSON or text file, by type or by name. */
  readonly text?: string;
}

type Part = string | number | boolean | HttpStepFile;

/** A request of a session. Its strings may contain placeholders, such as `{{email}}`. */
export interface HttpRequestStep {
  /** The method and the path, such as `POST /articles/{{slug}}/comments`. */
  readonly request: string;
  /**
   * The service that gets the request: a host name, or `host:port` if its port is not that of `url`.
   * @defaultValue That of `url`.
   */
  readonly service?: string;
  /**
   * The user who sends the request, with a login and cookies of their own: `other`, `other2` and so on, or a role that
   * the sign-up offers. All users share the values that steps define, except `token`. A step of `login` has no user.
   * @defaultValue The first user.
   */
  readonly user?: string;
  /** The request body. A string is sent as it is, and any other value as JSON. */
  readonly body?: unknown;
  /** The fields of a URL-encoded form, instead of `body`. */
  readonly form?: Readonly<Record<string, string | number | boolean>>;
  /** The parts of a multipart form, instead of `body`. A list repeats a name. */
  readonly multipart?: Readonly<Record<string, Part | readonly Part[]>>;
  /** Further request headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * The values to keep for later steps, by name. Each is a path in the JSON response, such as `items.0.id`, or
   * `header:NAME`, `cookie:NAME` or a `/regular expression/`. A value named `token` is sent as a bearer token.
   */
  readonly capture?: Readonly<Record<string, string>>;
  /**
   * The values to define for this step and later ones, by name, such as `{ orderId: '{{uuid}}' }`. The second value of a
   * pair is a fallback, which is tried if the service rejects the request.
   */
  readonly set?: Readonly<Record<string, string | readonly [value: string, fallback: string]>>;
  /**
   * Whether the later steps run if this one fails. Those that need its captures are skipped.
   * @defaultValue `false`
   */
  readonly optional?: boolean;
}

/** A step that waits for a message to arrive at an `smtp()` server. */
export interface HttpMailStep {
  /** The recipient, such as `{{email}}`. */
  readonly mail: string;
  /** The values to keep, by name. Each is a regular expression, and the value is its first group or else its match. */
  readonly capture?: Readonly<Record<string, string>>;
}

export type HttpStep = HttpRequestStep | HttpMailStep;

/** A recording of requests to several services. */
export interface HttpRecording {
  /** The HAR file, relative to the scenario. */
  readonly file: string;
  /** The service for each recorded host, such as `{ 'localhost:3001': 'orders:3000' }`. */
  readonly hosts?: Readonly<Record<string, string>>;
}

export interface HttpSessionOptions {
  /**
   * The OpenAPI document from which requests are generated: a file relative to the scenario, or a path on the service,
   * such as `/docs-json`. With `true`, the usual paths are tried, and `url` is requested if none has a document.
   * A list adds its paths to the usual ones.
   */
  readonly openapi?: string | boolean | readonly string[];
  /**
   * The steps that start each session, or the credentials of an existing account, such as `{ email, password }`, or
   * `false` for anonymous sessions.
   * @defaultValue Sign-up, mail confirmation and login are inferred from the document.
   */
  readonly login?: readonly HttpStep[] | Readonly<Record<string, string>> | false;
  /**
   * A HAR file from a browser or Playwright, or Playwright's ZIP archive, relative to the scenario. It provides `steps`,
   * and `login` unless that is set.
   */
  readonly har?: string | HttpRecording;
  /** The steps that each session runs after its login, and before any generated requests. */
  readonly steps?: readonly HttpStep[];
  /**
   * The operations of the document to skip, such as `DELETE /users/*`.
   * @defaultValue `[]`
   */
  readonly exclude?: readonly string[];
  /**
   * Fixed values for the document's fields and for placeholders, by name.
   * @defaultValue `{}`
   */
  readonly values?: Readonly<Record<string, unknown>>;
  /**
   * The share of a session's writes that are repeated or sent twice at once, by one user or by two.
   * Unless it is 0, a write without a response or with a 5xx status is also retried once.
   * @defaultValue `0.1`
   */
  readonly duplicates?: number;
  /**
   * Whether to find a sequence of requests for each operation first, and then to repeat only those. A search explores
   * once, and gives each schedule a few sequences. The loads that have this option share their users.
   * With `openapi`, it also discovers the routes and fields of a Node program, so that no document is needed.
   * @defaultValue `false`, but `true` for a Compose project.
   */
  readonly explore?: boolean;
  /**
   * Whether a search may insert and change rows in the simulated PostgreSQL, such as a user's role, to reach more writes.
   * @defaultValue `true`
   */
  readonly prepareRows?: boolean;
}
