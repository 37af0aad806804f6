import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { buildConfigText, getConfigPath, USUAL_FILES } from './config-files.js';

export const UNITS = [0, 1, 2, 3, 4].map((at) => `app${at}`);

export interface SimulatedHost {
  readonly address: string;
  logins: number;
  commands: number;
  /** The connections that are open now. */
  open: number;
}

/** Stands in for `ssh`. It tells the simulator how OpenSSH would have connected, and relays the script and its output. */
const buildSsh = (port: number) => String.raw`#!/bin/bash
kind=login
while [ "$1" != -- ]; do
  case $1 in -G) exit ;; ControlMaster=yes) kind=master ;; -S) socket=$2 ;; esac
  shift
done
if [ $kind = master ]; then : > "$socket"; elif [ -e "$socket" ]; then kind=session; fi
exec 3<> /dev/tcp/127.0.0.1/${port}
echo "$kind $2" >&3
if [ $kind = master ]; then cat <&3 & cat >&3; exec kill $!; fi
cat >&3; printf '\0' >&3; exec cat <&3
`;

const GREETING = 'medic-login medic 127.0.0.1 50000 127.0.0.1 22 1, 1\n';
const POLL_SHELL_REQUEST = /^(\d+) ([\da-f-]{36})\n(.*)/ms;

/** Writes an `ssh` into `folder`, and answers for healthy hosts on which each unit uses its twin on the next host. */
export async function startSimulatedHosts(count: number, folder: string) {
  const hosts = Array.from(
    { length: count },
    (_, at): SimulatedHost => ({ address: `127.1.${at >> 7}.${1 + (at % 128)}`, logins: 0, commands: 0, open: 0 }),
  );
  const numbers = new Map(hosts.map(({ address }, at) => [address, at]));
  const server = createServer((socket) => {
    let [text, at] = ['', -1];
    socket.on('error', () => undefined);
    socket.on('data', (chunk) => {
      if (at < 0) {
        const [kind, address = ''] = String(chunk).split(/\s/, 2);
        at = numbers.get(address) ?? -1;
        const host = hosts[at] as SimulatedHost;
        if (kind === 'master') socket.write(GREETING);
        else host.commands += 1;
        if (kind !== 'session') {
          host.logins += 1;
          host.open += 1;
          socket.on('close', () => void host.open--);
        }
      }
      text += chunk;
      if (text.endsWith('\0')) socket.end(answerScript(text, at));
      const [, bytes, mark, script = ''] = POLL_SHELL_REQUEST.exec(text) ?? [];
      if (Buffer.byteLength(script) !== Number(bytes)) return;
      text = '';
      (hosts[at] as SimulatedHost).commands += 1;
      socket.write(`${answerScript(script, at)}${mark}\n`);
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  writeFileSync(join(folder, 'ssh'), buildSsh((server.address() as AddressInfo).port), { mode: 0o755 });
  return { hosts, close: () => server.close() };
}

function answerScript(script: string, host: number): string {
  const [, mark] = /mark='(medic-\S+)'/.exec(script) ?? [];
  const [, batch] = /\\n([\da-f-]{36}) %s/.exec(script) ?? [];
  const parts = batch ? script.split(batch).slice(0, -1) : [script];
  const output = parts.map((part) => answer(part, host) + (batch ? `\n${batch} 0\n` : '')).join('');
  return `${mark}\n${output}\n${mark} ${output === '' ? 1 : 0} exited 0\n`;
}

const describeUnit = (unit: string) =>
  `Id=${unit}.service\nLoadState=loaded\nActiveState=active\nMainPID=100\nNRestarts=0\nExecMainStartTimestamp=Thu 2026-01-01 00:00:00 UTC\n`;

const listLines = (count: number, build: (at: number) => string) =>
  Array.from({ length: count }, (_, at) => build(at)).join('\n');

const RESOURCES =
  'pid 100\nrestarts 0\nmount /\nstatfs 4096 1000000 800000 800000 100000 90000 /\nfiles 20 1024 100\nMemTotal 8000000\nMemAvailable 6000000\nend\n';

function answer(command: string, host: number): string {
  const [unit = ''] = /\bapp\d\b/.exec(command) ?? [];
  if (command.includes('$visit; echo end')) return RESOURCES;
  if (command.includes('state connected')) return describeSockets(host);
  if (/index_(roots|files)=/.test(command)) return describeIndex(command);
  if (command.includes('read_startup')) return describeSnapshot(unit, !/\npart=\W*node/.test(command));
  return command.includes('TZ=UTC systemctl show')
    ? UNITS.filter((one) => command.includes(one))
        .map(describeUnit)
        .join('\n')
    : '';
}

function describeSockets(host: number): string {
  const getIp = (at: number) => `2001:db8::${at + 1}`;
  const sockets = UNITS.flatMap((unit, at) =>
    ['listen *', `out [${getIp(host + 1)}]`].map((start) => `${start}:${8000 + at} /system.slice/${unit}.service`),
  );
  return [`address ${getIp(host)}`, ...sockets].join('\n');
}

function describeSnapshot(unit: string, hasHostFacts: boolean): string {
  const outputs = {
    clock: `${Date.now() / 1000} +0000 1000.0 1000.0`,
    unit: describeUnit(unit),
    ...(hasHostFacts && { sysctl: listLines(600, (at) => `net/ipv4/setting_${at}:1`) }),
    end: '',
  };
  const file = [
    'start',
    `/etc/${unit}.conf`,
    '',
    'text',
    `/etc/${unit}.conf`,
    listLines(100, (at) => `option_${at} = 1`),
  ];
  return [...file, ...Object.entries(outputs).flatMap((entry) => ['out', ...entry]), ''].join('\0');
}

const CONFIG_FILES = new Map(Array.from({ length: USUAL_FILES }, (_, at) => [getConfigPath(at), buildConfigText(at)]));
const CONFIG_ENTRIES = [
  ...[...new Set(['/etc', ...[...CONFIG_FILES.keys()].map(dirname)])].map((path) => [path, 'd 755 4096']),
  ...[...CONFIG_FILES].map(([path, text]) => [path, `f 644 ${text.length}`]),
].flatMap(([path, start], inode) => ['entry', path, `${start} ${inode} 1700000000 1700000000 root:root/`]);

/** Answers both scripts of the host's index. */
function describeIndex(command: string): string {
  const wanted = command.match(/\/etc\/package-[\w/.-]+/g) ?? [];
  const listing = /known_digest=\W*(any|steady)/.test(command) ? [] : [...CONFIG_ENTRIES, 'out', 'whole', ''];
  const records = command.includes('index_files=')
    ? wanted.flatMap((path) => ['text', path, CONFIG_FILES.get(path), 'tried', path, ''])
    : ['out', 'digest', 'steady', ...listing];
  return [...records, ''].join('\0');
}
