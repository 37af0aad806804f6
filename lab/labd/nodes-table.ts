import { formatAge } from '../../src/domain/text/age.js';
import type { NodeReport } from './report.js';

/** Renders the `labctl ps` table, with a heading and one padded line per node. */
export function renderNodesTable(nodes: readonly NodeReport[], now: Date): string {
  const rows = [HEADING, ...nodes.map((node) => buildRow(node, now))];
  const widths = HEADING.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows
    .map(
      (row) =>
        `${row
          .map((cell, column) => cell.padEnd(widths[column] ?? 0))
          .join('  ')
          .trimEnd()}\n`,
    )
    .join('');
}

const HEADING = ['NAME', 'STATUS', 'PID', 'STARTS', 'ADDRESS', 'STATUS ADDRESS'];

function buildRow(node: NodeReport, now: Date): string[] {
  const { name, pid, starts, address, statusAddress } = node;
  return [
    name,
    formatStatus(node, now),
    pid === null ? '-' : String(pid),
    String(starts),
    address,
    statusAddress ?? '-',
  ];
}

/** Formats a status as Docker does, and adds whether the node died or was stopped by request. */
function formatStatus({ state, exitCode, startedAt, finishedAt, stoppedByRequest }: NodeReport, now: Date): string {
  switch (state) {
    case 'running':
      return `Up ${formatAgeSince(startedAt, now)}`;
    case 'paused':
      return `Up ${formatAgeSince(startedAt, now)} (Paused)`;
    case 'exited':
      return `Exited (${exitCode ?? '?'}) ${formatAgeSince(finishedAt ?? startedAt, now)} ago, ${stoppedByRequest ? 'stopped by request' : 'died'}`;
  }
}

function formatAgeSince(since: string, now: Date): string {
  return formatAge(now.getTime() - Date.parse(since));
}
