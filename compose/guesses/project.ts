/** The guesses about a project that its Compose file describes only in part: what developers start by hand, and where it listens. */
import type { Rule } from './rule.ts';

export const HOST_PROGRAM: Rule = {
  name: 'host-program',
  description:
    "A service without an image runs the project's own development or start script, or its Go server, with the variables of `.env`. Its port comes from its variables or sources.",
};

/** The scripts for development come first, because they load the local settings and need no build. */
export const START_SCRIPTS = ['start:dev', 'dev', 'start:local', 'start', 'serve', 'server', 'start:prod'];

export const BACKENDS = ['', 'apps/', 'packages/'].flatMap((group) =>
  ['api', 'backend', 'server'].map((name) => group + name),
);

export const PORT_IN_CODE =
  /(?:\blisten\((?:\s*\{\s*port:)?\s*|\b(?:APP_|SERVER_|HTTP_)?port\b[^\n;]{0,60}?\b)(?!543\d|6379|1025)(\d{4})\b/gi;

export const USUAL_VARIABLES: Rule = {
  name: 'usual-variables',
  description:
    'A Node program on the host that has neither `.env` nor an example of it gets working values for the usual variables that its sources read, such as `DATABASE_URL`.',
};

export const LISTENS = /ListenAndServe|\.(?:Listen|Serve)\(|gin-gonic\/gin"|labstack\/echo/;

export const SERVER_NAME = /api|serve|app|web|http|rest/;

export const TOOL_NAME = /migrat|seed|tool|script|gen|cli|worker|mock|test/;

export const OWN_PORT = /^(?:(?:APP|API|HTTP|SERVER|WEB|LISTEN|BIND)_)*(?:PORT|ADDR(?:ESS)?)$/;

export const PORT_IN_SOURCE = /"(?:0\.0\.0\.0)?:(\d{2,5})"|port\b.{0,30}?\b([3489]\d{3})\b/i;

export const GO_IMAGE: Rule = {
  name: 'go-image',
  description:
    'An image that has the name of the Go module, or of a folder with a Go Dockerfile, is built from that Dockerfile.',
};

export const USUAL_SETUP: Rule = {
  name: 'usual-setup',
  description:
    "If no container creates the tables, the package's migration and seed scripts run first. `x-orrery.setup` replaces them.",
};

export const NEUTRAL =
  /^(?:db|database|run|up|latest|deploy|apply|all|dev|local|start|(?:type|mikro)?orm|knex|sequelize|drizzle|prisma|pg|postgres)$/;

export const OTHER_ACTION =
  /\bdocker\b|(?:migrat\w+|seed)[: ](?:generate|create|make|revert|undo|down|rollback)\b|node-pg-migrate$|^drizzle-kit generate[^&]*$/;

/** The commands of the tools that need no script, by their configuration files. */
export const TOOLS: readonly (readonly [file: RegExp, command: string])[] = [
  [/^knexfile\./, 'knex migrate:latest'],
  [/^drizzle\.config\./, 'drizzle-kit migrate'],
  [/^prisma(?:$|\.config\.)/, 'prisma migrate deploy'],
];

export const MAIL_SERVER: Rule = {
  name: 'mail-server',
  description:
    'An SMTP host in a variable, such as `SMTP_HOST`, leads to a simulated mail server. `localhost` or an IP address is replaced by its name.',
};

export const MAIL_HOST =
  /^(?!.*(?:IMAP|POP3|API|MAILGUN))(\w*(?:SMTP|MAIL(?:ER)?)(?:_SERVER)?_*)(?:HOST(?:NAME)?|SERVER)$/i;

export const MAIL_URL = /^(smtps?:\/\/(?:.*@)?)([\w.-]+)(?::(\d+))?/;

export const PROXY_NAME: Rule = {
  name: 'proxy-name',
  description:
    'A reverse proxy with one route becomes a DNS name of its backends, and URLs that lead to it get their port.',
};

export const HTTP_PORT: Rule = {
  name: 'http-port',
  description:
    "Unless a service publishes exactly one port, its HTTP port comes from a proxy's label, `PORT`, its health check or its first port that is not a debugger's. `load.url` replaces it.",
};

/** The usual ports of debuggers, metrics, live reloading, mail and gRPC. */
export const isHttp = (port: number): boolean =>
  ![25, 587, 1025, 5555, 5858, 9464, 24_678, 35_729].includes(port) &&
  !(port >= 9229 && port < 9240) &&
  !(port >= 50_050 && port < 50_100);

export const HOST_GATEWAY: Rule = {
  name: 'host-gateway',
  description: 'An address with `host.docker.internal` and a published port leads to the service that publishes it.',
};
