import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import type { Result } from '../../../src/domain/result.js';
import type { ProcessManager } from './manager.js';
import { describeProcessStatus, type ProcessStatus } from './status.js';

export function describeProcessResponse(
  manager: ProcessManager,
  call: ShellCall,
  body: string,
  describeLog = (lines: readonly string[]) => lines.at(-1) ?? 'the log is empty',
): string | null {
  const answer = manager.parseOutput(call, body);
  if (!answer) return null;
  if (answer.kind === 'log') return describeLog(answer.end.lines);
  if (answer.kind === 'status') return describeNode([answer.node, answer.status]);
  const { size } = answer.statuses;
  const others = [...answer.statuses].filter(([, status]) => !status.ok || status.value.state !== 'running');
  return [`${formatCountWithNoun(size, 'node')}, ${size - others.length} running`, ...others.map(describeNode)].join(
    '; ',
  );
}

const describeNode = ([node, status]: readonly [Target, Result<ProcessStatus>]): string =>
  status.ok ? `${node} ${describeProcessStatus(status.value)}` : status.why;
