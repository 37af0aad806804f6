import { expect, it } from '@jest/globals';
import { omitOwnTraces } from '../../../src/host/own-traces.js';

const LOGINS = [{ user: 'medic', address: '192.0.2.1', port: '40000', pids: ['129', '122'], session: '7' }];
const READ = 'PWD=/home/medic ; USER=root ; COMMAND=/usr/bin/bash -s medic-read';
const log = (...entries: string[]) => entries.map((entry) => `Dec 31 20:08:20 web ${entry}`);

it.each([
  {
    command: 'journalctl -n 50',
    own: log(
      'sshd[122]: Accepted publickey for medic from 192.0.2.1 port 40000 ssh2: ED25519 SHA256:abc',
      'sshd[122]: pam_unix(sshd:session): session opened for user medic(uid=1001) by (uid=0)',
      'systemd-logind[40]: New session 7 of user medic.',
      `sudo[200]:    medic : ${READ}`,
      `sudo[199]: medic :  ${READ}`,
      'sudo[200]: pam_unix(sudo:session): session closed for user root',
      'sudo[198]:    medic : PWD=/home/medic ; USER=root ; COMMAND=/usr/sbin/iptables-save -c',
    ),
    others: log(
      'sshd[300]: Accepted publickey for medic from 192.0.2.1 port 40002 ssh2',
      'sshd[122]: pam_unix(sshd:session): session opened for user ana(uid=1002) by (uid=0)',
      'sshd[129]: error: fork: Cannot allocate memory',
      'systemd-logind[40]: New session 8 of user medic.',
      'sudo[201]:    medic : PWD=/ ; USER=root ; COMMAND=/usr/bin/systemctl restart app',
      'sudo[201]: pam_unix(sudo:session): session closed for user root',
      `sudo[202]:    medic : TTY=pts/0 ; ${READ}`,
      `sudo[203]:      ana : ${READ}`,
      `app[9]: bad request sudo[200]: medic : ${READ}`,
    ),
  },
  {
    // Session numbers start again at each boot.
    command: 'tail /var/log/auth.log',
    own: log('systemd-logind[40]: New session 7 of user medic.', 'systemd-logind[40]: Removed session 7.'),
    others: log(
      'systemd-logind[40]: Session 7 logged out. Waiting for processes to exit.',
      'systemd-logind[40]: New session 7 of user ana.',
      'systemd[1]: session-7.scope: Consumed 2h 3min CPU time.',
    ),
  },
  {
    command: 'ps -ef',
    own: [
      'root  122  31  0 20:07 ?  00:00:00 sshd: medic [priv]',
      'medic 130 129  0 20:07 ?  00:00:00 bash --noprofile --norc',
      'root  400 399  0 20:07 ?  00:00:00 sudo -n bash /dev/shm/medic-read.abcde12345/functions confine',
      'root  401 399  0 20:07 ?  00:00:00 sudo -n bash -s medic-read',
      `root  402 401  0 20:07 ?  00:00:00 timeout -k 1 8 bash --noprofile --norc -c runner=${'x'.repeat(900)}`,
      `medic 403 130  0 20:07 ?  00:00:00 bash --noprofile --norc -c script='runner=${'x'.repeat(900)}`,
    ],
    others: [
      'medic 310 301 99 20:07 ?  00:10:00 bash --noprofile --norc',
      'bash: line 1: /dev/shm/medic-read.abcde12345/bin/sudo: Permission denied',
      'root  300  31  0 20:07 ?  00:00:00 sshd: medic [priv]',
    ],
  },
  {
    command: 'ss -tn; ss -tin',
    own: ['ESTAB 0 0 192.0.2.2:22 192.0.2.1:40000'],
    others: ['ESTAB 0 0 192.0.2.2:22 192.0.2.1:40002', 'ESTAB 0 0 192.0.2.2:22 192.0.2.1:40000', '\t rtt:350/1'],
  },
])("leaves only Medic's reads out of `$command`, and counts them", ({ command, own, others }) => {
  const lines = omitOwnTraces(command, [...own, ...others].join('\n'), LOGINS).split('\n');
  expect(lines).toEqual([...others, expect.stringContaining(`: ${own.length}]`), '']);
});

it.each(['', '77 medic    ', 'medic 77 0.0 ? S 20:07 0:00  \\_ '])(
  "folds Medic's shells after the columns `%s`",
  (columns) => {
    const shells = ['', ` -c visit_nodes() { ${'postfix '.repeat(900)}`, ` -c runner=${'x'.repeat(900)}`];
    const rows = shells.flatMap((rest) => Array(5).fill(`${columns}bash --noprofile --norc${rest}`));
    const others = ['medic 9 99 ? R 20:07 3:10 bash --noprofile --norc', 'nginx: worker', 'nginx: worker'];
    const output = omitOwnTraces('ps axf', [...rows, ...others].join('\n'), LOGINS);
    expect(output.match(/and 4 more/g)).toHaveLength(2);
    expect(output).toContain(others.join('\n'));
    expect(output.length).toBeLessThan(500);
  },
);
