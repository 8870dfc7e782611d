/** Runs a design, and returns the fields of its outcome apart from its messages. */
import { exitCodeFor } from '../../../cli/host/exit-codes.ts';
import { runOutline } from '../../../reports/model/run-outline.ts';
import { classifyViolation } from '../../../sim/search/trials/violation-kind.ts';
import { runDesign } from '../../support/run-design.ts';

export function outcomeOfDesign(text) {
  const result = runDesign(text, { traffic: true });
  const { status, findings, warnings } = runOutline({ result });
  return {
    digest: result.digest,
    exitCode: exitCodeFor(status),
    verdicts: result.verdicts.map(({ type, scope, status, reason }) => ({ type, scope, status, reason })),
    findings: findings.map(({ check }) => classifyViolation(result, check)),
    warnings: warnings.map(({ code, subject }) => ({ code, subject })),
    messages: [...result.verdicts, ...warnings].map(({ message }) => message),
  };
}
