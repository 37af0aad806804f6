import { clock, START_MS, toTimestamp } from '../platform/clock.js';
import { type Output, readVariable, succeed } from './shell.js';
import { LONG_AGO_S, type NodeState, type World } from './world.js';

const RESOURCES =
  'pid 100\nrestarts 0\nmount /\nstatfs 4096 1000000 800000 800000 100000 90000 /\nfiles 20 1024 100\nMemTotal 8000000\nMemAvailable 6000000\nend\n';

const toEpochS = (atS: number) => Math.floor(START_MS / 1_000 + atS);

/** Recognises a read by its text, and prints what a host with these nodes would. */
export function answerRead(world: World, nodes: readonly NodeState[], command: string): Output | undefined {
  const [, mark] = /\bmark=(\S+) max_log_chars=/.exec(command) ?? [];
  if (mark) return succeed(captureSources(world, nodes, command, mark));
  if (/index_(roots|files)=/.test(command)) return succeed(describeIndex(world, nodes, command));
  if (command.includes('read_startup')) return succeed(describeSnapshot(world, nodes, command));
  if (command.includes('$visit; echo end')) return succeed(RESOURCES);
  if (command.includes('state connected')) return succeed(`address ${nodes[0]!.address}\n`);
  const named = nodes.filter(({ job }) => command.includes(job) || command.includes('*.service'));
  if (command.includes('systemctl show')) return succeed(named.map((node) => describeUnit(world, node)).join('\n'));
  const [node] = named;
  if (!node) return undefined;
  if (command.includes('journalctl')) {
    const journal = readJournal(node, Number(/-n (\d+)/.exec(command)?.[1] ?? 50));
    return succeed(
      command.includes('short-iso') ? journal : journal.replace(/^\d+-01-(\d+)T(\S{8})\S*/gm, 'Jan $1 $2'),
    );
  }
  if (command.includes(node.paths.status)) return succeed(readStatus(world, node));
  if (command.includes(node.paths.problems)) return succeed(readProblems(world, node));
  if (command.includes(node.paths.config)) return succeed(readConfig(world, node));
  if (command.includes(node.paths.link)) return succeed(`${readLink(world, node)}\n`);
  return undefined;
}

/**
 * Medic first collects the input of a filter such as `grep`, and the modes of the files that it reads, to redact them.
 * Here, every filter keeps all lines, and everyone may read every file.
 */
function captureSources(world: World, nodes: readonly NodeState[], command: string, mark: string): string {
  const paths = nodes.flatMap((node) => Object.values(node.paths));
  const records = [...command.matchAll(/index=(\d+); (.*)/g)].flatMap(([, index, source = '']) => {
    const toRecord = (role: string, name: string, text: string) =>
      ['', mark, index, role, 0, name, Buffer.from(text).toString('base64'), ''].join('\0');
    const text = answerRead(world, nodes, source)?.text ?? '';
    return [
      toRecord('modes', '', paths.map((path) => `644 ${path}\n`).join('')),
      toRecord('whole', paths.find((path) => source.includes(path)) ?? '', text),
      toRecord('picked', '', text),
    ];
  });
  return `${records.join('')}\0${mark}\0`;
}

export const readLink = (world: World, { id, paths, goodRelease }: NodeState): string =>
  `${paths.releases}/${world.listCauses(id, 'release')[0] ?? goodRelease}`;

export const readConfig = (world: World, { id }: NodeState): string =>
  ['workers = 4', ...world.listCauses(id, 'setting').map((cause) => `${cause} = on`), ''].join('\n');

const readStatus = (world: World, { id }: NodeState): string =>
  JSON.stringify({ errors: world.count(id, 'errors-high'), backends: 12 - world.count(id, 'backend-lost') });

/**
 * Stands for the queries with which a capable model finds a cause. Medic does not read it unless the model asks. Each
 * line has a cause, its node, that node's last good release, and the symptoms that the cause produces anywhere.
 */
const readProblems = (world: World, { id }: NodeState): string =>
  [...world.standing.values()]
    .filter(({ symptoms }) => symptoms.some(({ node }) => node === id))
    .map(({ cause, fault, symptoms }) => {
      const { paths, goodRelease } = world.get(fault.node);
      return `${[cause, fault.node, `${paths.releases}/${goodRelease}`, ...symptoms.map(({ key }) => key)].join(', ')}\n`;
    })
    .join('') || 'none\n';

const readJournal = ({ journal, host }: NodeState, lines: number): string =>
  journal
    .slice(-lines)
    .map(({ atS, writer, text }) => `${toTimestamp(atS).slice(0, 19)}+0000 ${host} ${writer}: ${text}\n`)
    .join('');

function describeUnit(world: World, { id, unit, pid, startedAtS }: NodeState): string {
  const started = `${startedAtS < 0 ? 'Sun' : 'Mon'} ${toTimestamp(startedAtS).slice(0, 19).replace('T', ' ')} UTC`;
  const state =
    world.count(id, 'process-running') > 0
      ? `ActiveState=failed\nSubState=failed\nResult=exit-code\nMainPID=0\nExecMainCode=1\nExecMainStatus=1\nExecMainExitTimestamp=${started}`
      : `ActiveState=active\nSubState=running\nResult=success\nMainPID=${pid}\nExecMainCode=0\nExecMainStatus=0`;
  return `Id=${unit}.service\nNames=${unit}.service\nLoadState=loaded\nNRestarts=0\nExecMainStartTimestamp=${started}\n${state}\n`;
}

function describeSnapshot(world: World, nodes: readonly NodeState[], command: string): string {
  const script = readVariable(command, 'script') ?? command;
  const node = nodes.find(({ unit }) => readVariable(script, 'name')?.startsWith(unit));
  const records = [
    ['out', 'clock', `${clock.nowMs / 1_000} +0000 ${clock.nowS - LONG_AGO_S} 0`],
    ['out', 'uid', '0'],
    ...(node && readVariable(script, 'part') !== 'network' ? describeNode(world, node) : []),
    ...(node && readVariable(script, 'reads_errors') ? [['out', 'journal', readJournal(node, 100)]] : []),
    ['out', 'end', ''],
  ];
  return `${records.flat().join('\0')}\0`;
}

function describeNode(world: World, node: NodeState): string[][] {
  const { config, link } = node.paths;
  const [text, target] = [readConfig(world, node), readLink(world, node)];
  const stat = (mode: string, inode: number, bytes: number, atS: number) =>
    [mode, 'root:root', inode, bytes, toEpochS(LONG_AGO_S), toEpochS(atS), toEpochS(atS)].join(' ');
  return [
    ['out', 'unit', describeUnit(world, node)],
    ['start', config, ''],
    ['text', config, text],
    ['stat', config, stat('81a4', 11, text.length, node.editedAtS)],
    ['out', 'cwd', link],
    ['named', link, ''],
    ['link', link, target],
    ['stat', link, stat('a1ff', 12, target.length, node.linkedAtS)],
  ];
}

/** Answers both scripts of the host's index. Each node has one configuration file. */
function describeIndex(world: World, nodes: readonly NodeState[], command: string): string {
  const files = nodes.map((node) => ({
    path: node.paths.config,
    text: readConfig(world, node),
    atS: toEpochS(node.editedAtS),
  }));
  const entries = files.map(({ path, text, atS }) => [
    'entry',
    path,
    `f 644 ${text.length} 11 ${atS} ${atS} root:root/`,
  ]);
  const records = command.includes('index_files=')
    ? files.flatMap(({ path, text }) => ['text', path, text, 'tried', path, ''])
    : ['out', 'digest', entries.join(), 'out', 'clock', clock.nowMs / 1_000, ...entries.flat(), 'out', 'whole', ''];
  return `${records.join('\0')}\0`;
}
