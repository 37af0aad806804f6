/**
 * A mock systemctl whose units are the nodes of a lab.
 *
 * Usage: `node systemctl.mjs LABCTL '{"tikv-20160": "tikv-0"}' show tikv-20160 -p Id,...`
 */
import { execFileSync } from 'node:child_process';

const [labctl, nodes, verb, ...args] = process.argv.slice(2);
const getNodeForUnit = (unit) => JSON.parse(nodes)[unit];
const runLabctl = (...labctlArgs) => execFileSync(labctl, labctlArgs, { encoding: 'utf8' });

const formatUtc = (time) => (time === null ? '' : `Thu ${time.slice(0, 10)} ${time.slice(11, 19)} UTC`);

function formatUnitProperties(unit, { state, pid, stoppedByRequest, startedAt, finishedAt, starts, exitCode }) {
  const end = state === 'exited' ? (stoppedByRequest ? 'inactive' : 'failed') : 'active';
  const isKilled = exitCode !== null && exitCode > 128;
  return [
    `MainPID=${pid ?? 0}`,
    `Result=${end === 'failed' ? 'signal' : 'success'}`,
    `NRestarts=${starts - 1}`,
    `ExecMainStartTimestamp=${formatUtc(startedAt)}`,
    `ExecMainExitTimestamp=${formatUtc(finishedAt)}`,
    `ExecMainCode=${state === 'exited' ? (isKilled ? 2 : 1) : 0}`,
    `ExecMainStatus=${isKilled ? exitCode - 128 : (exitCode ?? 0)}`,
    `Id=${unit}.service`,
    'LoadState=loaded',
    `ActiveState=${end}`,
  ]
    .map((line) => `${line}\n`)
    .join('');
}

switch (verb) {
  case 'show': {
    const all = new Map(JSON.parse(runLabctl('ps', '--json')).map((node) => [node.name, node]));
    const units = args.slice(0, args.indexOf('-p'));
    process.stdout.write(units.map((unit) => formatUnitProperties(unit, all.get(getNodeForUnit(unit)))).join('\n'));
    break;
  }
  case 'start':
    runLabctl('start', getNodeForUnit(args[0]));
    break;
  case 'kill':
    runLabctl('unpause', getNodeForUnit(args[1]));
    break;
  default:
    throw new Error(`the mock does not implement systemctl ${verb}`);
}
