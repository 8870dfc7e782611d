/** Shows the statements that databases have run to the default checks of sessions. Other runs keep no such log. */
import { sessionLogsOf } from '../clients/sessions/exchange.ts';
import { statementLogs, type LoggedStatement } from '../os/base/logged-statement.ts';

export function statementLogOf(world: object): LoggedStatement[] | undefined {
  if (!statementLogs.has(world) && sessionLogsOf(world).length > 0) statementLogs.set(world, []);
  return statementLogs.get(world);
}
