/**
 * A mock systemctl whose units are the nodes of a lab.
 *
 * Usage: `node systemctl.mjs LABCTL '{"tikv-20160": "tikv-0"}' show tikv-20160 -p Id,...`
 */
import { execFileSync } from 'node:child_process';

const [labctl, nodes, verb, ...args] = process.argv.slice(2);
const nodeOf = (unit) => JSON.parse(nodes)[unit];
const ask = (...words) => execFileSync(labctl, words, { encoding: 'utf8' });

const utc = (time) => (time === null ? '' : `Thu ${time.slice(0, 10)} ${time.slice(11, 19)} UTC`);

function shown(unit, { state, pid, stoppedByRequest, startedAt, finishedAt, starts, exitCode }) {
  const end = state === 'exited' ? (stoppedByRequest ? 'inactive' : 'failed') : 'active';
  const isKilled = exitCode !== null && exitCode > 128;
  return [
    `MainPID=${pid ?? 0}`,
    `Result=${end === 'failed' ? 'signal' : 'success'}`,
    `NRestarts=${starts - 1}`,
    `ExecMainStartTimestamp=${utc(startedAt)}`,
    `ExecMainExitTimestamp=${utc(finishedAt)}`,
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
    const all = new Map(JSON.parse(ask('ps', '--json')).map((node) => [node.name, node]));
    const units = args.slice(0, args.indexOf('-p'));
    process.stdout.write(units.map((unit) => shown(unit, all.get(nodeOf(unit)))).join('\n'));
    break;
  }
  case 'start':
    ask('start', nodeOf(args[0]));
    break;
  case 'kill':
    ask('unpause', nodeOf(args[1]));
    break;
  default:
    throw new Error(`the stand-in knows no systemctl ${verb}`);
}
